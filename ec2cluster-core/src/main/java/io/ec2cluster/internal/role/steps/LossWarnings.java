package io.ec2cluster.internal.role.steps;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.internal.shared.Warnings;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.StepContext;
import java.util.function.Predicate;

/** Warns of what a planned stop of this node's server loses. A failed query stops nothing. */
public final class LossWarnings {
  private LossWarnings() {}

  public static void ofHandover(LocalEngine local) {
    note(local, any -> true);
  }

  public static void ofRestart(LocalEngine local) {
    note(local, loss -> !loss.survivesRestart());
  }

  /** The warning of a machine that got no answer from the primary. */
  public static String unasked(Member primary, Ec2ClusterException why) {
    return Warnings.of(
        "what a handover loses is not known, because %s could not be asked: %s"
            .formatted(primary.instanceId(), why.getMessage()));
  }

  private static void note(LocalEngine local, Predicate<Maintenance.Loss> applies) {
    StepContext report = local.context().progress();
    try {
      local.node().maintenance().stream()
          .flatMap(engine -> Interruptible.ask(engine::losses).stream())
          .filter(applies)
          .forEach(loss -> report.note(Warnings.of(loss.text())));
    } catch (EnvironmentException unanswered) {
      report.note(
          Warnings.of(
              "whether the server has something that is not replicated is not known: "
                  + unanswered.getMessage()));
    }
  }
}
