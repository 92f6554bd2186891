package io.ec2cluster.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.support.AgentHttpClient;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** What has to hold after each operation, once the agents or the operator have healed the sites. */
final class Verdict {
  /** A standby gets this long to rewind and to follow a new primary. */
  private static final int FOLLOWS_SECONDS = 120;

  private final Stage stage;
  private final Clients clients;
  private final Operator operator;
  private String discarded = "";

  Verdict(Stage stage, Operator operator) {
    this.stage = stage;
    this.clients = stage.clients;
    this.operator = operator;
  }

  /** A restore has discarded this row. */
  void expectNoCustomer(String name) {
    discarded = name;
  }

  void onServing(Site site, Application application) throws IOException, InterruptedException {
    Instant begun = Instant.now();
    operator.reach(
        site,
        () ->
            assertThat(clients.hasConfirmedSince(site, begun)).as(site + " takes writes").isTrue());
    operator.reach(site, () -> assertThat(site.primary().isOn()).as("the primary runs").isTrue());
    // As an Auto Scaling group does.
    while (site.machines().size() < site.size) {
      stage.addMachine(site, site.primary().version()).launch();
    }
    stage.awaitCalm();
    operator.reach(site, () -> assertWhole(site, application));
    clients.assertOneWriter();
    clients.assertNobodyCameBack(stage.machines());
    Instant now = Instant.now();
    clients.assertHasAll(site.primary(), now);
    for (Machine replica : site.replicas()) {
      operator.await(20, () -> clients.assertHasAll(replica, now));
    }
  }

  /**
   * Returns the time up to which the standby has every commit.
   *
   * @param isRestored whether its source is; only then does a standby need the operator
   */
  Instant onStandby(Site site, Application application, boolean isRestored)
      throws IOException, InterruptedException {
    Instant now = Instant.now();
    Operator.Goal follows =
        () -> {
          clients.assertHasAll(site.primary(), now);
          assertServes(site.primary(), application);
        };
    if (isRestored) {
      operator.reach(site, follows);
    } else {
      operator.await(FOLLOWS_SECONDS, follows);
    }
    return now;
  }

  private void assertWhole(Site site, Application application)
      throws IOException, InterruptedException {
    Machine primary = site.primary();
    assertThat(clients.hasConfirmedSince(site, Instant.now().minusSeconds(2)))
        .as(site + " takes writes")
        .isTrue();
    assertThat(candidatesOf(primary)).as("candidates").isEqualTo(site.replicas().size());
    for (Machine machine : site.machines()) {
      assertServes(machine, application);
    }
    ToolResult status = stage.run(primary, List.of("status"));
    if (status.exitCode() != 0) {
      // The local back end cannot tell a terminated machine from one that may come back.
      assertThat(JsonTree.parse(status.output()).at("answer", "problems").texts())
          .as("the problems of status")
          .isNotEmpty()
          .allMatch(problem -> site.terminated().anyMatch(gone -> problem.startsWith(gone + ",")));
      status.expect(10);
    }
  }

  static double candidatesOf(Machine primary) {
    try {
      return new AgentHttpClient(primary.node.address(), primary.site.agentPort)
          .metric("ec2cluster_failover_candidates", "");
    } catch (IOException silent) {
      throw new AssertionError("the agent of " + primary + " does not answer", silent);
    }
  }

  private void assertServes(Machine machine, Application application) {
    assertThat(Application.ask(machine, Application.QUERY))
        .as("the application's query on " + machine)
        .isEqualTo(application.answer());
    assertThat(
            Application.ask(machine, "SELECT name FROM customer WHERE name = '" + discarded + "'"))
        .as("what a restore has discarded, on " + machine)
        .isEmpty();
    assertThat(Application.FIRST.guests())
        .filteredOn(guest -> Clients.logsIn(machine, guest))
        .as("the guests of " + machine)
        .isEqualTo(application.guests());
  }
}
