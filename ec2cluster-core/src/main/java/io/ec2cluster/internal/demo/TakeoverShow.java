package io.ec2cluster.internal.demo;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Shows automatic failover among nodes whose agents run: the primary's server is killed, a replica
 * takes over, and the old primary comes back as a replica.
 */
final class TakeoverShow {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration SETTLING = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration BETWEEN_COMMANDS = Duration.ofMillis(500);

  private final OperationContext context;
  private final DemoCluster cluster;
  private final DemoPlay play;

  TakeoverShow(OperationContext context, DemoCluster cluster, DemoPlay play) {
    this.context = context;
    this.cluster = cluster;
    this.play = play;
  }

  /** Waits until a replica would take over. */
  void awaitCandidate() throws InterruptedException {
    require(cluster.nodes().get(0), "failover", "no replica would take over");
  }

  void awaitHealth(DemoNode node) throws InterruptedException {
    require(node, "status", "the cluster is not healthy");
  }

  void run() throws InterruptedException {
    Optional<String> obstacle = retry(cluster.nodes().get(0), "failover", SETTLING);
    if (obstacle.isPresent()) {
      throw new RefusedException(
          "nothing was killed, because no replica would take over:\n" + obstacle.get());
    }
    DemoNode old = cluster.primary().orElseThrow();
    print("killing the server of " + old.id());
    TimeLimit limit = TimeLimit.of(context.time(), LIMIT, "");
    play.stop(context, old);
    DemoNode next = awaitSuccessor(old, limit);
    print(
        "%s points at %s after %s, and nobody has typed a command"
            .formatted(DemoCluster.PRIMARY_NAME, next.id(), Demonstration.seconds(limit.waited())));
    for (DemoNode node : cluster.nodes()) {
      awaitHealth(node);
    }
    print(old.id() + " is back, as a replica");
  }

  private DemoNode awaitSuccessor(DemoNode old, TimeLimit limit) throws InterruptedException {
    while (!limit.isOver()) {
      DemoNode primary = cluster.primary().orElse(old);
      if (!primary.equals(old)) {
        return primary;
      }
      context.time().sleep(POLL_INTERVAL);
    }
    throw late("no replica has taken over", cluster.run(old, LIMIT, "status").output());
  }

  private void require(DemoNode node, String query, String otherwise) throws InterruptedException {
    Optional<String> answer = retry(node, query, LIMIT);
    if (answer.isPresent()) {
      throw late(otherwise, answer.get());
    }
  }

  /** Repeats a query until it succeeds. Returns its last answer if it never does. */
  private Optional<String> retry(DemoNode node, String query, Duration most)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(context.time(), most, "");
    while (true) {
      CommandResult result = cluster.run(node, LIMIT, query);
      if (result.succeeded()) {
        return Optional.empty();
      }
      if (limit.isOver()) {
        return Optional.of(
            result.output().isBlank() ? result.lastWords(5) : result.output().strip());
      }
      context.time().sleep(BETWEEN_COMMANDS);
    }
  }

  private static DeadlineException late(String what, String answer) {
    return new DeadlineException("after %d s %s:\n%s".formatted(LIMIT.toSeconds(), what, answer));
  }

  private void print(String message) {
    context.progress().progress(message);
  }
}
