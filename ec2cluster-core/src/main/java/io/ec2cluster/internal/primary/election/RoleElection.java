package io.ec2cluster.internal.primary.election;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.store.ClusterChange;
import io.ec2cluster.internal.store.ClusterStore;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.RoleWriter;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.RoleNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Decides by the role record whether this node is the primary or a replica. It reads the store,
 * never a resolver, and every write is conditional. Not thread-safe, but any number of nodes,
 * processes and threads can each hold their own election over the same store.
 */
public final class RoleElection {
  private final RoleNames names;
  private final Candidate candidate;
  private final RoleWriter writer;
  private final RoleRules rules;
  private final Time time;
  private final RandomGenerator random;

  /** An election for one candidate. */
  public RoleElection(
      ClusterStore store,
      RoleNames names,
      Candidate candidate,
      OwnerLiveness liveness,
      Time time,
      RandomGenerator random) {
    this.names = names;
    this.candidate = candidate;
    this.writer = new RoleWriter(store, names, time, random);
    this.rules = new RoleRules(names, candidate, liveness, random);
    this.time = time;
    this.random = random;
  }

  /** Reads the record and the primary name in one request. */
  public RoleView observe() {
    return writer.read();
  }

  /**
   * Applies the rules to a view. Checks whether the owner is alive if a rule needs it; writes
   * nothing.
   */
  public RoleVerdict judge(RoleView view) {
    return rules.evaluate(view, writer.now());
  }

  /**
   * Holds the election. It claims the role if the rules allow it, and waits with growing, jittered
   * pauses if another node has to act first.
   *
   * @param first a view to begin with, which saves a request; an outdated one only costs a conflict
   * @param deadline how long to wait for a decision
   * @param progress receives the reason for each wait
   * @throws RefusedException if a safety rule forbids both roles
   * @throws DeadlineException if nothing was decided in time; the message names the node that is
   *     waited for
   * @throws io.ec2cluster.EnvironmentException if the store or the owner's liveness cannot be read
   */
  public ElectionResult decide(
      Optional<RoleView> first, Duration deadline, Consumer<String> progress)
      throws InterruptedException {
    Backoff backoff = Backoff.betweenRequests(time, random, deadline);
    RoleView view = first.isPresent() ? first.get() : observe();
    while (true) {
      RoleVerdict verdict = judge(view);
      Optional<ElectionResult> decision = act(verdict, view);
      if (decision.isPresent()) {
        return decision.get();
      }
      progress.accept(verdict.reason());
      if (!backoff.pause()) {
        throw new DeadlineException(
            "no role after %s s: %s. Running again is safe"
                .formatted(deadline.toSeconds(), verdict.reason()));
      }
      view = observe();
    }
  }

  private Optional<ElectionResult> act(RoleVerdict verdict, RoleView view)
      throws InterruptedException {
    if (verdict instanceof RoleVerdict.Refuse refuse) {
      throw new RefusedException(refuse.reason());
    }
    if (verdict instanceof RoleVerdict.Follow follow) {
      return Optional.of(new ElectionResult.Lost(follow.primary()));
    }
    return verdict instanceof RoleVerdict.Claim claim ? claim(claim, view) : Optional.empty();
  }

  private Optional<ElectionResult> claim(RoleVerdict.Claim claim, RoleView view)
      throws InterruptedException {
    PrimaryNameRecords primary = PrimaryNameRecords.of(view);
    boolean adopted = claim.grounds() == RoleVerdict.Grounds.ADOPT;
    // An adopted name is replaced by itself, so that the claim fails if it has changed.
    List<RecordSet> kept = adopted ? primary.pointers() : List.of();
    ClusterChange claiming =
        writer
            .change("claim by " + candidate.self().instanceId(), view, claim.next())
            .withPrimary(kept, kept);
    Optional<RoleView> superseded =
        writer.write(
            claiming,
            claim.next(),
            now ->
                now.stored().equals(view.stored())
                        && (!adopted || now.primary().equals(view.primary()))
                    ? Optional.of(claiming)
                    : Optional.empty());
    if (superseded.isPresent()) {
      return Optional.empty();
    }
    Tenure tenure = new Tenure(names, candidate, writer, claim.next(), primary);
    return Optional.of(new ElectionResult.Won(tenure, claim.grounds()));
  }
}
