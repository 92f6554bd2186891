package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.clients.Client;
import io.ec2cluster.e2e.clients.RunningWriter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The recipes that list the members' names, through silent deaths with late DNS: see
 * docs/reference/benchmarks.md. It runs only by its name.
 */
@OnHosts
@Timeout(value = 1, unit = TimeUnit.HOURS)
class ClientsBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 5);
  private static final Duration DNS_DELAY = Duration.ofSeconds(45);

  /** A write that was confirmed just before a death can be printed after it. */
  private static final Duration PRINTED = Duration.ofSeconds(1);

  private final Figures figures = new Figures();
  private final Map<Client, RunningWriter> writers = new EnumMap<>(Client.class);
  private final Random random = new Random(1);

  @AfterEach
  void end() {
    writers.values().forEach(RunningWriter::close);
    figures.print();
  }

  @ParameterizedTest
  @EnumSource
  void silentDeaths(Engine engine) throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("benchmark-clients-" + engine.id, DNS_DELAY)) {
      vpc.delayRoute53(Duration.ofMillis(300));
      Stack stack = Stack.of(vpc, engine, Program.deb(), Map.of("ClientsReachAgents", "yes"));
      Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
      vpc.awaitName(cluster.primaryName());
      List<Host> named = cluster.awaitMemberNames();
      start(cluster);
      for (int round = 0; round < ROUNDS; round++) {
        losePrimary(cluster);
      }
      assertThat(cluster.named()).isEqualTo(named);
    }
  }

  private void start(Cluster cluster) {
    boolean postgres = cluster.engine() == Engine.POSTGRES;
    if (postgres) {
      Migrations.sql(cluster.awaitAll(), "SET ROLE app; " + Client.TABLE);
    }
    for (Client client : postgres ? Client.postgres() : Client.sentinel()) {
      if (client.listsMembers()) {
        writers.put(
            client,
            OrdinaryClients.start(cluster, client, Client.Mode.RECIPE, postgres ? 5432 : 6379));
      }
    }
  }

  private void losePrimary(Cluster cluster) throws InterruptedException {
    Host primary = cluster.awaitFailover();
    // The recipes try the primary name first, and it costs them most when it leads to the dead.
    cluster.awaitNameOf(primary);
    writers.values().forEach(writer -> writer.awaitWriteAfter(Instant.now()));
    // The clients' caches expire, and the heartbeats are somewhere in their interval.
    TimeUnit.MILLISECONDS.sleep(6000 + random.nextInt(2000));
    Instant death = Instant.now();
    primary.cutPower();
    Instant dead = Instant.now().plus(PRINTED);
    writers.forEach((client, writer) ->
        figures.put(
            client + ", s without writes", Duration.between(death, writer.awaitWriteAfter(dead))));
    primary.boot();
    cluster.awaitSuccessorOf(primary);
  }
}
