package io.ec2cluster.internal.os.host;

import io.ec2cluster.UsageException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.file.TrustedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The user of the operating system that a server runs as. Thread-safe.
 *
 * @param setting the setting that names it, for messages, such as {@code postgres.user}
 * @param configured the value of the setting
 */
public record ServerUser(String setting, Optional<String> configured) {
  /**
   * The user that the server runs as. If this process is not root, that is its own user. For root
   * it is the configured user, else the owner of the data, else a default.
   *
   * @param data the server's data, which need not exist
   * @param otherwise the default
   * @throws UsageException if this process cannot run programs as the configured user, or there is
   *     no such user
   */
  public String on(Machine machine, Path data, String otherwise) {
    if (!machine.privileged()) {
      configured
          .filter(user -> !user.equals(machine.user()))
          .ifPresent(user -> refuse(user, machine));
      return machine.user();
    }
    String user = configured.or(() -> owner(data)).orElse(otherwise);
    if (machine.findUser(user).isEmpty()) {
      throw new UsageException(
          "there is no user '%s' on this machine: set %s to an unprivileged one"
              .formatted(user, setting));
    }
    return user;
  }

  /**
   * Refuses a data directory to which another user than root has led this process, by a link or by
   * the server's files, unless it is the server's own. Root replaces and deletes what is there, and
   * runs the server as its owner.
   *
   * @param user the result of {@link #on}
   * @param named the path as it was found
   * @param data the same after its links were resolved
   * @param sources the server's files that decide about the path; none if it is configured
   * @throws UsageException if it is refused
   */
  public void requireOwn(
      Machine machine, String user, Path named, Path data, Collection<Path> sources) {
    if (!machine.privileged()) {
      return;
    }
    UserRights rights = UserRights.of(machine, user);
    List<UserPrincipal> authors = new ArrayList<>(linkOwners(named, data));
    sources.forEach(file -> authors.addAll(UserRights.owners(file)));
    String origin = sources.stream().findFirst().orElse(named).toString();
    for (UserPrincipal author : authors) {
      if (configured.isEmpty() && !author.getName().equals(user)) {
        throw new UsageException(
            "user '%s' can choose the data directory through %s, and with %s the server would run as '%s': correct the path, or set %s"
                .formatted(author.getName(), origin, data, user, setting));
      }
    }
    if ((!authors.isEmpty() || sources.stream().anyMatch(rights::controls))
        && !rights.mayKeepDataIn(data)) {
      throw new UsageException(
          "%s leads to the data directory %s, which is no folder of user '%s': correct the path, or make that folder and give it to the user"
              .formatted(origin, data, user));
    }
  }

  private static List<UserPrincipal> linkOwners(Path named, Path data) {
    List<UserPrincipal> owners = new ArrayList<>();
    TrustedPath.LinkCheck noting = (link, placedBy, target) -> owners.add(placedBy);
    try {
      if (!TrustedPath.resolve(named, noting).equals(TrustedPath.resolve(data, noting))) {
        throw new IOException("it no longer leads to " + data);
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("resolving", named, failure);
    }
    owners.removeIf(UserRights::isRoot);
    return owners;
  }

  private void refuse(String user, Machine machine) {
    throw new UsageException(
        "%s is '%s', but this process runs as '%s': run ec2cluster as root or as '%s'"
            .formatted(setting, user, machine.user(), user));
  }

  /** The owner of the data. Data owned by root counts as having no owner yet. */
  private static Optional<String> owner(Path data) {
    return Files.isDirectory(data)
        ? Optional.of(FileAccess.owner(data).getName()).filter(name -> !name.equals("root"))
        : Optional.empty();
  }
}
