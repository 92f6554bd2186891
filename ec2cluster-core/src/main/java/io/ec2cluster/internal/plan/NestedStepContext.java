package io.ec2cluster.internal.plan;

import io.ec2cluster.Time;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The context of a step that runs as a part of another one. What it leaves undone, the other step
 * leaves undone. What it skips is only noted.
 */
public class NestedStepContext implements StepContext {
  protected final StepContext outer;

  public NestedStepContext(StepContext outer) {
    this.outer = outer;
  }

  @Override
  public Time time() {
    return outer.time();
  }

  @Override
  public void progress(String message) {
    outer.progress(message);
  }

  @Override
  public void note(String message) {
    outer.note(message);
  }

  @Override
  public void notDone(String what) {
    outer.notDone(what);
  }

  @Override
  public void ending(boolean underWay) {
    outer.ending(underWay);
  }

  @Override
  public void await(String what, Duration deadline, BooleanSupplier condition)
      throws InterruptedException {
    outer.await(what, deadline, condition);
  }

  @Override
  public void await(String what, Duration deadline, String option, BooleanSupplier condition)
      throws InterruptedException {
    outer.await(what, deadline, option, condition);
  }

  /** Runs those of some steps that are needed, inside another one. */
  public static void run(List<Step> steps, StepContext outer) throws InterruptedException {
    for (Step step : steps) {
      if (step.check().state(outer) != Check.State.DONE) {
        step.action().run(new NestedStepContext(outer));
      }
    }
  }
}
