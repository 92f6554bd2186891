package io.ec2cluster.internal.plan.context;

import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.internal.plan.SafeListener;
import io.ec2cluster.spi.Commands;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The external inputs of an operation, which tests can replace.
 *
 * @param time the clock
 * @param random the source of nonces and jitter
 * @param commands runs external programs
 * @param listener receives progress events
 * @param program the command and arguments that start this program
 */
public record OperationInputs(
    Time time,
    RandomGenerator random,
    Commands commands,
    ProgressListener listener,
    List<String> program) {
  /** Copies the list, and wraps the listener so that its exceptions do not stop the operation. */
  public OperationInputs {
    listener = SafeListener.of(listener);
    program = List.copyOf(program);
  }
}
