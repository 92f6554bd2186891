package io.ec2cluster.internal.commands.backup;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.plan.NestedPlan;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.Optional;

/**
 * Gives the role to a node whose data comes from a repository, and shuts out the data of all other
 * nodes. A restore does that, and so does the start of a standby cluster.
 */
public final class RoleReset {
  private final OperationContext context;
  private final RoleTransfer transfer;
  private final String self;
  private Optional<RoleRecord> record;

  /** Reads the role record. */
  public RoleReset(OperationContext context, Candidate candidate) {
    this.context = context;
    this.transfer = RoleSteps.transfer(context, candidate);
    this.self = candidate.self().instanceId();
    this.record = transfer.observe().record();
  }

  /** The record as it was first read, or as {@link #begin} has written it. */
  public Optional<RoleRecord> record() {
    return record;
  }

  /** Whether no other node can go on with its data as the primary. */
  public boolean isOpen() {
    return record.map(this::isOpen).orElse(true);
  }

  private boolean isOpen(RoleRecord now) {
    return now.isOwnedBy(self)
        || RolePhase.RELEASED.matches(now)
        || context.cloud().liveness().lifeOf(now) == OwnerLife.DEAD;
  }

  /** Only a primary that is stopped here, or proven gone, cannot go on with the old data. */
  public RoleView require() {
    RoleView view = transfer.observe();
    if (view.record().isEmpty() && !view.primary().isEmpty()) {
      throw new RefusedException(
          "there is a primary name without a role record: run 'ec2cluster init' on the primary, or remove "
              + view.primary());
    }
    Optional<RoleRecord> now = view.record();
    if (now.isPresent() && !isOpen(now.get())) {
      throw new RefusedException(
          now.get().owner()
              + " is the primary and is not known to be terminated: run this there. If you know that its engine does not run, 'ec2cluster lease release --force' lets any node restore");
    }
    if (now.isPresent() && now.get().isOwnedBy(self) && now.get().previous().isPresent()) {
      throw new RefusedException(
          "this node was being promoted when it stopped: finish with 'ec2cluster promote' first");
    }
    if (!now.map(RoleRecord::epoch).equals(record.map(RoleRecord::epoch))) {
      throw new RefusedException(
          "the primary has changed meanwhile: see 'ec2cluster status', and run this again");
    }
    return view;
  }

  /**
   * Writes the record. Only this node gets the role, once its {@link DataEpoch} is the result.
   *
   * @param discard whether the other nodes delete their data instead of keeping it aside
   */
  public long begin(boolean discard) throws InterruptedException {
    record = Optional.of(transfer.beginRestore(require(), discard));
    return record.get().epoch();
  }

  /** Runs {@code init}, and fails unless this node has the role afterwards. */
  public static void init(RoleEngine engine, OperationContext context) throws InterruptedException {
    Report report = context.run(RoleOperations.init(engine, context, InitOptions.defaults()));
    NestedPlan.require(report);
    if (!report.role().equals(Optional.of(Role.PRIMARY.label()))) {
      throw new RefusedException(
          "another node has become the primary meanwhile: see 'ec2cluster status'");
    }
  }
}
