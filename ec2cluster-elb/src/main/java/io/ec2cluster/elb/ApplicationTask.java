package io.ec2cluster.elb;

import com.google.common.base.Throwables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Report;
import io.ec2cluster.elb.internal.service.ServiceManager;
import java.util.Optional;

/** The application's task in the place of a service's restart. For one use. */
final class ApplicationTask<E extends Exception> implements ServiceManager {
  private final Elb.Task<E> task;
  private volatile boolean done;
  private Optional<Throwable> failure = Optional.empty();

  ApplicationTask(Elb.Task<E> task) {
    this.task = task;
  }

  @Override
  public String name() {
    return "its own task";
  }

  @Override
  public void require(String service) {}

  @Override
  public void restart(String service) throws InterruptedException {
    try {
      task.run();
      done = true;
    } catch (InterruptedException interrupted) {
      throw interrupted;
    } catch (Exception | Error thrown) {
      failure = Optional.of(thrown);
      // Its message may hold secrets, and reports go to hooks.
      throw new EnvironmentException("the task threw " + thrown.getClass().getName(), thrown);
    }
  }

  @Override
  public boolean isRunning(String service) {
    return done;
  }

  /** Throws what the task threw, if anything. */
  @SuppressWarnings("unchecked") // The task can throw no other checked exception.
  void rethrow(Report report) throws E {
    if (failure.isPresent()) {
      Throwable thrown = failure.get();
      thrown.addSuppressed(
          new EnvironmentException(
              (report.message() + " " + String.join(" ", report.notes())).strip()));
      Throwables.throwIfUnchecked(thrown);
      throw (E) thrown;
    }
  }
}
