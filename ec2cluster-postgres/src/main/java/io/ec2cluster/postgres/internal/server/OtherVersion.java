package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.postgres.internal.format.DebianCluster;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * This node with the programs of another major version. Its data directory keeps its path, by which
 * a running agent and its watchdog know the server.
 */
public record OtherVersion(Server node) {
  /** Debian takes a cluster's version from the name of this folder (pg_lsclusters(1)). */
  private static final String MOVE =
      "mkdir -p \"${2%/*}\" && mv -T \"$1\" \"$2\" && sync -f \"$2\"";

  /** The second folder is that of {@code systemctl set-property}. */
  private static final String COPY_DROP_INS =
      """
      for units in "$0"/system "$0"/system.control; do
        [ ! -d "$units/$1.d" ] || { cp -aT "$units/$1.d" "$units/$2.d" && sync -f "$units"; } || exit
      done
      """;

  /** The node as it is, but with the programs that it has of a version. */
  public Server find(int version) throws InterruptedException {
    return version == node.layout().version() ? node : find(version, Optional.empty());
  }

  /** The same with the programs in a given folder, if there is one. */
  public Server find(int version, Optional<Path> given) throws InterruptedException {
    Path folder =
        given
            .map(this::trusted)
            .or(() -> NotedPrograms.of(node).find(version))
            .or(() -> ProgramSearch.packaged(node.machine(), version))
            .orElseThrow(() ->
                new UsageException(
                    "found no programs of PostgreSQL %1$d on %2$s: install them, on Debian 'apt-get install postgresql-%1$d'. If they are in an unusual place, name it by --bin-directory of 'ec2cluster postgres upgrade-major'"
                        .formatted(version, node.instanceId())));
    PostgresLayout now = node.layout();
    Server other =
        node.with(
            new PostgresLayout(
                version,
                folder,
                now.dataDirectory(),
                now.configDirectory(),
                now.debian(),
                now.user(),
                now.port(),
                now.logFile()));
    CommandResult said =
        other
            .programs()
            .run(
                other
                    .programs()
                    .as(List.of("/bin/sh", "-c", "\"$0\"/postgres -V", folder.toString())));
    if (!said.output().matches("(?s)postgres \\(PostgreSQL\\) " + version + "\\D.*")) {
      throw new UsageException(
          "expected the programs of PostgreSQL %d in %s on %s, for the user '%s'; found: %s"
              .formatted(version, folder, node.instanceId(), now.user(), said.lastWords(2)));
    }
    return other;
  }

  /**
   * The folder may come with a request from another node, and root asks its program for the
   * version.
   */
  private Path trusted(Path given) {
    Path folder = LayoutFinder.normal(given);
    Stream<Path> parts =
        Stream.of(folder, LayoutFinder.normal(folder.resolve("postgres")))
            .flatMap(path -> Stream.iterate(path, Objects::nonNull, Path::getParent));
    if (node.machine().privileged() && parts.anyMatch(part -> !UserRights.owners(part).isEmpty())) {
      throw new UsageException(
          "--bin-directory: found %s on %s, expected programs that belong to root, like all folders above them"
              .formatted(given, node.instanceId()));
    }
    return folder;
  }

  /**
   * Makes the stopped node use the programs of {@link #find}. Safe to repeat. Layouts that were
   * found before are outdated afterwards.
   */
  public void switchTo(Server other) throws InterruptedException {
    NotedPrograms.of(node).write(other.layout(), node.layout());
    // Other data has to be introduced to the repository.
    OwnedFiles.deleteTree(new ArchiveCommands(node).folder().resolve("prepared"));
    if (!node.layout().configIsInData()) {
      // It has the defaults of the former version, and the replicas of the former data.
      OwnedFiles.deleteTree(node.config().owned());
    }
    if (node.layout().debian().isPresent()) {
      moveDebianCluster(node.layout().debian().get(), other.layout().version());
    }
  }

  private void moveDebianCluster(DebianCluster cluster, int version) throws InterruptedException {
    Path place = debianPlace(cluster, version);
    if (!place.equals(cluster.configDirectory())) {
      // First, so that no boot finds the new unit without its guard. The user's limits follow too.
      String units = node.machine().at("/etc/systemd").toString();
      forSystemd("/bin/sh", "-c", COPY_DROP_INS, units, cluster.unit(), cluster.unit(version));
      List<String> move =
          List.of(
              "/bin/sh", "-c", MOVE, "sh", cluster.configDirectory().toString(), place.toString());
      node.programs().require(node.programs().as(move), "moving the settings to " + place);
    }
    // Any version is replaced, because an earlier run may have ended right after the move.
    String name = Pattern.quote(cluster.name());
    Path conf = place.resolve("postgresql.conf");
    node.files()
        .rewrite(
            conf,
            OwnedFiles.read(conf)
                .replaceAll(
                    "(?<=/etc/postgresql/)\\d+(?=/"
                        + name
                        + "[/'])|(?<=/run/postgresql/)\\d+(?=-"
                        + name
                        + "\\.)|(?<=cluster_name = ')\\d+(?=/"
                        + name
                        + "')",
                    Integer.toString(version)));
    forSystemd("systemctl", "daemon-reload");
  }

  private void forSystemd(String... words) throws InterruptedException {
    if (node.machine().systemdRuns() && node.machine().privileged()) {
      node.programs().require(Command.of(List.of(words)), "changing the server's unit");
    }
  }

  /** Where Debian looks for the settings of a cluster once it has this version. */
  public static Path debianPlace(DebianCluster cluster, int version) {
    return cluster
        .configDirectory()
        .resolve("../../" + version)
        .resolve(cluster.name())
        .normalize();
  }
}
