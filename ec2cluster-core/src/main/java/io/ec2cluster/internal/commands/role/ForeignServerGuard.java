package io.ec2cluster.internal.commands.role;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.plan.DelegatingPlanner;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.ServerClaim;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RestoreOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a command from acting on a server that does not belong to the cluster which it names. An
 * object serves one command.
 */
public final class ForeignServerGuard {
  /** They do not take the node's lock, and still work on its server. */
  private static final Set<String> BACKUPS = Set.of("backup now", "backup verify", "restore");

  /** They would treat any running server as the cluster's. */
  private static final Set<String> FOR_MEMBERS = Set.of("reload", "restart", "pool join");

  /** They may point the server at the backups of another cluster. */
  private static final Set<String> APPLYING = Set.of("init", "reload", "restart");

  /** If they succeed on this node, its server runs in the cluster. */
  private static final Set<String> CLAIMING =
      Set.of("init", "rejoin", "restore", "promote", "reload", "restart", "standby start");

  private final OperationContext context;
  private final RoleEngine engine;
  private final ServerClaim claim;
  private boolean actsHere;

  public ForeignServerGuard(OperationContext context, RoleEngine engine) {
    this.context = context;
    this.engine = engine;
    this.claim = new ServerClaim(context, engine);
  }

  /** The same change, which refuses before it plans anything for a foreign server. */
  public <O extends Record> Change<O> around(Change<O> change) {
    if (!change.worksOnNode() && !BACKUPS.contains(change.id())) {
      return change;
    }
    Change.Planner<O> planner =
        change.planner() instanceof DelegatingPlanner<O> delegating
            ? around(change.id(), delegating)
            : (same, options) -> {
              check(change.id(), options);
              return change.planner().plan(same, options);
            };
    return new Change<>(
        change.id(),
        change.summary(),
        change.options(),
        planner,
        change.patience(),
        change.worksOnNode());
  }

  private <O extends Record> DelegatingPlanner<O> around(String id, DelegatingPlanner<O> planner) {
    return new DelegatingPlanner<>() {
      @Override
      public Optional<Plan> elsewhere(OperationContext same, O options) {
        // On a replica it means "to this node", so the user takes this machine for a member.
        if (options instanceof HandoverOptions && !namesOtherNode(options)) {
          claim.requireNotForeign();
        }
        return planner.elsewhere(same, options);
      }

      @Override
      public Plan here(OperationContext same, O options) {
        check(id, options);
        return planner.here(same, options);
      }
    };
  }

  private void check(String id, Record options) {
    if (namesOtherNode(options)
        || (options instanceof RestoreOptions restore && restore.into().isPresent())) {
      return;
    }
    if (!(id.equals("init") && claim.mayServeSeveral())) {
      claim.requireNotForeign();
    }
    if (FOR_MEMBERS.contains(id) && !claim.isNoted()) {
      Membership.require(context, engine);
    }
    if (APPLYING.contains(id)) {
      BackupRepository.find(context).ifPresent(BackupRepository::requireWriterOfNewSettings);
    }
    actsHere = true;
  }

  private boolean namesOtherNode(Record options) {
    Optional<String> named =
        options instanceof HandoverOptions handover
            ? handover.to()
            : options instanceof PromoteOptions promote ? promote.candidate() : Optional.empty();
    return named.isPresent() && !named.equals(Membership.instanceId(context));
  }

  /** Notes what the command has made of this machine's server. */
  public void conclude(Report report) {
    if (!actsHere || report.dryRun() || report.outcome() != Outcome.DONE) {
      return;
    }
    if (CLAIMING.contains(report.operation())) {
      note(claim::claim);
    } else if (report.operation().equals("leave")) {
      note(claim::release);
    }
  }

  /** Refuses to let the agent manage a foreign server. */
  public void admitAgent() {
    claim.requireNotForeign();
    note(() -> {
      if (claim.isNoted() || new StoredRoleState(context).epoch().isPresent()) {
        claim.claim();
      }
    });
  }

  /** Without the note the zone is asked, so a full disk is no reason to fail. */
  private void note(Runnable writing) {
    try {
      writing.run();
    } catch (EnvironmentException unwritten) {
      context.progress().progress("the server's cluster was not noted: " + unwritten.getMessage());
    }
  }
}
