package io.ec2cluster.rds.internal.run;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import java.util.Optional;
import java.util.function.Consumer;

/** A call that a pass can do without. */
interface Attempt<T> {

  T call() throws InterruptedException;

  /** The result; empty after a failure, which is reported. An interruption ends the pass. */
  static <T> Optional<T> run(Attempt<T> attempt, Consumer<Ec2ClusterException> failures)
      throws InterruptedException {
    try {
      return Optional.of(attempt.call());
    } catch (InterruptedOperationException interrupted) {
      throw interrupted;
    } catch (Ec2ClusterException failure) {
      failures.accept(failure);
      return Optional.empty();
    }
  }
}
