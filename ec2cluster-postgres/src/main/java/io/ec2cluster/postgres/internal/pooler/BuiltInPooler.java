package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Suppliers;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.ManagedPooler;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The PgBouncer of {@code postgres.pooler}. */
public final class BuiltInPooler implements ManagedPooler {
  private static final Finding TOO_OLD =
      Finding.warning(
          "a driver's prepared statements fail through the pooler, because PgBouncer is older than 1.22",
          "upgrade it, or set prepareThreshold=0 for pgjdbc, prepare_threshold=None for psycopg, and default_query_exec_mode=exec for pgx");

  private final boolean on;
  private final Supplier<Server> server;
  private final Supplier<PoolerCheck> check;
  private Optional<PoolerUpkeep> upkeep = Optional.empty();

  public BuiltInPooler(PostgresSettings settings, Supplier<Server> server) {
    this.on = settings.pooler();
    this.server = server;
    this.check = Suppliers.memoize(() -> new PoolerCheck(server.get()));
  }

  /**
   * Refuses the setting on a node that cannot run the pooler, and warns before an old one starts.
   */
  public static void require(Server server) {
    if (server.settings().pooler() && isOld(server) && new PoolerProcess(server).find().isEmpty()) {
      server.context().progress().note("warning: " + line(TOO_OLD));
    }
  }

  /** For {@code config check}. */
  public static List<String> warnings(ClusterSettings cluster, PostgresSettings settings) {
    return withoutPause(cluster).filter(any -> settings.pooler()).map(BuiltInPooler::line).stream()
        .toList();
  }

  private static Optional<Finding> withoutPause(ClusterSettings cluster) {
    return cluster.failover() == FailoverPolicy.AUTOMATIC
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                "the pooler cannot hold its clients during a handover", "set failover: automatic"));
  }

  private static String line(Finding finding) {
    return finding.found() + ": " + finding.fix();
  }

  /** Throws if there is no usable PgBouncer. */
  private static boolean isOld(Server server) {
    return Interruptible.ask(new PoolerProcess(server)::version)
        < PoolerConfig.FIRST_WITH_PREPARED_STATEMENTS;
  }

  /** For {@code doctor}. */
  public static Finding finding(Server server) {
    boolean old = isOld(server);
    if (new PoolerProcess(server).find().isEmpty()) {
      return Finding.warning(
          "it does not run", "the agent starts it after 'ec2cluster init': see the agent's log");
    }
    return withoutPause(server.context().settings())
        .orElse(old ? TOO_OLD : Finding.ok("it runs on port " + server.settings().poolerPort()));
  }

  @Override
  public void maintain(Optional<Member> primary) throws InterruptedException {
    if (upkeep.isEmpty()) {
      if (primary.isEmpty()) {
        return;
      }
      upkeep = Optional.of(new PoolerUpkeep(server.get()));
    }
    if (on) {
      upkeep.get().round(primary);
    } else {
      upkeep.get().remove();
    }
  }

  @Override
  public List<Step> drain(Duration spreading, Duration deadline) {
    return on
        ? List.of(
            Step.named("drain the pooler")
                .description("Let the pooler's clients finish their transactions, and stop it")
                .action(step -> drain(spreading, deadline, step)))
        : List.of();
  }

  private void drain(Duration spreading, Duration deadline, StepContext step)
      throws InterruptedException {
    PoolerFiles files = new PoolerFiles(server.get());
    Instant spread = files.changed().plus(spreading);
    if (!spreading.isZero() && BuiltInPgBouncer.own(server.get()).hasHadClients()) {
      TimeLimit limit = TimeLimit.of(step.time(), spreading, "");
      step.await(
          "DNS to lead the pooler's clients to the new primary",
          spreading.plusSeconds(5),
          "--deadline",
          () -> limit.isOver() || step.time().now().isAfter(spread));
    }
    files.delete(PoolerFiles.TLS);
    step.progress(
        "waiting up to %s for the pooler's transactions (--deadline)"
            .formatted(TimeLimit.rounded(deadline)));
    if (!new PoolerProcess(server.get()).stop(deadline)) {
      step.skipped(
          "the pooler's transactions that still ran after %s (--deadline) were cut off"
              .formatted(TimeLimit.rounded(deadline)));
    }
    files.delete(PoolerFiles.USERS);
  }

  @Override
  public List<Finding> findings(Member member, Optional<Member> primary)
      throws InterruptedException {
    return on ? check.get().of(member, primary) : List.of();
  }

  @Override
  public void close() {
    upkeep.ifPresent(PoolerUpkeep::close);
  }
}
