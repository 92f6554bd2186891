package io.ec2cluster.internal.health.status;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import java.util.Optional;

/**
 * A member's answer to a query, as its agent passes it on to machines that are no members.
 *
 * @param text the form for people, or why there is no answer
 * @param status the value of {@code status}
 * @param failover the value of {@code failover show}
 */
public record MemberResponse(
    String cluster,
    String instance,
    int exitCode,
    String text,
    Optional<StatusReport> status,
    Optional<FailoverReport> failover) {
  /** The last segments of the paths. */
  public static final String STATUS = "status";

  public static final String FAILOVER = "failover-status";

  /** Runs the query that a path names, on this member. */
  public static MemberResponse of(OperationContext context, RoleEngine engine, String path) {
    String self = context.cloud().metadata().instanceId();
    try {
      EngineNode node = engine.node(context);
      Query.Answer answer =
          path.equals(STATUS)
              ? new StatusQuery(context, engine.id(), node).answer()
              : new FailoverQuery(context, engine.id(), node).show();
      Optional<Record> value = Optional.of(answer.value());
      return new MemberResponse(
          context.cluster(),
          self,
          answer.exitCode(),
          answer.text(),
          value.filter(StatusReport.class::isInstance).map(StatusReport.class::cast),
          value.filter(FailoverReport.class::isInstance).map(FailoverReport.class::cast));
    } catch (Ec2ClusterException failed) {
      return new MemberResponse(
          context.cluster(),
          self,
          failed.outcome().exitCode(),
          String.valueOf(failed.getMessage()),
          Optional.empty(),
          Optional.empty());
    }
  }

  /** The answer for a reader on another machine, to whom "this node" would mean their own. */
  Optional<Query.Answer> relayed(String reader) {
    StringBuilder shown = new StringBuilder();
    text.lines()
        .filter(line -> !line.startsWith("this node"))
        .forEach(line -> shown.append(line.replace("this node", instance)).append('\n'));
    StringBuilder asked = new StringBuilder();
    StatusText.line(asked, "asked", instance + ", because this machine is no member");
    // Below the verdict.
    shown.insert(shown.indexOf("\n") + 1, asked);
    return status
        .<Record>map(report -> forReader(report, reader))
        .or(() -> failover)
        .map(value -> new Query.Answer(value, shown.toString(), exitCode));
  }

  private StatusReport forReader(StatusReport report, String reader) {
    return new StatusReport(
        report.cluster(),
        reader,
        report.record(),
        report.pool(),
        noMember("this machine is no member, and has asked " + instance),
        report.members(),
        report.contradictions(),
        report.problems().stream().map(problem -> problem.replace("this node", instance)).toList(),
        report.verdict(),
        report.lastBackup(),
        report.notices(),
        report.lastVerified(),
        report.findings().stream()
            .map(one -> one.withMessage(one.message().replace("this node", instance)))
            .toList());
  }

  /** What a report says of a machine that is no member. */
  static StatusReport.Node noMember(String description) {
    return new StatusReport.Node("no", Optional.empty(), "", Optional.empty(), description);
  }
}
