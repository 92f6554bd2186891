package io.ec2cluster.internal.commands.stack;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.health.status.RemoteStatusQueries;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.store.LostTableException;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.List;
import java.util.Optional;

/** Whether a new node that does not come up is at fault, or has nowhere to get its data from. */
final class PrimarySearch {
  static final int ELSEWHERE = 0;
  static final int ONLY_BACKUP = 10;
  static final int NOTHING = 11;
  static final int ONLY_SOURCE = 12;
  private static final int HERE = 13;

  private PrimarySearch() {}

  static NodeQueryAnswer run(OperationContext context, RoleEngine engine)
      throws InterruptedException {
    StatusReport status;
    try {
      status = (StatusReport) RemoteStatusQueries.status(context, engine, Optional.empty()).value();
    } catch (LostTableException lost) {
      return lacking(context, engine, "has lost its DynamoDB table");
    }
    Optional<String> primary =
        status.findings().stream().anyMatch(finding -> finding.is(HealthCheck.NO_PRIMARY))
            ? Optional.empty()
            : runningOwner(status.members());
    if (primary.isEmpty()) {
      return lacking(context, engine, "has no primary");
    }
    boolean here = primary.get().equals(context.cloud().metadata().instanceId());
    return new NodeQueryAnswer(here ? HERE : ELSEWHERE, "has the primary " + primary.get());
  }

  /** One whose instance runs and does not let this node in counts: that is this node's fault. */
  static Optional<String> runningOwner(List<MemberStatus> members) {
    return members.stream()
        .filter(MemberStatus::owner)
        .filter(one -> one.answers().equals("yes") || one.state().equals(Optional.of("running")))
        .map(MemberStatus::instance)
        .findFirst();
  }

  private static NodeQueryAnswer lacking(OperationContext context, RoleEngine engine, String lack)
      throws InterruptedException {
    if (hasSource(context, engine.node(context))) {
      return new NodeQueryAnswer(ONLY_SOURCE, lack);
    }
    return new NodeQueryAnswer(hasBackup(context) ? ONLY_BACKUP : NOTHING, lack);
  }

  /** Whether this node is a standby cluster's, or {@code init} can make it that. */
  private static boolean hasSource(OperationContext context, EngineNode node) {
    try {
      return Site.isStandby(node) || Site.of(node).flatMap(Site::foundStandby).isPresent();
    } catch (EnvironmentException | RefusedException | UsageException unusable) {
      context.progress().note("the source cannot be followed: " + unusable.getMessage());
      return false;
    }
  }

  /** A repository that cannot be read is of no use to a restore either. */
  private static boolean hasBackup(OperationContext context) throws InterruptedException {
    try {
      Optional<BackupRepository> repository = BackupRepository.find(context);
      return repository.isPresent() && !repository.get().source().coverage().periods().isEmpty();
    } catch (EnvironmentException | UsageException unreadable) {
      context.progress().note("the backups cannot be read: " + unreadable.getMessage());
      return false;
    }
  }
}
