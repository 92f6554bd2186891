package io.ec2cluster.internal.commands.role;

import io.ec2cluster.Report;
import io.ec2cluster.api.FailoverStatus;
import io.ec2cluster.api.Node;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.StatusOptions;
import io.ec2cluster.role.StatusReport;
import java.util.function.BiFunction;

/**
 * The operations of a role engine, by method instead of by name.
 *
 * @param asks runs a query
 * @param planOnly whether changes are dry runs
 */
public record TypedNode(Changes changes, BiFunction<String, Record, Record> asks, boolean planOnly)
    implements Node {

  /** Runs a change. */
  @FunctionalInterface
  public interface Changes {
    Report run(String operation, Record options, boolean dryRun);
  }

  @Override
  public Node dryRun() {
    return new TypedNode(changes, asks, true);
  }

  @Override
  public Report init(InitOptions options) {
    return changes.run("init", options, planOnly);
  }

  @Override
  public Report handover(HandoverOptions options) {
    return changes.run("handover", options, planOnly);
  }

  @Override
  public Report promote(PromoteOptions options) {
    return changes.run("promote", options, planOnly);
  }

  @Override
  public Report rejoin(RejoinOptions options) {
    return changes.run("rejoin", options, planOnly);
  }

  @Override
  public Report leave(LeaveOptions options) {
    return changes.run("leave", options, planOnly);
  }

  @Override
  public Report stop() {
    return changes.run("stop", new NoSettings(), planOnly);
  }

  @Override
  public StatusReport status() {
    return (StatusReport) asks.apply("status", StatusOptions.once());
  }

  @Override
  public FailoverStatus failover() {
    return ((FailoverReport) asks.apply("failover", new NoSettings())).status();
  }
}
