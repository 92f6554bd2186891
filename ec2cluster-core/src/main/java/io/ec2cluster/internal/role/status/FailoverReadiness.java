package io.ec2cluster.internal.role.status;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.TableHeartbeatStore;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;

/** Whether a replica would take over automatically, for {@code status}. */
final class FailoverReadiness {
  /** For a role record without a token, which nobody may take over. */
  static final String UNARMED =
      "failover is not armed; 'ec2cluster agent' has to run on the primary, and arms it within seconds, once no command changes the role and it can write the heartbeat lease and the role record";

  private FailoverReadiness() {}

  /** Why nobody would take over from the published primary although that is configured. */
  static Optional<String> problem(OperationContext context, Optional<RoleRecord> record) {
    Optional<RoleRecord> published = record.filter(found -> found.state() == RoleState.PUBLISHED);
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC || published.isEmpty()) {
      return Optional.empty();
    }
    TableHeartbeatStore stored = TableHeartbeatStore.of(context);
    Optional<Heartbeat> lease = stored.read().join();
    if (lease.isEmpty()) {
      return Optional.of(
          "whether a replica would take over automatically is not known: "
              + stored.problem().orElse("no answer"));
    }
    return reason(context, lease.get(), published.get())
        .map(why -> "no replica would take over automatically: " + why);
  }

  private static Optional<String> reason(
      OperationContext context, Heartbeat lease, RoleRecord record) {
    if (!lease.isHeldBy(record.owner().instanceId())) {
      return Optional.of(
          "run 'ec2cluster agent' on %s, the primary, with 'failover: automatic'"
              .formatted(record.owner().instanceId()));
    }
    if (lease.isPaused(context.time().now())) {
      return Optional.of(
          "that is paused %s; 'ec2cluster failover resume' ends the pause"
              .formatted(FailoverQuery.until(lease.paused().orElseThrow())));
    }
    if (record.token().isEmpty()) {
      return Optional.of(UNARMED);
    }
    ClusterSettings.Synchronous commits = context.settings().synchronous();
    String alone =
        commits.replicas() > 0 && !commits.strict()
            ? "without synchronous.strict, the primary confirms commits alone while no replica is connected; "
            : "";
    return lease.candidates().isEmpty()
        ? Optional.of(alone + "'ec2cluster failover show' says why")
        : Optional.empty();
  }
}
