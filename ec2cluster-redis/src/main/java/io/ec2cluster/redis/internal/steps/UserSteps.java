package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.redis.internal.server.ApplicationUsers;
import io.ec2cluster.redis.internal.server.PasswordGuard;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;

/** Decides who gets in, before the server listens on the network. */
final class UserSteps {
  private final ApplicationUsers users;
  private final PasswordGuard guard;

  UserSteps(Server server) {
    this.users = new ApplicationUsers(server);
    this.guard = new PasswordGuard(server);
  }

  Step step() {
    return Step.named("set the passwords")
        .description("Create the users of redis.users, and let nobody in without a password")
        .check(
            step -> users.exist() && guard.gaps().isEmpty() ? Check.State.DONE : Check.State.NEEDED)
        .action(step -> apply());
  }

  void apply() throws InterruptedException {
    if (!users.exist()) {
      users.create();
    }
    guard.close();
  }
}
