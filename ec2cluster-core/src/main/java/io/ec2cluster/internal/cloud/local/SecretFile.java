package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.spi.SharedSecret;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A secret as a file that only its owner can read. */
record SecretFile(Path file) implements SharedSecret {
  private static final int LARGEST = 1 << 16;

  @Override
  public Optional<Secret> find() {
    try {
      return Optional.of(Secret.of(TextFile.read(file, LARGEST)));
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    } catch (CharacterCodingException foreign) {
      throw new UsageException("cannot read " + file + ": " + TextFile.reason(foreign), foreign);
    } catch (IOException unreadable) {
      throw new EnvironmentException(
          "cannot read " + file + ": " + TextFile.reason(unreadable), unreadable);
    }
  }

  /** A link gives the complete file its name, and fails if that is taken (link(2)). */
  @Override
  public void propose(Secret value) {
    try {
      Path draft =
          Files.createTempFile(Files.createDirectories(file.resolveSibling("")), ".new", "");
      try {
        Files.writeString(
            draft, value.reveal(), StandardOpenOption.SYNC, LinkOption.NOFOLLOW_LINKS);
        Files.createLink(file, draft);
      } catch (FileAlreadyExistsException anotherHasWon) {
        return;
      } finally {
        Files.delete(draft);
      }
    } catch (IOException unwritable) {
      throw new EnvironmentException(
          "cannot write " + file + ": " + TextFile.reason(unwritable), unwritable);
    }
  }
}
