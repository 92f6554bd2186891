package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.tls.OneTimeKey;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.replication.HeldReplay;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * What one of the {@link Followers} does while it still runs the old version. Only members write
 * the coordination table, so the fingerprints of both keys travel through it: the primary's in the
 * order, and the replica's in a record of its own.
 */
record LinkingReplica(Server server) {
  Plan catchUp(Order order) {
    return Plan.builder().step(reaching(order.checkpoint(), server.startTimeout())).build();
  }

  Plan fetch(Order order, RoleRecord record) throws InterruptedException {
    if (!RolePhase.RELEASED.matches(record)) {
      throw new RefusedException("the role record has changed meanwhile: run this again");
    }
    Server next = new OtherVersion(server).find(order.version());
    return Plan.builder()
        .step(reaching(order.checkpoint(), server.settings().connectTimeout()))
        .step(
            Step.named("fetch the new catalogs")
                .action(step -> {
                  Staging staging = new Staging(server);
                  staging.begin();
                  download(order, record);
                  staging.takeCatalogs(next, order.checkpoint());
                }))
        .build();
  }

  /** A standby's CHECKPOINT writes its data as of the last checkpoint that it has replayed. */
  private Step reaching(Lsn checkpoint, Duration timeout) {
    return Step.named("reach the primary's checkpoint")
        .action(step -> {
          requireReplay(checkpoint, timeout, step);
          server.sql(server.startTimeout()).rows("CHECKPOINT;");
        });
  }

  private void requireReplay(Lsn checkpoint, Duration timeout, StepContext step)
      throws InterruptedException {
    if (HeldReplay.find(server).isPresent()) {
      throw new RefusedException(
          "the replay is delayed or paused, so this replica cannot follow: resume it, or make it the way back with --way-back "
              + server.instanceId());
    }
    step.await(
        "the replay to reach the primary's checkpoint at " + checkpoint,
        timeout,
        () ->
            Interruptible.ask(() -> ServerState.reply(server))
                .answer()
                .flatMap(ServerState::replayed)
                .filter(replayed -> replayed.isAfter(checkpoint))
                .isPresent());
  }

  private void download(Order order, RoleRecord record) throws InterruptedException {
    OperationContext context = server.context();
    OneTimeKey key = OneTimeKey.create(context.commands(), context.time().now());
    WorkRequests.put(context, keys(context), order.fingerprint() + " " + key.fingerprint());
    Catalogs catalogs = new Catalogs(new Workspace(server));
    CatalogServer.fetch(
        key.trusting(order.fingerprint()::equals),
        new InetSocketAddress(record.owner().address(), record.owner().port()),
        catalogs.archive(),
        server.settings().connectTimeout());
    server.files().give(catalogs.archive());
  }

  /** Whether a replica has announced that it calls the first key's holder with the second. */
  static boolean hasAnnounced(OperationContext context, String ofPrimary, String ofReplica) {
    return context
        .coordination()
        .records()
        .read(keys(context))
        .filter(stored -> stored.value().equals(ofPrimary + " " + ofReplica))
        .isPresent();
  }

  private static RecordKey keys(OperationContext context) {
    return TableHeartbeatStore.key(context, "upgrade");
  }
}
