package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import java.util.Optional;

/** {@code elb health}: runs this instance's health command, which is how a roll watches it. */
public final class HealthCommand {
  static final int UNHEALTHY = 10;

  private HealthCommand() {}

  /** The answer, with the reason if the service is not healthy. */
  public record Health(boolean healthy, Optional<String> why) {}

  public static Query.Answer answer(OperationContext context, NoSettings options)
      throws InterruptedException {
    HealthCheck check = new RestartFactory(context, false).health();
    if (!check.isConfigured()) {
      throw new UsageException(
          "elb.health: found nothing, expected a command that exits with code 0 if the service is healthy");
    }
    Optional<String> fault = check.findFault(context.time());
    return new Query.Answer(
        new Health(fault.isEmpty(), fault),
        fault.orElse("healthy"),
        fault.isEmpty() ? 0 : UNHEALTHY);
  }
}
