package io.ec2cluster.spi;

import java.util.Optional;

/**
 * An operation that runs until it is done or interrupted. It observes, plans, and runs changes
 * through {@link OperationContext#run}.
 *
 * @param id the command's name
 * @param summary one sentence
 * @param options the record type of its options
 * @param body the loop
 * @param preview plans what the service would do now, for a dry run; without it there is none
 * @param <O> the options
 */
public record Service<O extends Record>(
    String id, String summary, Class<O> options, Body<O> body, Optional<Change.Planner<O>> preview)
    implements Operation<O> {

  /** A service without a dry run. */
  public Service(String id, String summary, Class<O> options, Body<O> body) {
    this(id, summary, options, body, Optional.empty());
  }

  /** The change that a dry run of the service shows. */
  public Optional<Change<O>> dryRun() {
    return preview.map(planner -> new Change<>(id, summary, options, planner));
  }

  /** The service's loop. */
  @FunctionalInterface
  public interface Body<O extends Record> {
    /** Runs the service. Returns when it is done, and cleans up when it is interrupted. */
    void run(OperationContext context, O options) throws InterruptedException;
  }
}
