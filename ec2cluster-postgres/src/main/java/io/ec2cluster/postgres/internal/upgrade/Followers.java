package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.internal.os.tls.OneTimeKey;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.replication.FirstStart;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The primary's steps for the replicas that link their own files. Until the role record names the
 * new data, those only collect the {@link Catalogs} beside their running servers. So a failure
 * leaves nothing to undo there, and each of them can still be promoted with the old version.
 */
final class Followers {
  private final UpgradingNode node;
  private final Workspace work;
  private final List<Member> members;
  private final OneTimeKey key;

  /** Makes the key now, so that a dry run finds a missing {@code openssl}. */
  Followers(UpgradingNode node, Workspace work, List<Member> members) throws InterruptedException {
    this.node = node;
    this.work = work;
    this.members = members;
    this.key = OneTimeKey.create(node.context().commands(), node.context().time().now());
  }

  /** Leaves little to replay and to write for the time without a primary. */
  Step catchingUp() {
    return Step.named("let the replicas catch up")
        .description("Write a checkpoint here and on " + names())
        .action(step -> {
          Server server = work.server();
          server.sql(server.startTimeout()).rows("CHECKPOINT;");
          askAll(Order.catchUp(server.data().control().checkpoint()), step);
        });
  }

  /**
   * Gives each follower the packed catalogs, and notes the followers for the {@link FirstStart}.
   */
  void send(int version, Lsn lastCheckpoint, StepContext step) throws InterruptedException {
    Server server = work.server();
    OperationContext context = node.context();
    String host =
        context.cloud().metadata().localIpv4().orElseGet(server.serverSettings()::ownHost);
    CatalogServer catalogs =
        new CatalogServer(
            key.trusting(peer -> LinkingReplica.hasAnnounced(context, key.fingerprint(), peer)),
            new InetSocketAddress(host, server.layout().port()),
            new Catalogs(work).archive(),
            server.settings().connectTimeout());
    try (catalogs) {
      askAll(Order.fetch(version, lastCheckpoint, key.fingerprint()), step);
    }
    new FirstStart(server).expect(members);
  }

  private void askAll(Order order, StepContext step) throws InterruptedException {
    for (Member member : members) {
      node.ask(member, order, step);
    }
  }

  String names() {
    return String.join(", ", ReplicaChoice.ids(members));
  }
}
