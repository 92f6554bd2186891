package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Rejoining;
import io.ec2cluster.testing.standin.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change of the members' password without agents, one run after the other. */
@Tag("ci")
@Timeout(600)
class MembersPasswordIT {
  private static final String VERIFIER =
      "SELECT md5(rolpassword) FROM pg_authid WHERE rolname = 'replicator'";
  private static final String SENDER =
      "SELECT usename FROM pg_stat_replication WHERE state = 'streaming'";

  private final TestCluster cluster = new TestCluster();
  private final PasswordReference reference = store(1);
  private final Node first = cluster.node(11, settings -> settings.password(reference));

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void nobodyChangesBeforeTheLastNodeHasTheKeyAndAnOutageUndoesNothing() throws IOException {
    Path file = cluster.secret("password", "1" + TestSecrets.MARK);
    init(first);
    // The lines of initdb would trust any role on loopback.
    List<String> strict = List.of("host replication all all reject");
    init(cluster.node(12, settings -> settings.passwordFile(file).hba(strict)));
    String before = cluster.sql(first, VERIFIER);

    store(2);
    refresh(first);
    assertThat(refresh(first).notes())
        .anyMatch(note -> note.contains("127.0.0.12 refuses a login"));
    Node second = cluster.node(12, settings -> settings.password(reference));
    cluster.run(second, "reload", new NoSettings(), 0);
    cluster.awaitSql(first, SENDER, "replicator_next");
    assertThat(cluster.sql(first, VERIFIER)).isEqualTo(before);

    // The primary has changed the role, and the replica takes over and reboots without the store.
    refresh(first);
    assertThat(refresh(first).notes()).anyMatch(note -> note.contains("old password has ended"));
    String after = cluster.sql(first, VERIFIER);
    cluster.awaitSql(second, VERIFIER, after);
    Path stored = cluster.folder().resolve("cloud/ssm/members");
    Files.delete(stored);
    Files.createDirectory(stored);
    cluster.stop(first, "immediate");
    Supplier<Assignment> promoted = TestCluster.promoted(second, List.of());
    assertThat(cluster.run(cluster.engine(second).promote(promoted)).outcome())
        .isEqualTo(Outcome.DONE);
    cluster.stop(second, "immediate");
    assertThat(cluster.become(second, Role.PRIMARY, promoted).outcome()).isEqualTo(Outcome.DONE);
    Supplier<Assignment> follower = TestCluster.replicaOfUnpublished(second);
    assertThat(cluster.run(cluster.engine(first).rejoin(follower, Rejoining.inPlace())).outcome())
        .isEqualTo(Outcome.DONE);
    cluster.start(first);

    assertThat(refresh(second).notes()).anyMatch(note -> note.contains("stay as they are"));
    cluster.awaitSql(
        second, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'", "1");
    assertThat(cluster.sql(second, VERIFIER)).isEqualTo(after);
  }

  @Test
  void nodeThatHasLeftAndMissedAChangeComesBack() {
    Node second = cluster.node(12, settings -> settings.password(reference));
    init(first);
    init(second);
    cluster.run(
        second,
        "leave",
        new LeaveOptions(false, false, true, Optional.of(Duration.ofSeconds(1))),
        0);

    store(2);
    refresh(first);
    refresh(first);
    assertThat(refresh(first).notes()).anyMatch(note -> note.contains("is complete"));
    init(second);

    cluster.awaitSql(first, SENDER, "replicator");
    for (Node node : List.of(first, second)) {
      assertThat(refresh(node).steps())
          .noneMatch(step -> step.outcome() == Report.StepOutcome.DONE);
    }
  }

  private PasswordReference store(int number) {
    return cluster.store("members", number + TestSecrets.MARK);
  }

  private void init(Node node) {
    cluster.run(node, "init", InitOptions.defaults(), 0);
  }

  private Report refresh(Node node) {
    return cluster.run(node, "passwords refresh", new NoSettings(), 0);
  }
}
