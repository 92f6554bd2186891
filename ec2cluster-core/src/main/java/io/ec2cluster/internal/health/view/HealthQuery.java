package io.ec2cluster.internal.health.view;

import io.ec2cluster.api.ClusterHealth;
import io.ec2cluster.internal.health.status.MemberResponse;
import io.ec2cluster.internal.health.status.StatusVerdict;
import io.ec2cluster.role.StatusReport.MemberStatus;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks agents what {@code status} says on their nodes. */
public final class HealthQuery {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private HealthQuery() {}

  /** The part of a {@link MemberResponse} that is needed. */
  record Answer(int exitCode, String text, Optional<Findings> status) {}

  /** The part of a status report that is needed. */
  public record Findings(
      List<MemberStatus> members, List<String> contradictions, List<String> problems) {
    /** The health that these findings and the exit code of {@code status} stand for. */
    public ClusterHealth toHealth(int exitCode) {
      return new ClusterHealth(
          switch (exitCode) {
            case StatusVerdict.HEALTHY -> ClusterHealth.State.HEALTHY;
            case StatusVerdict.DEGRADED -> ClusterHealth.State.DEGRADED;
            case StatusVerdict.NO_PRIMARY -> ClusterHealth.State.NO_PRIMARY;
            case StatusVerdict.CONTRADICTION -> ClusterHealth.State.CONTRADICTION;
            default -> ClusterHealth.State.UNKNOWN;
          },
          members,
          Stream.concat(contradictions.stream(), problems.stream()).toList());
    }
  }

  static ClusterHealth ask(
      List<AgentAddress> agents, Optional<String> engine, Optional<String> problem)
      throws InterruptedException {
    List<String> problems = new ArrayList<>(problem.stream().toList());
    for (AgentAddress address : agents) {
      try (AgentConnection agent = new AgentConnection(address, engine)) {
        Answer answer = await(agent);
        return answer
            .status()
            .orElseThrow(() -> new IOException(answer.text()))
            .toHealth(answer.exitCode());
      } catch (IOException failed) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        problems.add("the agent at " + address + " cannot tell: " + AgentConnection.reason(failed));
      }
    }
    return new ClusterHealth(ClusterHealth.State.UNKNOWN, List.of(), problems);
  }

  private static Answer await(AgentConnection agent) throws IOException, InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      AgentConnection.Response response = agent.get(MemberResponse.STATUS, Duration.ZERO);
      if (response.status() != HttpURLConnection.HTTP_ACCEPTED || System.nanoTime() - end > 0) {
        return response.as(Answer.class);
      }
      Thread.sleep(PAUSE.toMillis());
    }
  }
}
