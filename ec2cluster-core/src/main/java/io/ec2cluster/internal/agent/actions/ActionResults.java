package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeAction.Result;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;
import java.util.OptionalLong;

/** What several actions do alike. */
final class ActionResults {
  private ActionResults() {}

  private static Result of(Outcome outcome) {
    return switch (outcome) {
      case DONE -> Result.DONE;
      case REFUSED -> Result.REFUSED;
      case INTERRUPTED -> Result.POSTPONED;
      default -> Result.FAILED;
    };
  }

  /** The result of a change, whose failure is logged once. */
  static Result logged(String subject, Report report, AgentLog log) {
    Result result = of(report.outcome());
    if (result == Result.DONE) {
      log.clearWarning(subject);
    } else if (result != Result.POSTPONED) {
      log.warn(subject, "not done, will be retried: " + report.message());
    }
    return result;
  }

  /** The node's lock; empty if a command holds it. */
  static Optional<NodeLock> tryLock(ManagedEngine engine) {
    OperationContext context = engine.context();
    String self = context.cloud().metadata().instanceId();
    try {
      return Optional.of(
          NodeLock.acquire(
              context.stateDirectory(), context.cluster(), self, "agent", context.time()));
    } catch (RefusedException commandRuns) {
      return Optional.empty();
    }
  }

  /** Whether no command holds the node's lock at this moment. */
  static boolean isUnlocked(ManagedEngine engine) {
    Optional<NodeLock> lock = tryLock(engine);
    lock.ifPresent(NodeLock::close);
    return lock.isPresent();
  }

  /** Writes the role record with this token and no invitation. Returns whether that is stored. */
  static boolean rewrite(
      OperationContext context, RoleView view, OptionalLong token, Samples samples) {
    RoleRecord next = view.record().orElseThrow().rewritten(Nonces.fresh(context.random()), token);
    RoleView now = RoleSteps.roleStore(context).swap(view, next);
    samples.recordReading(now.record(), context.time().nanos());
    return now.shows(next);
  }
}
