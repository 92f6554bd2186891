package io.ec2cluster.redis;

import static io.ec2cluster.redis.RedisTestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Report;
import io.ec2cluster.redis.RedisTestCluster.Node;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The certificate names no node's address: like Redis, ec2cluster checks only its authority. */
@Tag("ci")
@Timeout(120)
class RedisTlsIT {
  private static final int FAILED = 5;

  private final RedisTestCluster cluster = new RedisTestCluster();

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void connectionsUseTlsBothWays() throws Exception {
    Certificates certificates = Certificates.make(cluster.folder());
    Node primary = tlsNode(11, certificates);
    Node replica = tlsNode(12, certificates);
    Node plain = cluster.node(13, settings -> settings.startTimeout(Duration.ofSeconds(5)));

    expect(cluster.init(primary), 0);
    expect(cluster.init(replica), 0);

    Report report = cluster.init(plain);
    assertThat(report.exitCode()).isIn(4, FAILED);
    expect(cluster.handover(primary, replica), 0);
  }

  private Node tlsNode(int number, Certificates certificates) {
    return cluster.node(
        number,
        settings ->
            settings
                .tls(true)
                .tlsCaFile(certificates.authority())
                .tlsCertFile(certificates.certificate())
                .tlsKeyFile(certificates.key()));
  }
}
