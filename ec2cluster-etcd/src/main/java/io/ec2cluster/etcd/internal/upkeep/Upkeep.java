package io.ec2cluster.etcd.internal.upkeep;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.etcd.internal.settings.DeduplicatingLog;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps the members sound while this node's etcd leads. It has a thread of its own, because a hash
 * or a defragmentation can take minutes.
 */
public final class Upkeep {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration BETWEEN_STEPS = Duration.ofSeconds(2);

  /** A machine that damages each new copy would fill its disk with the old ones. */
  private static final Duration BETWEEN_REPLACEMENTS = Duration.ofHours(1);

  private final Node node;
  private final LeaderTurn turn;
  private final DataComparison comparison;
  private final SpaceUpkeep space;
  private final DataHealth health;
  private final Consumer<String> reporter;
  private final Map<String, Long> replaced = new HashMap<>();

  /**
   * Does nothing yet.
   *
   * @param node one whose group and lock no other thread uses
   * @param mayCompact whether the history may be dropped to make room
   */
  public Upkeep(Node node, DataComparison comparison, BooleanSupplier mayCompact) {
    this.node = node;
    this.reporter = new DeduplicatingLog(node.reporter());
    this.turn = new LeaderTurn(node.membershipLock(), node.access(), node.self().clientUrl());
    this.comparison = comparison;
    this.space = new SpaceUpkeep(turn, mayCompact, node.time(), node.reporter(), node.history());
    this.health = new DataHealth(node.access().at(turn.clientUrl()));
  }

  /** Runs until it is interrupted. */
  public void run() throws InterruptedException {
    boolean busy = false;
    while (true) {
      node.time().sleep(busy ? BETWEEN_STEPS : INTERVAL);
      try {
        busy = round();
      } catch (InterruptedOperationException interrupted) {
        throw new InterruptedException(interrupted.getMessage());
      } catch (Ec2ClusterException failed) {
        busy = false;
        reporter.accept("keeping the members: " + failed.getMessage());
      }
    }
  }

  /** Returns whether it has changed something. */
  private boolean round() throws InterruptedException {
    Optional<ClusterView> led = turn.findLed();
    if (led.isEmpty()) {
      comparison.forget();
      return false;
    }
    ClusterView cluster = led.get();
    List<Voter> voters = Voter.all(node.access(), cluster);
    if (voters.isEmpty()) {
      return false;
    }
    Optional<Verdict> verdict = comparison.ifDue(cluster, voters);
    return (verdict.isPresent() && follow(verdict.get(), cluster, voters))
        || space.round(cluster, voters);
  }

  private boolean follow(Verdict verdict, ClusterView cluster, List<Voter> voters)
      throws InterruptedException {
    switch (verdict) {
      case Verdict.Equal _ -> {
        // The member that differed may be the silent one.
        if (voters.size() == cluster.voters().size()) {
          publish(() -> comparison.noteAgreement(voters));
        }
        if (cluster.isWhole()) {
          publish(health::reportEqual);
        }
      }
      case Verdict.Unknown(String why) -> publish(() -> health.reportUnknown(why));
      case Verdict.Undecided(String why) -> reportDifference(why);
      case Verdict.Outvoted outvoted -> {
        return replace(outvoted, cluster, voters);
      }
    }
    return false;
  }

  /** Removes the member. Its own node then moves the data aside, and joins anew. */
  private boolean replace(Verdict.Outvoted verdict, ClusterView cluster, List<Voter> voters)
      throws InterruptedException {
    ClusterMember odd = verdict.member();
    String found = verdict.found();
    Long last = replaced.get(odd.name());
    if (last != null && node.time().nanos() - last < BETWEEN_REPLACEMENTS.toNanos()) {
      reportDifference(found + " again within an hour: replace its machine");
      return false;
    }
    reportDifference(found);
    if (odd.id().equals(cluster.leader())) {
      // The next leader compares for itself.
      reporter.accept("this node's data is wrong: moving the leadership away");
      turn.handOver(
          cluster,
          voters.stream().filter(voter -> verdict.sound().contains(voter.member())).toList());
      return true;
    }
    if (!cluster.canSpare(odd) || !isOwn(cluster, odd)) {
      return false;
    }
    // If this does not succeed, the next round tries again.
    comparison.forget();
    return turn.ifUnchanged(
        cluster,
        () -> {
          reporter.accept(
              "removing member %s (%s), so that it joins with a new copy"
                  .formatted(odd.label(), odd.id()));
          node.access().at(turn.clientUrl()).remove(odd.id());
          replaced.put(odd.name(), node.time().nanos());
          node.history().addAction("replace member", found, odd.label() + " joins with a new copy");
        });
  }

  /** Only a node of the group comes back by itself. */
  private boolean isOwn(ClusterView cluster, ClusterMember member) throws InterruptedException {
    return node.foundingStore()
            .read()
            .filter(record -> record.cluster().equals(cluster.clusterId()))
            .isPresent()
        && node.group().read().find(member).isPresent();
  }

  private void reportDifference(String found) throws InterruptedException {
    reporter.accept(found);
    publish(() -> health.reportDifference(found));
  }

  /** A full database takes no report, and that must not stop the work on it. */
  private void publish(DaemonThreads.Work report) throws InterruptedException {
    try {
      report.run();
    } catch (EnvironmentException unwritten) {
      reporter.accept("the comparison's result was not stored: " + unwritten.getMessage());
    }
  }
}
