package io.ec2cluster.internal.health.view;

import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.primary.failover.Topology;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks all addresses of the names that a user has given, at once and once each. Thread-safe. */
public final class SeedSurvey {
  /** For how long the others are awaited after the first answer. */
  static final Duration GRACE = Duration.ofMillis(500);

  private static final Duration TIMEOUT = AgentConnection.TIMEOUT.multipliedBy(5);

  private final Optional<String> engine;
  private final List<Answer> answers = new ArrayList<>();
  private final Map<AgentAddress, String> failures = new LinkedHashMap<>();
  private final List<AgentAddress> unresolved = new ArrayList<>();
  private int pending;
  private long end = System.nanoTime() + TIMEOUT.toNanos();

  /** What the agent at one address of a seed has said. */
  public record Answer(AgentAddress seed, String address, Topology topology) {
    /** With the address, because a name can have several. */
    String source() {
      return seed + (seed.host().equals(address) ? "" : " (" + address + ")");
    }
  }

  /**
   * What has come back.
   *
   * @param failures one for each seed of which no address has answered
   * @param unresolved the seeds whose names have no address
   * @param complete whether every address of every seed has answered
   */
  public record Result(
      List<Answer> answers,
      List<String> failures,
      List<AgentAddress> unresolved,
      boolean complete) {}

  private SeedSurvey(Optional<String> engine) {
    this.engine = engine;
  }

  public static Result ask(List<AgentAddress> seeds, Optional<String> engine)
      throws InterruptedException {
    SeedSurvey survey = new SeedSurvey(engine);
    seeds.forEach(seed -> survey.start(() -> survey.resolve(seed)));
    return survey.await(seeds);
  }

  private synchronized void start(Runnable task) {
    pending++;
    DaemonThreads.start(
        "seed",
        () -> {
          try {
            task.run();
          } finally {
            onEnd();
          }
        });
  }

  private void resolve(AgentAddress seed) {
    try {
      for (InetAddress host : InetAddress.getAllByName(seed.host())) {
        start(() -> askAt(seed, new AgentAddress(host.getHostAddress(), seed.port())));
      }
    } catch (UnknownHostException unknown) {
      onUnresolved(seed);
    }
  }

  private void askAt(AgentAddress seed, AgentAddress address) {
    try (AgentConnection agent = new AgentConnection(address, engine)) {
      Topology topology = agent.get(Topology.PATH, Duration.ZERO).as(Topology.class);
      onAnswer(new Answer(seed, address.host(), topology));
    } catch (IOException silent) {
      onFailure(seed, AgentConnection.reason(silent));
    }
  }

  private synchronized void onAnswer(Answer answer) {
    if (answers.isEmpty()) {
      end = System.nanoTime() + GRACE.toNanos();
    }
    answers.add(answer);
  }

  private synchronized void onUnresolved(AgentAddress seed) {
    unresolved.add(seed);
    onFailure(seed, "the name does not resolve");
  }

  private synchronized void onFailure(AgentAddress seed, String reason) {
    failures.put(seed, reason);
  }

  private synchronized void onEnd() {
    pending--;
    notifyAll();
  }

  private synchronized Result await(List<AgentAddress> seeds) throws InterruptedException {
    while (pending > 0 && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return new Result(
        List.copyOf(answers),
        seeds.stream()
            .filter(seed -> answers.stream().noneMatch(answer -> answer.seed().equals(seed)))
            .map(seed -> seed + ": " + failures.getOrDefault(seed, "no answer in time"))
            .toList(),
        seeds.stream().filter(unresolved::contains).toList(),
        pending == 0 && failures.isEmpty());
  }
}
