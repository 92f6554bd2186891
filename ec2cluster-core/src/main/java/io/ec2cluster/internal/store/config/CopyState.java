package io.ec2cluster.internal.store.config;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The version that this node uses, and how far its server has come with it.
 *
 * @param store where the version comes from
 * @param filled whether the store has been seen with a current version
 * @param running the number of the version that the server was given last
 * @param reloadDue whether the server may have other settings than this version has
 * @param changed the settings that versions have changed, while they may wait for a restart
 * @param behind whether the node has missed a version, and so must not serve readers yet
 * @param failure why it cannot take the current version
 */
public record CopyState(
    String store,
    ConfigVersion version,
    boolean filled,
    Optional<Long> running,
    boolean reloadDue,
    List<String> changed,
    boolean behind,
    Optional<String> failure) {
  /** That of a node which had none. */
  public static CopyState first(String store, ConfigVersion version) {
    return new CopyState(
        store,
        version,
        version.number() > 0,
        Optional.empty(),
        true,
        List.of(),
        false,
        Optional.empty());
  }

  /** Whether the agent has nothing to do for it. */
  public boolean isSettled() {
    return !reloadDue && changed.isEmpty() && !behind && failure.isEmpty();
  }

  /** With a version that the server has yet to be given. */
  public CopyState wanting(ConfigVersion next, Collection<String> names) {
    return new CopyState(
        store,
        next,
        filled,
        running,
        true,
        Stream.concat(changed.stream(), names.stream()).distinct().sorted().toList(),
        behind || next.number() > version.number(),
        Optional.empty());
  }

  /** After the server was given a version. */
  public CopyState given(ConfigVersion taken, boolean dueAgain) {
    return new CopyState(
        store,
        taken,
        filled,
        Optional.of(taken.number()),
        dueAgain,
        changed,
        behind,
        Optional.empty());
  }

  CopyState ofFilledStore() {
    return new CopyState(store, version, true, running, reloadDue, changed, behind, failure);
  }

  public CopyState failed(String why, boolean missed) {
    return new CopyState(
        store, version, filled, running, reloadDue, changed, behind || missed, Optional.of(why));
  }

  public CopyState settled() {
    return new CopyState(
        store, version, filled, running, false, List.of(), false, Optional.empty());
  }
}
