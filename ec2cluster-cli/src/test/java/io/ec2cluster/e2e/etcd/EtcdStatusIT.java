package io.ec2cluster.e2e.etcd;

import static io.ec2cluster.documents.ShownOutput.assertPrinted;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code etcd status} prints on three real members. */
@Tag("ci")
@Timeout(300)
class EtcdStatusIT {
  @Test
  void aHealthyClusterLooksAsInTheManual(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (EtcdRunNodes nodes = new EtcdRunNodes(folder)) {
      nodes.awaitHealthy();

      // The manual's cluster has TLS, and these nodes have none.
      assertPrinted(
          "engines/etcd.md", "nodes present", nodes.status().replace("http://", "https://"));
    }
  }
}
