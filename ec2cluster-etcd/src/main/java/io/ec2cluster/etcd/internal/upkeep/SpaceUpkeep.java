package io.ec2cluster.etcd.internal.upkeep;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.server.EtcdVersion;
import io.ec2cluster.internal.commands.history.AgentActions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Drops history and defragments one member at a time, both only near the quota, and ends the alarm
 * for space. For use by one thread.
 */
final class SpaceUpkeep {
  /** After a failure, such as a full disk, the next member would probably fail too. */
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(10);

  private final LeaderTurn turn;
  private final BooleanSupplier mayCompact;
  private final Time time;
  private final Consumer<String> reporter;
  private final AgentActions history;
  private final Map<EtcdId, String> defragmentedAfter = new HashMap<>();
  private final EarlyCompaction early = new EarlyCompaction();
  private long resumes;

  /**
   * Does nothing yet.
   *
   * @param mayCompact whether the history may be dropped to make room
   */
  SpaceUpkeep(
      LeaderTurn turn,
      BooleanSupplier mayCompact,
      Time time,
      Consumer<String> reporter,
      AgentActions history) {
    this.turn = turn;
    this.mayCompact = mayCompact;
    this.time = time;
    this.reporter = reporter;
    this.history = history;
    this.resumes = time.nanos();
  }

  /** Does the next step, and returns whether there was one. */
  boolean round(ClusterView cluster, List<Voter> voters) throws InterruptedException {
    EtcdApi leader = voters.getLast().api();
    List<EtcdApi.Alarm> alarms =
        leader.alarms().stream().filter(alarm -> alarm.kind().equals("NOSPACE")).toList();
    if (alarms.isEmpty()) {
      defragmentedAfter.clear();
      return compactEarly(voters) || whileWritable(cluster, voters);
    }
    List<Voter> full = voters.stream().filter(voter -> !voter.space().hasRoom()).toList();
    if (full.isEmpty()) {
      reporter.accept("every member has room again: ending the alarm NOSPACE");
      for (EtcdApi.Alarm alarm : alarms) {
        leader.store().disarm(alarm);
      }
      history.addAction("end alarm", "every member has room again", "the cluster takes writes");
      return true;
    }
    return whileFull(cluster, full, voters.getLast());
  }

  private boolean compactEarly(List<Voter> voters) throws InterruptedException {
    Voter leader = voters.getLast();
    long percent = voters.stream().mapToLong(voter -> voter.space().percentInUse()).max().orElse(0);
    OptionalLong kept =
        mayCompact.getAsBoolean()
            ? early.next(percent, leader.compactedRevision(), leader.api().store().revision())
            : OptionalLong.empty();
    if (kept.isEmpty()) {
      return false;
    }
    String cause = "keys and history take %d %% of the quota".formatted(percent);
    String result = "the revisions before %d are dropped".formatted(kept.getAsLong());
    leader.api().store().compact(kept.getAsLong());
    early.done(percent);
    reporter.accept(cause + ": " + result);
    history.addAction("compact", cause, result);
    return true;
  }

  /** A cluster that cannot serve without a member pauses only to escape its quota. */
  private boolean whileWritable(ClusterView cluster, List<Voter> voters)
      throws InterruptedException {
    Optional<Voter> next =
        voters.stream()
            .filter(this::mayDefragment)
            .filter(voter -> voter.space().needsDefragmentation())
            .filter(voter -> cluster.servesWithout(voter.member()) || cluster.isWhole())
            .findFirst();
    return next.isPresent()
        && turn.ifUnchanged(
            cluster,
            () -> {
              if (next.get().member().id().equals(cluster.leader()) && voters.size() > 1) {
                turn.handOver(cluster, voters);
              }
              defragment(next.get());
            });
  }

  /**
   * etcd counts freed pages only at later writes, and now there are none. So a member is
   * defragmented once after each compaction, whatever it reports as free.
   */
  private boolean whileFull(ClusterView cluster, List<Voter> full, Voter leader)
      throws InterruptedException {
    Optional<Voter> next =
        full.stream()
            .filter(this::mayDefragment)
            .filter(
                voter -> !voter.compactions().equals(defragmentedAfter.get(voter.member().id())))
            .findFirst();
    if (next.isPresent()) {
      return turn.ifUnchanged(
          cluster,
          () -> {
            defragment(next.get());
            defragmentedAfter.put(next.get().member().id(), next.get().compactions());
          });
    }
    long revision = leader.api().store().revision();
    if (mayCompact.getAsBoolean()
        && full.stream().anyMatch(this::mayDefragment)
        && leader.compactedRevision() < revision) {
      reporter.accept("the database is full: dropping the history before revision " + revision);
      leader.api().store().compact(revision);
      history.addAction(
          "compact",
          "the database is full",
          "the revisions before %d are dropped".formatted(revision));
      return true;
    }
    return false;
  }

  private boolean mayDefragment(Voter voter) {
    return time.nanos() - resumes >= 0
        && EtcdVersion.parse(voter.version()).filter(EtcdVersion::mayBeDefragmented).isPresent();
  }

  private void defragment(Voter voter) throws InterruptedException {
    reporter.accept(
        "defragmenting %s: %s".formatted(voter.member().label(), voter.space().found()));
    try {
      voter.api().store().defragment();
      history.addAction(
          "defragment", voter.space().found(), voter.member().label() + " is defragmented");
    } catch (EnvironmentException failed) {
      resumes = time.nanos() + PAUSE_AFTER_FAILURE.toNanos();
      throw new EnvironmentException(
          "%s was not defragmented, which needs room for a copy on its disk; trying again in %d min: %s"
              .formatted(
                  voter.member().label(), PAUSE_AFTER_FAILURE.toMinutes(), failed.getMessage()),
          failed);
    }
  }
}
