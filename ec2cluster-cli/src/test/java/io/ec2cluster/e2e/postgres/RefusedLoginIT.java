package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica that streams, but does not let its own agent in. */
@Tag("ci")
@Timeout(600)
class RefusedLoginIT {
  @Test
  void failoverDoesNotNameItAsTheSuccessor() throws IOException {

    try (PostgresNodes nodes =
        new PostgresNodes(
            BackEnd.local()
                .with(
                    "",
                    "failover: automatic\nagent: {listen: \"127.0.0.NUMBER:%d\"}"
                        .formatted(LoopbackPorts.free())))) {
      Node primary = nodes.node(11);
      Node replica = nodes.node(12);
      nodes.init(primary).expect(0);
      nodes.init(replica).expect(0);
      Path hba = Path.of(nodes.sql(replica, "SHOW hba_file"));
      Files.writeString(hba, "local all all reject\n" + Files.readString(hba));
      nodes.sql(replica, "SELECT pg_reload_conf()");

      nodes.start(primary, "agent");
      nodes.start(replica, "agent");

      long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      String report;
      do {
        report = nodes.run(primary, "failover").output();
      } while (!report.contains("ec2cluster in:") && System.nanoTime() - end < 0);
      assertThat(report).contains("nobody would take over", "does not let ec2cluster in");
    }
  }
}
