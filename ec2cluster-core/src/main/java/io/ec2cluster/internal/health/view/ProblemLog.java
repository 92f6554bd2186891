package io.ec2cluster.internal.health.view;

import io.ec2cluster.Time;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells an application's log why a new primary would go unnoticed. Not thread-safe. */
public final class ProblemLog {
  /** What to do if no agent answers. */
  public static final String REMEDY =
      "Check that the agents run with 'agent.open-to-network', and that this machine may reach"
          + " their port ('ClientsReachAgents' in the templates)";

  private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class);

  /** An agent that restarts is no problem. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration REPEAT = Duration.ofMinutes(10);

  private final Time time;
  private long due;
  private boolean warned;

  public ProblemLog(Time time) {
    this.time = time;
    this.due = time.nanos() + GRACE.toNanos();
  }

  /** Takes the present state; to be called every few seconds. */
  public void note(Optional<String> problem) {
    if (problem.isEmpty()) {
      if (warned) {
        LOG.info("the cluster's agents are followed again");
      }
      warned = false;
      due = time.nanos() + GRACE.toNanos();
    } else if (time.nanos() - due >= 0) {
      LOG.warn("{}", problem.get());
      warned = true;
      due = time.nanos() + REPEAT.toNanos();
    }
  }
}
