package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Decides which candidates the primary's heartbeats name while commits wait for replicas, so that
 * whoever takes over has every confirmed commit. For use by one thread.
 *
 * <p>A candidate takes over only after so many candidates have said how much data they have that
 * one of them must have the last confirmed commit. Before commits wait for other replicas, a
 * heartbeat therefore names the old and the new ones. Heartbeats leave the old replicas out once
 * enough of the new ones have all earlier commits.
 */
final class CommitQuorum {
  private static final Copies NONE = new Copies(Set.of(), 0);

  private final SynchronousCommits commits;

  /** Where the confirmed commits are; empty until this is known. */
  private Optional<Copies> held = Optional.empty();

  private Optional<Change> change = Optional.empty();

  /** The replicas that commits were last told to wait for; empty if that change has failed. */
  private Optional<Set<String>> awaited = Optional.empty();

  /** Whether {@link #held} is the last agent's word, and this agent has changed nothing yet. */
  private boolean recalled;

  CommitQuorum(SynchronousCommits commits) {
    this.commits = commits;
  }

  /**
   * The candidates that a heartbeat names.
   *
   * @param quorum see {@link Heartbeat#quorum()}
   */
  record CandidateSet(Set<String> candidates, int quorum) {
    static final CandidateSet NOBODY = new CandidateSet(Set.of(), 0);

    static CandidateSet by(Heartbeat heartbeat) {
      return new CandidateSet(heartbeat.candidates(), heartbeat.quorum());
    }

    /** This set if commits wait for it, and otherwise nobody. */
    CandidateSet ifSynchronous() {
      return quorum > 0 ? this : NOBODY;
    }
  }

  /** Every confirmed commit is on {@code count} of {@code members}. */
  record Copies(Set<String> members, int count) {
    /** The candidates and their quorum; nobody if no member is certain to have the last commit. */
    CandidateSet named() {
      return count == 0
          ? CandidateSet.NOBODY
          : new CandidateSet(members, members.size() - count + 1);
    }
  }

  /** A change of the synchronous replicas that is under way. */
  private record Change(Copies next, CompletableFuture<Boolean> done) {}

  /**
   * Whom the next heartbeat names.
   *
   * @param fit the replicas that could take over now
   */
  CandidateSet next(Set<String> fit) {
    if (commits.replicas() == 0) {
      return new CandidateSet(fit, 0);
    }
    CandidateSet now = known();
    if (change.isPresent() || toAwait(fit).isEmpty()) {
      return now;
    }
    Copies next = wanted(fit);
    return held.equals(Optional.of(next)) ? next.named() : during(next).named();
  }

  /** Who has the confirmed commits, as long as no further change begins. */
  CandidateSet known() {
    change.filter(begun -> begun.done().isDone()).ifPresent(this::end);
    return change.map(begun -> during(begun.next())).or(() -> held).orElse(NONE).named();
  }

  /**
   * Whether no replica is fit only because none can be seen: the server is stopped, or a new agent
   * has yet to ask. Commits go on waiting for the {@link #known} replicas then.
   */
  boolean isDormant(Set<String> fit) {
    return fit.isEmpty()
        && commits.replicas() > 0
        && (commits.isStopped() || (recalled && toAwait(fit).isEmpty()));
  }

  /**
   * The replicas that commits have to wait for; empty while they are not known. Where too few
   * replicas are fit, others that are connected make up the number. No more are added, so each fit
   * one still gets every commit.
   */
  private Optional<Set<String>> toAwait(Set<String> fit) {
    int missing = commits.replicas() - fit.size();
    if (missing <= 0) {
      return Optional.of(ImmutableSet.copyOf(fit));
    }
    return commits
        .connected()
        .map(connected ->
            fit.isEmpty()
                ? connected
                : Stream.concat(
                        fit.stream(),
                        Sets.difference(connected, fit).stream().sorted().limit(missing))
                    .collect(ImmutableSet.toImmutableSet()));
  }

  private Copies wanted(Set<String> fit) {
    return new Copies(fit, Math.min(commits.replicas(), fit.size()));
  }

  private Copies during(Copies next) {
    return held.map(old -> either(old, next)).orElse(NONE);
  }

  /** Where the commits are if some waited for the former replicas and others for the next ones. */
  private Copies either(Copies old, Copies next) {
    return new Copies(
        Sets.union(old.members(), next.members()).immutableCopy(),
        Math.min(old.count(), next.count()));
  }

  private void end(Change ended) {
    boolean done = ended.done().join();
    awaited = done ? awaited : Optional.empty();
    held = done ? Optional.of(ended.next()) : held.map(old -> either(old, ended.next()));
    change = Optional.empty();
  }

  /**
   * Lets commits wait for the replicas that are fit now, if that is to be changed.
   *
   * @param fit as given to {@link #next}
   * @param nameable the candidates of the confirmed heartbeat. The change begins only if they are
   *     the old and the new replicas together, or nobody
   */
  void adapt(Set<String> fit, CandidateSet nameable) {
    Copies next = wanted(fit);
    boolean safe = nameable.candidates().isEmpty() || nameable.equals(during(next).named());
    Optional<Set<String>> replicas = toAwait(fit);
    boolean differs = !held.equals(Optional.of(next)) || !awaited.equals(replicas);
    if (commits.replicas() > 0 && change.isEmpty() && replicas.isPresent() && differs && safe) {
      recalled = false;
      awaited = replicas;
      change = Optional.of(new Change(next, commits.await(replicas.get())));
    }
  }

  /** Forgets where the commits are, because a promotion by hand leaves that unknown. */
  void reset() {
    held = Optional.empty();
    change = Optional.empty();
    recalled = false;
  }

  /** Called after a takeover: assumes that the commits are on the heartbeat's candidates. */
  void inherit(Heartbeat heartbeat) {
    reset();
    held = copiesOn(CandidateSet.by(heartbeat));
    awaited = held.map(Copies::members);
  }

  /** Called when an agent starts: the commits are where the last agent has last said. */
  void recall(CandidateSet last) {
    reset();
    held = copiesOn(last).filter(any -> commits.replicas() > 0);
    awaited = Optional.empty();
    recalled = held.isPresent();
  }

  private static Optional<Copies> copiesOn(CandidateSet named) {
    return Optional.of(named)
        .filter(set -> set.quorum() > 0)
        .map(set -> new Copies(set.candidates(), set.candidates().size() - set.quorum() + 1));
  }
}
