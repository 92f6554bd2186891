package io.ec2cluster.etcd.internal.group;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The nodes that have announced themselves in a directory of the local back end. Each has a file,
 * which stays when the node is gone. Safe for use by several processes.
 */
public final class GroupDirectory {
  private static final String SUFFIX = ".member";

  private final Path directory;
  private final OwnedFiles files;

  public GroupDirectory(Path directory, OwnedFiles files) {
    this.directory = directory;
    this.files = files;
  }

  /** Writes a node's entry. */
  public void announce(GroupMember member) {
    FileAccess.run("making the directory", directory, () -> Files.createDirectories(directory));
    String name = URLEncoder.encode(member.name(), StandardCharsets.UTF_8);
    files.write(
        directory.resolve(name + SUFFIX),
        "%s %s %s\n".formatted(member.name(), member.peerUrl(), member.clientUrl()));
  }

  /** All nodes that have ever announced themselves. */
  public List<GroupMember> members() {
    return Files.exists(directory)
        ? FileAccess.list(directory, "*" + SUFFIX).stream().map(entry -> parsed(entry)).toList()
        : List.of();
  }

  private static GroupMember parsed(Path entry) {
    String[] tokens = OwnedFiles.read(entry).strip().split(" ", -1);
    if (tokens.length != 3) {
      throw new EnvironmentException(
          entry
              + " is damaged: expected a name and two URLs; if nothing of that node runs, remove the file");
    }
    return new GroupMember(tokens[0], tokens[1], tokens[2]);
  }
}
