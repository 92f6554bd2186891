package io.ec2cluster.internal.agent;

import com.google.common.base.Suppliers;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.StrandedClients;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Plan;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Looks for {@link StrandedClients}. That takes no lock, because they cannot wait for a command.
 * Only the opening of a closed server does.
 */
final class StrandedClientsLoop {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Supplier<Optional<StrandedClients>> clients;
  private final ManagedEngine engine;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;

  StrandedClientsLoop(ManagedEngine engine, Samples samples, AgentLog log, Time time) {
    this.clients =
        Suppliers.memoizeWithExpiration(
            () -> StrandedClients.find(engine.context(), engine.node()), 1, TimeUnit.MINUTES);
    this.engine = engine;
    this.samples = samples;
    this.log = log;
    this.time = time;
  }

  void awaitNextRound() throws InterruptedException {
    time.sleep(INTERVAL);
  }

  void round() throws InterruptedException {
    Optional<RoleRecord> record = samples.record();
    if (samples.lastState() != ServerState.REPLICA || record.isEmpty()) {
      return;
    }
    clients.get().filter(any -> any.mayOpen(record.get())).ifPresent(this::open);
    Optional<StrandedClients> expected = clients.get().filter(any -> any.areExpected(record.get()));
    if (expected.isPresent() && expected.get().disconnect(record.get()) > 0) {
      log.info(
          samples.engine() + " writers",
          "disconnecting clients that write to this replica, so that they find "
              + record.get().owner().instanceId());
    }
  }

  private void open(StrandedClients closed) {
    Report report =
        engine.run(
            new Change<>(
                "open",
                "Admit clients to a former primary",
                NoSettings.class,
                (context, none) -> {
                  Plan.Builder plan = Plan.builder();
                  RoleSteps.readRecord(context).map(closed::opening).ifPresent(plan::step);
                  return plan.build();
                }));
    log.info(
        samples.engine() + " clients",
        report.outcome() == Outcome.DONE
            ? "DNS has settled, so this former primary admits clients again"
            : "this former primary does not admit clients yet: " + report.message());
  }
}
