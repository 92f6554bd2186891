package io.ec2cluster.internal.primary.election;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.internal.store.ClusterStore;
import io.ec2cluster.internal.store.PrimaryNameRecords;
import io.ec2cluster.internal.store.RoleWriter;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleRecordBuilder;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.RoleNames;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Manual operations on a role record: show it, release it, or allow a lost cluster to be founded
 * again.
 */
public final class RoleLease {
  private static final int ATTEMPTS = 5;

  private final RoleNames names;
  private final OwnerLiveness liveness;
  private final RoleWriter writer;

  /** Creates it for a cluster's role record. */
  public RoleLease(
      ClusterStore store,
      RoleNames names,
      OwnerLiveness liveness,
      Time time,
      RandomGenerator random) {
    this.names = names;
    this.liveness = liveness;
    this.writer = new RoleWriter(store, names, time, random);
  }

  /** Reads the record and the primary name. */
  public RoleView view() {
    return writer.read();
  }

  /**
   * Releases the record. The owner may do this once its engine is proven stopped. Anyone may do it
   * with force, which proves nothing: the person who forces it vouches that the owner does not run
   * as primary and that no ec2cluster is running there.
   *
   * <p>A normal release keeps the epoch. A forced one raises it, so that an owner that is running
   * after all sees that it has lost the role.
   *
   * @param view the record that was seen and vouched for. Nothing is released if it has changed
   *     since, for example because another node took over from a dead owner
   * @return the record as it is now
   * @throws RefusedException if there is nothing to release, the record belongs to another node and
   *     force is false, or the record has changed since
   */
  public RoleRecord release(RoleView view, String instanceId, boolean force)
      throws InterruptedException {
    RoleRecord record = existing(view);
    if (record.state() == RoleState.FREE) {
      return record;
    }
    if (!force && !record.isOwnedBy(instanceId)) {
      throw new RefusedException(
          ("the role record names %s, not this node (%s): run this there, or give --force if "
                  + "you know that its engine does not run as primary")
              .formatted(record.owner(), instanceId));
    }
    RoleRecord next = released(record, force);
    writer.replace(view, next, writer.change("lease release by " + instanceId, view, next));
    return next;
  }

  /**
   * The record after the release. A role that was being taken over goes back to its previous owner,
   * because this release proves nothing about that owner.
   */
  private RoleRecord released(RoleRecord record, boolean force) {
    if (record.previous().isPresent() && record.everPublished()) {
      return record.givenBack(writer.nonce());
    }
    RoleRecordBuilder next = force ? record.change().nextEpoch() : record.change();
    return next.state(RoleState.FREE)
        .forced(force)
        .previous(Optional.empty())
        .nonce(writer.nonce())
        .build();
  }

  /**
   * Allows a cluster whose data is lost to be founded again. The record forgets that it was ever
   * published, and the primary name is deleted. The last owner may ask for this itself once its own
   * engine is proven stopped, which the caller must ensure.
   *
   * <p>A free record that was never published, or was already reset this way, stays as it is,
   * because a primary name beside it does not belong to the cluster.
   *
   * @throws RefusedException if the last owner is not proven dead, a first claim is in progress, or
   *     the record has changed since
   */
  public RoleRecord refound(String instanceId) throws InterruptedException {
    RoleView view = view();
    RoleRecord record = existing(view);
    if (!record.everPublished()) {
      return unpublished(record);
    }
    if (!record.isOwnedBy(instanceId) && liveness.lifeOf(record) != OwnerLife.DEAD) {
      throw new RefusedException(
          record.owner()
              + " was the last primary and is not known to be terminated, so its data may still exist. Start it, or"
              + " terminate it first; nothing overrides this");
    }
    RoleRecord next =
        record
            .change()
            .nextEpoch()
            .state(RoleState.FREE)
            .everPublished(false)
            .dataIdentity(Optional.empty())
            .previous(Optional.empty())
            .forced(false)
            .nonce(writer.nonce())
            .build();
    writer.replace(
        view,
        next,
        writer
            .change("lease refound by " + instanceId, view, next)
            .withPrimary(PrimaryNameRecords.of(view).pointers(), List.of()));
    return next;
  }

  /**
   * Removes a node that leaves the cluster from the record, if the record names it as the former
   * primary. The record keeps its nonce, by which its owner recognises it, and its token, so that
   * failover stays armed.
   *
   * @throws io.ec2cluster.EnvironmentException if the record keeps changing, or the store failed
   */
  public void forget(String instanceId) {
    // Right after a handover, the new primary's agent writes the record too.
    for (int attempt = 1; ; attempt++) {
      try {
        forgetOnce(instanceId);
        return;
      } catch (ChangeConflictException changed) {
        if (attempt == ATTEMPTS) {
          throw changed;
        }
      }
    }
  }

  /** Ends the way back of an upgrade. As with {@link #forget}, failover stays armed. */
  public void endWayBack(RoleView view) {
    RoleRecord record = existing(view);
    RoleRecord next =
        record
            .change()
            .others(new DataVersions(record).withoutWayBack())
            .token(record.token())
            .build();
    writer.replaceOnce("end of the way back", view, next);
  }

  private void forgetOnce(String instanceId) {
    RoleView view = view();
    view.record()
        .filter(record -> record.isFormer(instanceId))
        .map(record -> record.change().withoutFormer().token(record.token()).build())
        .ifPresent(next -> writer.replaceOnce(instanceId + " leaves", view, next));
  }

  /**
   * Replaces the record for automatic failover, which has no time to wait: in one attempt, without
   * repeating one whose answer was lost.
   *
   * @param seen the view whose record is replaced
   * @return what stands there afterwards, which may be another node's write
   * @throws io.ec2cluster.EnvironmentException if it is unknown whether the record was replaced
   */
  public RoleView swap(RoleView seen, RoleRecord next) {
    try {
      writer.replaceOnce("failover, by " + next.owner().instanceId(), seen, next);
      return new RoleView(Optional.of(writer.stored(next)), Optional.of(next), seen.primary());
    } catch (ChangeConflictException changed) {
      return view();
    }
  }

  private static RoleRecord unpublished(RoleRecord record) {
    if (record.state() == RoleState.FREE) {
      return record;
    }
    throw new RefusedException(
        "the cluster was never published, so there is nothing to found anew: "
            + record.owner()
            + " is founding it. If it never will, give its claim back with 'ec2cluster lease release'");
  }

  private RoleRecord existing(RoleView view) {
    return view.record()
        .orElseThrow(() ->
            new RefusedException(
                "there is no role record at "
                    + names.record()
                    + ": nothing to release. The first 'ec2cluster init'"
                    + " writes it"));
  }
}
