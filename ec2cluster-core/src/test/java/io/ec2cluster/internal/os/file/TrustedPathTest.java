package io.ec2cluster.internal.os.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedPathTest {
  private final Path folder;

  TrustedPathTest(@TempDir Path folder) throws IOException {
    this.folder = folder.toRealPath();
  }

  @Test
  void aPathWithoutLinksIsItself() throws Exception {
    assertThat(TrustedPath.resolve(folder.resolve("absent/./x/../file")))
        .isEqualTo(folder.resolve("absent/file"));
  }

  @Test
  void ownLinksAreFollowedInFoldersAndAtTheEnd() throws Exception {
    Path real = Files.createDirectories(folder.resolve("disk/data"));
    Files.createSymbolicLink(folder.resolve("data"), Path.of("disk/data"));
    Files.writeString(real.resolve("managed"), "");
    Files.createSymbolicLink(real.resolve("conf"), real.resolve("managed"));

    assertThat(TrustedPath.resolve(folder.resolve("data/conf"))).isEqualTo(real.resolve("managed"));
    assertThat(TrustedPath.resolve(folder.resolve("data/new"))).isEqualTo(real.resolve("new"));
  }

  @Test
  void linksInACircleEnd() throws Exception {
    Files.createSymbolicLink(folder.resolve("a"), Path.of("b"));
    Files.createSymbolicLink(folder.resolve("b"), Path.of("a"));

    assertThatThrownBy(() -> TrustedPath.resolve(folder.resolve("a")))
        .isInstanceOf(FileSystemLoopException.class);
  }

  @Test
  void anotherUsersLinkLeadsToThatUsersFilesAlone() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/etc")), "needs root");
    Path secret = Files.writeString(folder.resolve("secret"), "root's");
    Path disk = giveAway(Files.createDirectory(folder.resolve("disk")));
    Path stolen = giveAway(Files.createSymbolicLink(folder.resolve("stolen"), secret));
    Path data = giveAway(Files.createSymbolicLink(folder.resolve("data"), disk));
    Path nowhere = giveAway(Files.createSymbolicLink(folder.resolve("nowhere"), Path.of("gone")));

    assertThat(TrustedPath.resolve(data.resolve("file"))).isEqualTo(disk.resolve("file"));
    assertThatThrownBy(() -> TrustedPath.resolve(stolen))
        .hasMessageContaining(stolen.toString())
        .hasMessageContaining("placed by user nobody")
        .hasMessageContaining(secret.toString());
    assertThatThrownBy(() -> TrustedPath.resolve(nowhere)).hasMessageContaining("nobody");
  }

  @Test
  void aMissingFileBehindAnotherUsersLinkIsRefusedAndNotAbsent() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/etc")), "needs root");
    Path roots = Files.createDirectory(folder.resolve("roots"));
    Path link = giveAway(Files.createSymbolicLink(folder.resolve("link"), roots));

    assertThat(new AtomicFile(roots.resolve("missing")).find()).isEmpty();
    assertThatThrownBy(new AtomicFile(link.resolve("missing"))::find)
        .hasMessageContaining("placed by user nobody");
  }

  private static Path giveAway(Path path) throws IOException {
    Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setOwner(
            path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    return path;
  }
}
