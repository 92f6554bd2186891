package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;

/** Lets the writer go on as before a switch that was not decided. */
final class Fallback {
  private final Sides sides;
  private final Clients clients;

  Fallback(Sides sides, Clients clients) {
    this.sides = sides;
    this.clients = clients;
  }

  Step afterInterruptedSwitch() {
    return Step.named("lift the fence")
        .description(
            "Let %s go on as before the interrupted switch".formatted(sides.writer().name()))
        .action(
            step -> {
              // A decision of the killed command that is still on its way fails from now on.
              sides.record(sides.migration());
              run(sides.migration(), step);
            });
  }

  /** The writer comes first and needs no other server, because the other one may be the cause. */
  void run(Migration fencing, StepContext step) throws InterruptedException {
    Site writer = sides.writer();
    sides.endOtherSessions(writer);
    for (Migration.Copy copy : fencing.copies()) {
      Fence fence = new Fence(writer, copy.database());
      if (fencing.method() == Migration.Method.OFFLINE) {
        fence.ensureOpen(fencing.access(copy));
      } else {
        fence.open(fencing.access(copy));
      }
    }
    clients.resume(step);
    step.note(writer.name() + " takes writes as before");
    sides.reread();
    if (fencing.method() == Migration.Method.REVERSIBLE) {
      for (Migration.Copy copy : fencing.copies()) {
        sides.unlink(writer, copy, step);
      }
    }
    sides.record(sides.migration().at(Migration.Stage.STEADY));
  }
}
