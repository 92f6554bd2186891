package io.ec2cluster.postgres.internal.orders;

import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/** The other members' agents, which carry {@link Order}s out. */
public final class Agents {
  private final WorkRequests requests;
  private final Duration patience;

  public Agents(Server server) {
    this.requests = new WorkRequests(server.context(), server.context().cloud().records());
    this.patience = server.settings().cloneTimeout();
  }

  /** Has a member's agent carry an order out, after the work that it may have begun by itself. */
  public void ask(Member member, Order order, StepContext step) throws InterruptedException {
    TimeLimit limit = TimeLimit.of(step.time(), patience, "");
    StepContext quiet =
        new NestedStepContext(step) {
          private String last = "";

          @Override
          public void progress(String message) {
            if (!message.equals(last)) {
              super.progress(message);
            }
            last = message;
          }
        };
    WorkRequest answer;
    do {
      answer =
          requests.ask(
              Server.ENGINE, WorkRequest.Kind.UPGRADE, member, 0, Optional.of(order.text()), quiet);
    } while (answer.busy() && !limit.isOver());
    WorkRequests.require(answer);
    answer.left().forEach(step::notDone);
  }
}
