package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.internal.server.ApplicationUsers;
import io.ec2cluster.redis.internal.server.PasswordRotation;
import io.ec2cluster.redis.internal.server.RemovedUserLockout;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.function.Supplier;

/** The plan of {@code passwords refresh}. */
public final class PasswordRefresh {
  private PasswordRefresh() {}

  /** Without users and references it has no steps, and does not look for the server. */
  public static Plan plan(RedisSettings settings, Supplier<Server> node) {
    if (settings.password().isEmpty() && settings.users().isEmpty()) {
      return Plan.builder().build();
    }
    Server server = node.get();
    return server.config().isManaged() && server.ask().isPresent()
        ? Plan.builder()
            .steps(noting(new RemovedUserLockout(server)))
            .steps(new ApplicationUsers(server).passwordSteps())
            .steps(new PasswordRotation(server).steps())
            .build()
        : Plan.builder().build();
  }

  /** An earlier version has created its users without a note. */
  private static List<Step> noting(RemovedUserLockout users) {
    return users.hasNotedDeclared()
        ? List.of()
        : List.of(
            Step.named("note the users")
                .description("Note which users belong to redis.users, so that they can be removed")
                .action(step -> users.noteDeclared()));
  }
}
