package io.ec2cluster.postgres.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.os.tls.OneTimeKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogServerIT {
  private static final String CATALOGS = "the roles and their hashes";

  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), LoopbackPorts.free());
  private final OneTimeKey primary = key();
  private final OneTimeKey replica = key();
  private final CatalogServer server;
  private final Path fetched;

  CatalogServerIT(@TempDir Path folder) throws IOException, InterruptedException {
    fetched = folder.resolve("fetched");
    server =
        new CatalogServer(
            primary.trusting(replica.fingerprint()::equals),
            address,
            Files.writeString(folder.resolve("archive"), CATALOGS),
            Duration.ofMinutes(5));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aSilentClientHoldsUpNeitherTheReplicaNorTheDatabase() throws IOException {
    try (Socket silent = new Socket()) {
      silent.connect(address);

      fetch(replica.trusting(primary.fingerprint()::equals));
      server.close();

      assertThat(fetched).hasContent(CATALOGS);
      try (ServerSocket database = new ServerSocket()) {
        database.bind(address);
      }
    }
  }

  @Test
  void anotherKeyGetsNothing() throws InterruptedException {
    assertNotFetched(key().trusting(primary.fingerprint()::equals));
  }

  @Test
  void aReplicaTakesNothingFromAnotherKey() throws InterruptedException {
    assertNotFetched(replica.trusting(key().fingerprint()::equals));
  }

  private void assertNotFetched(SSLContext tls) {
    assertThatThrownBy(() -> fetch(tls)).isInstanceOf(EnvironmentException.class);
    assertThat(fetched).doesNotExist();
  }

  private void fetch(SSLContext tls) {
    CatalogServer.fetch(tls, address, fetched, Duration.ofSeconds(20));
  }

  private static OneTimeKey key() throws InterruptedException {
    return OneTimeKey.create(new ProcessCommands(System.getenv()), Time.system().now());
  }
}
