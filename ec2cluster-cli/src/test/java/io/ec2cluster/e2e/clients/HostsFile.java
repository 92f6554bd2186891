package io.ec2cluster.e2e.clients;

import com.google.common.base.Strings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The {@code /etc/hosts} of some processes, by which they resolve the cluster's names. */
public record HostsFile(Path file) {
  public static final String PRIMARY = "primary.maindb.example.com";
  public static final String REPLICA = "replica.maindb.example.com";

  /** An option of Java, in nanoseconds. Netty would read the file only once. */
  public static final String READ_AGAIN_BY_NETTY = "-Dio.netty.hostsFileRefreshInterval=1000000000";

  /** Sets the addresses of the two names. */
  public void point(String primary, String replica) throws IOException {
    String text =
        "127.0.0.1 localhost\n%s %s\n%s %s\n".formatted(primary, PRIMARY, replica, REPLICA);
    // In place because it is mounted, and without a moment in which it is empty.
    Files.writeString(
        file, Strings.padEnd(text, 200, '\n'), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** A command that runs another one with this file. */
  public List<String> around(List<String> command) {
    String script = "mount --bind \"$0\" /etc/hosts; exec \"$@\"";
    return Stream.concat(
            Stream.of("unshare", "--mount", "sh", "-ec", script, file.toString()), command.stream())
        .toList();
  }
}
