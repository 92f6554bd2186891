package io.ec2cluster.internal.health.view;

import io.ec2cluster.Time;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Follows agents by long polls.
 *
 * @param engine empty if the nodes run only one
 * @param hold for how long an agent may hold a request; one that hangs is noticed only afterwards
 */
public record AgentWatch(String cluster, Optional<String> engine, Duration hold) {
  /** For applications, of which there can be thousands. */
  public static final Duration HOLD = Duration.ofSeconds(20);

  /** Passes on each answer of a member's agent, until one fails. */
  public void follow(Member member, AgentAddress address, Consumer<Topology> answers)
      throws IOException, InterruptedException {
    Time time = Time.system();
    try (AgentConnection agent = new AgentConnection(address, engine)) {
      String tag = "";
      while (true) {
        long asked = time.nanos();
        AgentConnection.Response response =
            agent.get(
                Topology.PATH + "?after=" + tag + "&wait=" + hold.toSeconds(),
                tag.isEmpty() ? Duration.ZERO : hold);
        Topology answer = response.as(Topology.class);
        if (!answer.instance().equals(member.instanceId()) || !answer.cluster().equals(cluster)) {
          throw new IOException(answer.instance() + " of " + answer.cluster() + " answers there");
        }
        answers.accept(answer);
        // An agent that has too many requests holds no further one.
        Duration early = PrimaryTracker.RETRY_PAUSE.minusNanos(time.nanos() - asked);
        if (response.tag().equals(tag) && !early.isNegative()) {
          time.sleep(early);
        }
        tag = response.tag();
      }
    } catch (IOException failed) {
      throw new IOException(address + ": " + AgentConnection.reason(failed), failed);
    }
  }
}
