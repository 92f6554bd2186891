package io.ec2cluster.internal.agent;

import com.google.common.base.Suppliers;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.primary.steps.StrandedClients;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Looks for {@link StrandedClients}. It takes no lock, because they cannot wait for a command. */
final class StrandedClientsLoop {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Supplier<Optional<StrandedClients>> clients;
  private final Samples samples;
  private final AgentLog log;
  private final Time time;

  StrandedClientsLoop(ManagedEngine engine, Samples samples, AgentLog log, Time time) {
    this.clients =
        Suppliers.memoizeWithExpiration(
            () -> StrandedClients.find(engine.context(), engine.node()), 1, TimeUnit.MINUTES);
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
    Optional<StrandedClients> expected = clients.get().filter(any -> any.areExpected(record.get()));
    if (expected.isPresent() && expected.get().disconnect(record.get()) > 0) {
      log.info(
          samples.engine() + " writers",
          "disconnecting clients that write to this replica, so that they find "
              + record.get().owner().instanceId());
    }
  }
}
