package io.ec2cluster.internal.role;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.Interruptible;
import io.ec2cluster.internal.backup.BackupBucket;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.Inventory;
import io.ec2cluster.internal.role.phase.RolePhase;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.role.Verdict;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/**
 * Keeps {@code init} from founding an empty cluster over backups or with a bucket that cannot
 * protect them, and from waiting for a primary that is gone. It refuses instead of waiting, because
 * {@code restore} needs the node's lock; the unit of {@code init} tries again.
 */
final class BootstrapGuard {
  private final OperationContext context;
  private final Candidate candidate;

  BootstrapGuard(OperationContext context, Candidate candidate) {
    this.context = context;
    this.candidate = candidate;
  }

  /** Refuses if the data has to come from a backup, and fails if the repository cannot be read. */
  void require(RoleView view, Verdict verdict) {
    Optional<BackupRepository> repository = BackupRepository.find(context);
    if (repository.isEmpty()) {
      return;
    }
    boolean empty =
        candidate.data().kind() == NodeData.Kind.EMPTY || repository.get().backups().isBlank();
    boolean founds =
        (view.record().isEmpty() || !view.record().get().everPublished())
            && !(verdict instanceof Verdict.Follow);
    if (!founds
        && !(empty && view.record().isPresent() && isDeserted(view.record().get(), verdict))) {
      return;
    }
    // This also refuses another cluster's repository.
    Inventory source = Interruptible.ask(repository.get()::sourceAtAGlance);
    repository.get().requireWriter(source);
    if (founds && source.catalog().backups().isEmpty()) {
      BackupBucket.find(context).ifPresent(BackupBucket::requireVersioning);
    }
    boolean ordered = founds && context.settings().backup().from().isPresent();
    if (!empty || (source.catalog().backups().isEmpty() && !ordered)) {
      return;
    }
    if (!founds
        && view.record().orElseThrow().isReturnOf(candidate.self().instanceId())
        && repository
            .get()
            .backups()
            .explainsEmptiness(source.location(), Iterables.getLast(source.catalog().backups()))) {
      return;
    }
    throw new RefusedException(
        source.catalog().backups().isEmpty()
            ? "backup.from: found no backup in "
                + source.location()
                + ", expected those of another cluster. Correct it, or remove it to found an empty cluster"
            : "the cluster has no primary, this node has no data, and %s holds backups. If no other node has the data, run 'ec2cluster restore --to latest' on one node. To found an empty cluster, give backup.to another location"
                .formatted(source.location()));
  }

  private boolean isDeserted(RoleRecord record, Verdict verdict) {
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return verdict instanceof Verdict.Refuse;
    }
    try {
      return RolePhase.RELEASED.matches(record)
          || context.cloud().liveness().lifeOf(record) == OwnerLife.DEAD;
    } catch (EnvironmentException notAsked) {
      // The node goes on as a replica, which founds nothing.
      return false;
    }
  }
}
