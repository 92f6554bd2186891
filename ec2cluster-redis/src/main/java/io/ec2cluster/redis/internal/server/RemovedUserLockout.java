package io.ec2cluster.redis.internal.server;

import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users that {@code redis.users} has had on this node, and has no longer. A note names ours,
 * because the server's files do not tell them from those that somebody wrote by hand.
 */
public final class RemovedUserLockout {
  private final Server server;
  private final Path note;

  public RemovedUserLockout(Server server) {
    this.server = server;
    this.note = server.stateFile("users");
  }

  /** Notes the users of the configuration as ours. Call this before they are created. */
  public void noteDeclared() {
    if (!hasNotedDeclared()) {
      write(Sets.union(noted(), server.settings().users().keySet()));
    }
  }

  public boolean hasNotedDeclared() {
    return noted().containsAll(server.settings().users().keySet());
  }

  /** Their names, with those of their alternates. */
  public Set<String> names() {
    ApplicationUsers users = new ApplicationUsers(server);
    return noted().stream()
        .flatMap(name -> Stream.of(name, Passwords.alternate(name)))
        .filter(name -> !users.isListed(name))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Deletes them from the files and from the running server, which ends their connections
   * (documentation, ACL DELUSER). The note comes last, so that a later run finishes the work.
   */
  public void delete(StepContext step) {
    Set<String> names = names();
    if (names.isEmpty()) {
      return;
    }
    new AclFile(server).remove(names);
    try (ServerConnection connection = server.open()) {
      for (String name : names) {
        if (connection.ask("ACL", "DELUSER", name).equals("1")) {
          step.note("removed the user '" + name + "', and ended its connections");
        }
      }
    } catch (ServerException refused) {
      throw new EnvironmentException(
          "removing the users %s failed: %s. Run this again"
              .formatted(String.join(", ", names), refused.text()),
          refused);
    }
    for (AclFile.Defined other : new AclFile(server).defined()) {
      if (names.contains(other.user().name())) {
        throw new UsageException(
            "%s defines the %s too, so it would return at the next start: delete its line, then run this again"
                .formatted(other.file(), other.user()));
      }
    }
    write(Sets.difference(noted(), names));
  }

  private Set<String> noted() {
    return new TreeSet<>(OwnedFiles.read(note).lines().toList());
  }

  private void write(Set<String> names) {
    server.writeState(note, names.stream().map(name -> name + "\n").collect(Collectors.joining()));
  }
}
