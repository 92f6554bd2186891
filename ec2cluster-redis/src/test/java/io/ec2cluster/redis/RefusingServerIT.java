package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.redis.RedisTestCluster.Node;
import io.ec2cluster.redis.internal.connection.ReservedConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.replication.ReplicationStatusReader;
import io.ec2cluster.redis.internal.replication.ServerProbe;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.Standing;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that live and answer with an error. */
@Tag("ci")
class RefusingServerIT {
  private final RedisTestCluster cluster = new RedisTestCluster();
  private final Node primary = cluster.node(11);
  private final Node replica = cluster.node(12);

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  private void assertLives(String output) {
    Server own = cluster.server(primary, Files::isWritable);
    Probe probe = new ServerProbe(own).probe();
    assertThat(probe.running()).as(probe.description()).isEqualTo(Running.YES);
    assertThat(probe.role()).contains(Role.PRIMARY);
    assertThat(probe.description()).contains(output);

    Server other = cluster.server(replica, Files::isWritable);
    Standing seen =
        new ReplicationStatusReader(other)
            .of(new Member(primary.id(), primary.address(), cluster.port()));
    assertThat(seen.answer()).as(seen.description()).isEqualTo(Standing.Answer.DENIED);
  }

  @Test
  void primaryWithTooManyClientsOrAnotherPasswordLivesAsThePrimary() throws IOException {
    cluster.start(primary);
    List<Socket> clients = new ArrayList<>();
    try {
      cluster.ask(primary, "CONFIG", "SET", "maxclients", "4");
      for (int i = 0; i < 8; i++) {
        clients.add(new Socket(primary.address(), cluster.port()));
      }
      assertLives("max number of clients");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }

    cluster.await(primary, "OK", "CONFIG", "SET", "requirepass", "another");
    assertLives("WRONGPASS");
  }

  @Test
  void doctorDoesNotApproveOfSettingsThatItCouldNotRead() throws InterruptedException {
    cluster.start(primary);
    assertThat(cluster.verdict(primary, "settings")).isEqualTo(Finding.Verdict.OK);

    cluster.ask(primary, "CONFIG", "SET", "requirepass", "another");

    assertThat(cluster.verdict(primary, "settings")).isEqualTo(Finding.Verdict.NOT_CHECKED);
  }

  @Test
  void overTlsAFullServerLivesAndAReservedConnectionStillAsksIt() throws Exception {
    Certificates certificates = Certificates.make(cluster.folder());
    Node node =
        cluster.again(
            primary,
            settings ->
                settings
                    .tls(true)
                    .tlsCaFile(certificates.authority())
                    .tlsCertFile(certificates.certificate())
                    .tlsKeyFile(certificates.key()));
    cluster.start(node);
    Server own = cluster.server(node, Files::isWritable);
    ReplicationStatusReader reader = new ReplicationStatusReader(own);

    ReservedConnection reserved = ReservedConnection.keepFor(own.settings());
    try (reserved;
        ServerConnection client = own.open(node.address(), cluster.port())) {
      assertThat(reader.own().isPrimary()).isTrue();
      client.ask("CONFIG", "SET", "maxclients", "1");
      assertThat(reader.own().isPrimary()).isTrue();

      client.ask("CLIENT", "KILL", "TYPE", "normal");
      assertThat(reader.own().answer()).isEqualTo(Standing.Answer.DENIED);
      Probe probe = new ServerProbe(own).probe();
      assertThat(probe.role()).as(probe.description()).contains(Role.PRIMARY);

      cluster.freeze(node);
      assertThat(reader.own().answer()).isEqualTo(Standing.Answer.NO);
    }
  }

  @Test
  void statusSaysWhyAPrimaryRefusesWrites() {
    cluster.start(primary, replica);
    cluster.ask(primary, "SET", "large", "x".repeat(4 << 20));

    cluster.ask(primary, "CONFIG", "SET", "maxmemory", "3mb");
    assertThat(cluster.refusal(primary, "SET", "key", "value")).contains("OOM");
    assertThat(cluster.problems(primary)).anyMatch(text -> text.contains("Raise maxmemory"));

    cluster.ask(primary, "CONFIG", "SET", "maxmemory", "0");
    cluster.ask(primary, "CONFIG", "SET", "min-replicas-to-write", "2");
    assertThat(cluster.refusal(primary, "SET", "key", "value")).contains("NOREPLICAS");
    assertThat(cluster.problems(replica)).anyMatch(text -> text.contains("until 2 replicas"));
  }

  /** A replica ignores maxmemory until it is promoted (redis.conf, replica-ignore-maxmemory). */
  @Test
  void fullReplicaIsPublishedWithAllItsDataAndSaysThatItRefusesWrites() {
    cluster.start(primary, replica);
    cluster.ask(replica, "CONFIG", "SET", "maxmemory", "3mb");
    cluster.ask(primary, "SET", "large", "x".repeat(4 << 20));
    cluster.await(replica, "1", "DBSIZE");
    cluster.kill(primary);

    Report report = expect(cluster.promote(replica), 0);

    assertThat(report.notes()).anyMatch(note -> note.contains("REFUSES WRITES"));
    assertThat(report.notes()).anyMatch(note -> note.contains("raise maxmemory"));
    assertThat(cluster.primaryAddress()).contains(replica.address());
    assertThat(cluster.ask(replica, "DBSIZE")).isEqualTo("1");
  }

  @Test
  void aReplicaThatCannotSaveGetsNoHandover() throws IOException {
    cluster.start(primary, replica);
    Files.deleteIfExists(replica.data().resolve("dump.rdb"));
    Files.createDirectory(replica.data().resolve("dump.rdb"));
    cluster.ask(replica, "BGSAVE", "SCHEDULE");
    while (!cluster.info(replica).get("rdb_last_bgsave_status").equals("err")) {
      RedisTestCluster.pause();
    }

    Report report = cluster.offer(primary, replica);

    assertThat(report.message()).contains("cannot take over", "cannot save its data");
    assertThat(cluster.ask(primary, "SET", "key", "value")).isEqualTo("OK");
  }

  @Test
  void aPromotionKeepsALimitThatWasRaisedByHand() {
    Map<String, String> small = Map.of("maxmemory", "3mb", "maxmemory-policy", "allkeys-lru");
    Node evicting = cluster.again(replica, settings -> settings.settings(small));
    cluster.start(primary, evicting);
    cluster.ask(primary, "SET", "large", "x".repeat(16 << 20));
    cluster.await(evicting, "1", "DBSIZE");
    assertThat(cluster.problems(primary)).anyMatch(text -> text.contains("would evict keys"));

    cluster.ask(evicting, "CONFIG", "SET", "maxmemory", "64mb");
    cluster.kill(primary);
    expect(cluster.promote(evicting), 0);

    assertThat(cluster.ask(evicting, "DBSIZE")).isEqualTo("1");
  }
}
