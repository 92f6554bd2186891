package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.ledger.LedgerBook;
import io.ec2cluster.elb.internal.restart.InstancesInService;
import io.ec2cluster.elb.internal.restart.Intent;
import io.ec2cluster.elb.internal.restart.IntentBook;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;

/**
 * {@code elb deregister --force}: takes the instance out at once, whatever the floor, and lists it
 * as kept out.
 */
final class ForcedDeregistration {
  private ForcedDeregistration() {}

  static Plan plan(RestartFactory factory, List<Post> posts) throws InterruptedException {
    factory.requireNoReplacement();
    Plan.Builder plan = Plan.builder();
    for (Post post : posts) {
      plan.step(
          Step.named("leave " + post.balancer().id())
              .description(
                  "List this instance as kept out of %s, and take it out, whatever the floor"
                      .formatted(post.balancer().id()))
              .action(step -> leave(factory, post, step)));
    }
    return plan.build();
  }

  /** Writes the intent and the ledger first. From then on nobody counts on this instance. */
  private static void leave(RestartFactory factory, Post post, StepContext step)
      throws InterruptedException {
    LoadBalancer balancer = post.balancer();
    factory.claim(List.of(post));
    IntentBook intents = factory.intents();
    Intent intent = InstancesInService.of(balancer).into(intents.read());
    intents.write(intent);
    LedgerBook.Page page = post.book().read();
    while (!post.book()
        .write(page, page.ledger().keepOut(balancer.self(), step.time().now().getEpochSecond()))) {
      page = post.book().read();
    }
    balancer.deregister(intent.of(balancer.id()));
    step.note("out of " + balancer.id() + " by force: requests that it has are not waited for");
  }
}
