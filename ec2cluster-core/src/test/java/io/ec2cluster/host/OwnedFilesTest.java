package io.ec2cluster.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.primitives.Bytes;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.host.LogTail;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folder is the server's user's, and root works in it. */
class OwnedFilesTest {
  private final OwnedFiles files = new OwnedFiles(Optional.empty(), new Random(1));
  private final Path folder;

  OwnedFilesTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @BeforeEach
  void giveTheFolderToAnotherUser() throws IOException {
    if (isRoot()) {
      giveAway(folder);
    }
  }

  @Test
  void aManagedFileStaysALinkAndKeepsOwnerGroupAndMode() throws Exception {
    assumeTrue(isRoot(), "needs root");
    Path managed = Files.writeString(folder.resolve("managed"), "port = 1\n");
    Files.setPosixFilePermissions(managed, PosixFilePermissions.fromString("rw-r-----"));
    Files.getFileAttributeView(managed, PosixFileAttributeView.class)
        .setGroup(users().lookupPrincipalByGroupName("daemon"));
    giveAway(managed);
    Path conf = Files.createSymbolicLink(folder.resolve("postgresql.conf"), managed);

    files.rewrite(conf, "port = 2\n");

    assertThat(conf).isSymbolicLink();
    PosixFileAttributes now = Files.readAttributes(managed, PosixFileAttributes.class);
    assertThat(PosixFilePermissions.toString(now.permissions())).isEqualTo("rw-r-----");
    assertThat(now.owner().getName() + ":" + now.group().getName()).isEqualTo("nobody:daemon");
    assertThat(OwnedFiles.read(conf)).isEqualTo("port = 2\n");
  }

  @Test
  void aLinkOfTheServersUserToAFileOfRootIsNeitherReadNorWritten() throws Exception {
    assumeTrue(isRoot(), "needs root");
    Path secret = Files.writeString(Files.createTempFile("secret", ""), "root's");
    Path link = Files.createSymbolicLink(folder.resolve("pg_hba.conf"), secret);
    giveAway(link);
    try {
      assertThatThrownBy(() -> OwnedFiles.read(link))
          .isInstanceOf(EnvironmentException.class)
          .hasMessageContaining("placed by user nobody");
      assertThatThrownBy(() -> files.write(link, "x")).hasMessageContaining("nobody");
      assertThatThrownBy(() -> files.rewrite(link, "x")).hasMessageContaining("nobody");
      assertThat(secret).hasContent("root's");
      assertThat(LogTail.text(link, 0)).isEmpty();
      assertThat(LogTail.text(secret, 0)).isEqualTo("root's");
    } finally {
      Files.delete(secret);
    }
  }

  @Test
  void aDeviceBehindALinkStaysADevice() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("auto.conf"), Path.of("/dev/null"));

    assertThat(OwnedFiles.read(link)).isEmpty();
    assertThatThrownBy(() -> files.write(link, "x")).hasMessageContaining("no regular file");
    assertThatThrownBy(() -> files.rewrite(link, "x")).hasMessageContaining("no regular file");
  }

  @Test
  void linesInAnOldEncodingKeepTheirBytes() throws Exception {
    Path conf = folder.resolve("redis.conf");
    Files.writeString(conf, "# für\r\nport 1\r\n# för\r\n", StandardCharsets.ISO_8859_1);

    files.rewrite(conf, OwnedFiles.read(conf).replace("port 1", "port 2") + "dir /é\n");

    assertThat(conf)
        .hasBinaryContent(
            Bytes.concat(
                "# für\nport 2\n# för\n".getBytes(StandardCharsets.ISO_8859_1),
                "dir /é\n".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void aFileInUtf16IsNotEdited() throws Exception {
    byte[] saved = "port 1\r\n".getBytes(StandardCharsets.UTF_16);
    Path conf = Files.write(folder.resolve("redis.conf"), saved);

    assertThatThrownBy(() -> files.rewrite(conf, OwnedFiles.read(conf) + "include x\n"))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("redis.conf", "save it as UTF-8");
    assertThat(conf).hasBinaryContent(saved);
  }

  @Test
  void aFileThatIsNotThereIsWrittenForItsOwnerAlone() throws Exception {
    Path conf = folder.resolve("new.conf");

    files.rewrite(conf, "x");

    assertThat(files.holds(conf, "x")).isTrue();
  }

  private static boolean isRoot() throws IOException {
    return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
  }

  private static void giveAway(Path path) throws IOException {
    Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setOwner(users().lookupPrincipalByName("nobody"));
  }

  private static UserPrincipalLookupService users() {
    return Path.of("/").getFileSystem().getUserPrincipalLookupService();
  }
}
