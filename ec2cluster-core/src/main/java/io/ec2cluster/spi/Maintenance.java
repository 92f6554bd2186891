package io.ec2cluster.spi;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.role.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What {@code reload} and {@code restart} need from an engine on this node. */
public interface Maintenance {
  /**
   * A running server, compared with the configuration.
   *
   * @param version that of the running server
   * @param settings the server settings in the configuration, which all members should share
   * @param pending the settings that wait for a restart, with the values that the server runs with
   * @param primaryFirst whether replicas can take the settings only after this primary has
   *     restarted
   */
  record State(
      String version,
      Map<String, String> settings,
      Map<String, String> pending,
      boolean primaryFirst) {
    /** Copies the maps. */
    public State {
      settings = ImmutableMap.copyOf(settings);
      pending = ImmutableMap.copyOf(pending);
    }
  }

  /**
   * Asks the running server, and changes nothing.
   *
   * @throws io.ec2cluster.EnvironmentException if it does not answer
   */
  State state() throws InterruptedException;

  /**
   * Tries the configuration without changing the server or its files.
   *
   * @throws io.ec2cluster.UsageException if the server would refuse it
   */
  void check(Assignment assignment) throws InterruptedException;

  /**
   * The part of {@link #check} that needs no other member and fetches no password. {@code config
   * apply} uses it for a version that is not stored yet, also in a dry run. Nothing by default.
   *
   * @throws io.ec2cluster.UsageException if the server would refuse the configuration
   */
  default void checkValues() throws InterruptedException {}

  /**
   * Writes the settings, and makes the running server take those that need no restart. If the
   * server refuses one, it keeps the old settings.
   */
  void reload(Assignment assignment, StepContext step) throws InterruptedException;

  /** Lets a server go on that a killed stop has left holding its clients. Nothing by default. */
  default void resume(StepContext step) {}

  /**
   * Puts values back into the generated settings of a stopped server.
   *
   * @param values from {@link State#pending}
   */
  void restore(Role role, Map<String, String> values);

  /**
   * The names of the settings in the configuration that the server has not been given, because no
   * {@code reload} has worked since they were changed. None by default.
   */
  default Set<String> unapplied() throws InterruptedException {
    return Set.of();
  }

  /**
   * The names of the settings in the configuration that have no effect, because the server has
   * values of its own that a reload leaves alone. None by default.
   */
  default Set<String> overridden() {
    return Set.of();
  }

  /**
   * A server setting that weakens what the cluster promises.
   *
   * @param text the setting, its effect and what to do, without naming the member
   * @param losesCommits whether a takeover could now lose commits in spite of {@code synchronous}
   */
  record Caveat(String text, boolean losesCommits) {}

  /**
   * The caveats of a member's running server, this node's included, however they were set. Asks
   * over the network, and does not throw if there is no answer. None by default.
   */
  default List<Caveat> caveatsOf(Member member) {
    return List.of();
  }

  /**
   * The position that a primary keeps for a reader outside the cluster.
   *
   * @param name one word
   * @param loss what it does to the reader if the next primary lacks the slot, as a sentence that
   *     names the slot
   */
  record Slot(String name, String loss) {}

  /**
   * The slots of this primary. A handover that would leave one behind is refused, and {@code
   * restart --all} restarts the primary in place. None on a replica, and by default.
   *
   * @throws io.ec2cluster.EnvironmentException if the server does not answer
   */
  default List<Slot> slots() throws InterruptedException {
    return List.of();
  }

  /** Like {@link #slots}, but asks a member over the network. */
  default List<Slot> slotsOf(Member primary) {
    return List.of();
  }

  /**
   * The names of the primary's slots that are meant to outlast it. A replica that lacks one does
   * not take over by itself. Asks over the network. None if there is no answer, and by default.
   */
  default Set<String> failoverSlotsOf(Member primary) {
    return Set.of();
  }

  /**
   * The names of the primary's slots that a replica says it would have after its promotion. Asks
   * over the network. None if there is no answer, and by default.
   */
  default Set<String> slotCopiesOf(Member replica) {
    return Set.of();
  }

  /**
   * Something that only one running server has, so that a handover loses it.
   *
   * @param text one line that says what is lost, and how to keep it
   * @param survivesRestart whether a restart keeps it. Such a primary is restarted in place
   */
  record Loss(String text, boolean survivesRestart) {}

  /**
   * What this node's server does not replicate. A handover or restart that would lose it is
   * refused. None by default.
   *
   * @throws io.ec2cluster.EnvironmentException if the server does not answer
   */
  default List<Loss> losses() throws InterruptedException {
    return List.of();
  }

  /** How a replica stays behind its primary on purpose. */
  enum Hold {
    /** It applies changes late. It is restarted like the others. */
    DELAYED,
    /** Somebody has stopped its replay. A restart would end that, so rolls leave it running. */
    PAUSED
  }

  /**
   * Whether this node's replica stays behind on purpose. Nothing waits for it to catch up, and it
   * is not expected to take over. Empty if the server does not answer, and by default.
   */
  default Optional<Hold> hold() throws InterruptedException {
    return Optional.empty();
  }

  /** The server's certificate from the cluster's authority, if it has one. None by default. */
  default Optional<ServerCertificate> certificate() {
    return Optional.empty();
  }

  /**
   * What this running replica lacks of the software that the data needs, such as an extension, and
   * what to do. Such a node is not promoted, and {@code status} names it. {@link
   * EngineNode#unfitForReaders} has to give the same reason. Empty if that is not known, and by
   * default.
   *
   * @param fresh whether to look now. Otherwise the answer has to be quick, and may be a minute old
   */
  default Optional<String> missingSoftware(boolean fresh) {
    return Optional.empty();
  }
}
