package io.ec2cluster.etcd.internal.server;

import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.spi.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The user of {@code etcd run}, as far as a command that runs as root has to leave files for it.
 *
 * @param other that user; empty if this process is not root, or the files are root's own
 */
public record ServiceUser(Optional<UserPrincipal> other) {
  /** The owner of a folder; if that is root or it is missing, the owner of the folder above it. */
  public static ServiceUser of(Machine machine, Path folder) {
    if (!machine.privileged()) {
      return new ServiceUser(Optional.empty());
    }
    Path above = folder.toAbsolutePath().resolveSibling("");
    while (!Files.exists(above) && above.getParent() != null) {
      above = above.getParent();
    }
    Optional<UserPrincipal> owner = findOwner(folder);
    return new ServiceUser(owner.isPresent() ? owner : findOwner(above));
  }

  private static Optional<UserPrincipal> findOwner(Path folder) {
    try {
      return Optional.of(Files.getOwner(OwnedFiles.resolve(folder), LinkOption.NOFOLLOW_LINKS))
          .filter(owner -> !owner.getName().equals("root"));
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("reading the owner of", folder, unreadable);
    }
  }

  /** Writes files and folders that belong to this user. */
  public OwnedFiles files(RandomGenerator random) {
    return new OwnedFiles(other, random);
  }

  /** Runs programs as this user, so that what they write is its own. */
  public Commands running(Commands commands) {
    return command -> commands.run(command.as(other.map(UserPrincipal::getName)));
  }

  /** Makes a folder and the missing ones above it for this user. */
  public void createFolders(Path folder, RandomGenerator random) {
    if (other.isPresent() && !Files.exists(folder)) {
      createFolders(folder.toAbsolutePath().resolveSibling(""), random);
      files(random).createDirectory(folder);
    }
  }
}
