package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.orders.Agents;
import io.ec2cluster.postgres.internal.orders.Order;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Makes the very first commit of an upgraded primary wait for the upgraded replicas. These steps
 * are part of {@code init}, because that may be what starts the server after a kill or a reboot.
 */
public record FirstStart(Server server) {
  private static final String SLOT =
      "SELECT pg_create_physical_replication_slot(%1$s, true) WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %1$s);\n";

  private Path note() {
    return server.data().upgradeFolder().resolve("followers");
  }

  /** Notes the replicas that have the new catalogs. */
  public void expect(List<Member> followers) {
    server
        .files()
        .write(
            note(),
            QueryString.text(
                followers.stream().collect(Collectors.toMap(Member::instanceId, Member::host))));
  }

  /**
   * Whether the followers have yet to connect. The server counts as starting until then, because
   * the agent of a running primary lets commits go on without a replica that does not stream. The
   * note means nothing once another node has taken over, and so has ended the first timeline.
   */
  public boolean isPending() {
    return Files.exists(note())
        && server.data().preparedRole() == Role.PRIMARY
        && server.data().newestHistory() == 1;
  }

  /** Their hosts by their instance ids. */
  private Map<String, String> followers() {
    return new TreeMap<>(QueryString.parse(OwnedFiles.read(note())));
  }

  /** The step before the server starts; none for any other start. */
  public List<Step> preparation() {
    return isPending() && server.context().settings().synchronousReplicas() > 0
        ? List.of(new SynchronousStandbys(server, () -> followers().keySet()).step())
        : List.of();
  }

  /** The step after the server has started. */
  public List<Step> connection() {
    return isPending()
        ? List.of(
            Step.named("connect the upgraded replicas")
                .description("Wait until the replicas have linked their files, and stream")
                .action(this::connect))
        : List.of();
  }

  private void connect(StepContext step) throws InterruptedException {
    Map<String, String> followers = followers();
    server
        .sql()
        .rows(
            followers.keySet().stream()
                .map(id -> SLOT.formatted(SqlQuoting.literal(SlotName.of(id))))
                .collect(Collectors.joining()));
    Agents agents = new Agents(server);
    for (Map.Entry<String, String> one : followers.entrySet()) {
      try {
        agents.ask(
            new Member(one.getKey(), one.getValue(), server.layout().port()),
            new Order(Order.Task.JOIN),
            step);
      } catch (EnvironmentException | DeadlineException | RefusedException | UsageException lost) {
        // The old version cannot come back any more, and the cluster outlives a failed replica.
        step.note(
            "warning: the primary goes on without %s, as after any failure of a replica: %s"
                .formatted(one.getKey(), lost.getMessage()));
      }
    }
    OwnedFiles.deleteTree(note());
  }
}
