package io.ec2cluster.internal.commands.role;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.backup.BackupBucket;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.Inventory;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleVerdict;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/**
 * Keeps {@code init} from founding an empty cluster over backups or with a bucket that cannot
 * protect them, and from waiting for a primary that is gone. It refuses instead of waiting, because
 * {@code restore} needs the node's lock; the unit of {@code init} tries again.
 */
final class EmptyClusterGuard {
  private final OperationContext context;
  private final Candidate candidate;

  EmptyClusterGuard(OperationContext context, Candidate candidate) {
    this.context = context;
    this.candidate = candidate;
  }

  /** Refuses if the data has to come from a backup, and fails if the repository cannot be read. */
  void require(RoleView view, RoleVerdict verdict) {
    Optional<BackupRepository> repository = BackupRepository.find(context);
    if (repository.isEmpty()) {
      return;
    }
    boolean empty =
        candidate.data().kind() == NodeData.Kind.EMPTY || repository.get().backups().isBlank();
    boolean founds =
        (view.record().isEmpty() || !view.record().get().everPublished())
            && !(verdict instanceof RoleVerdict.Follow);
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

  private boolean isDeserted(RoleRecord record, RoleVerdict verdict) {
    if (record.isOwnedBy(candidate.self().instanceId())) {
      return verdict instanceof RoleVerdict.Refuse;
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
