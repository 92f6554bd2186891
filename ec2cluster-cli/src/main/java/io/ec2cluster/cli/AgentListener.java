package io.ec2cluster.cli;

import io.ec2cluster.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener of {@code agent}. The agent writes its own log, so only what a back end reports is
 * added to it. A signal still has to wait for a clean-up, which the outer listener keeps track of.
 *
 * @param started is called when the agent has accepted its settings
 */
record AgentListener(ProgressListener outer, Runnable started) implements ProgressListener {
  static final Logger LOG = LoggerFactory.getLogger("io.ec2cluster.agent");

  private static final String AGENT = "agent";

  @Override
  public void stepStarted(String name, String description) {
    if (name.equals(AGENT)) {
      started.run();
    }
  }

  @Override
  public void progress(String step, String message) {
    if (!step.equals(AGENT)) {
      LOG.warn("{}", message);
    }
  }

  @Override
  public void cleanUpStarted() {
    outer.cleanUpStarted();
  }

  @Override
  public void cleanUpEnded() {
    outer.cleanUpEnded();
  }
}
