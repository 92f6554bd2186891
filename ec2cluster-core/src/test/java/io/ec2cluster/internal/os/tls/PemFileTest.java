package io.ec2cluster.internal.os.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys as people save them, of which a server has to read the same file. */
class PemFileTest {
  @Test
  void fileThatAServerWouldNotReadIsRefusedByName(@TempDir Path directory)
      throws IOException, NoSuchAlgorithmException {
    PrivateKey key = KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
    String pem =
        "-----BEGIN PRIVATE KEY-----\r\n%s\r\n-----END PRIVATE KEY-----\r\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key.getEncoded()));
    Path file = directory.resolve("node.key");
    PemFile read = new PemFile("etcd: tls: key", file);

    Files.writeString(file, "node's key\r\n" + pem);
    assertThat(read.key()).isEqualTo(key);

    Files.writeString(file, "\uFEFF" + pem);
    assertThatThrownBy(read::key)
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("etcd: tls: key", "byte order mark");
    Files.writeString(file, pem, StandardCharsets.UTF_16);
    assertThatThrownBy(read::key).isInstanceOf(UsageException.class).hasMessageContaining("UTF-8");
    Files.writeString(file, "  " + pem);
    assertThatThrownBy(read::key).hasMessageContaining("at the beginning of a line");
  }
}
