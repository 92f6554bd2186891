package io.ec2cluster.postgres.internal.format;

import com.google.common.primitives.Ints;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.file.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A cluster in Debian's layout. Clusters are found as {@code pg_lsclusters} does it, by the {@code
 * postgresql.conf} files below {@code /etc/postgresql} (pg_lsclusters(1)).
 *
 * @param version the major version
 * @param name the name, {@code main} for the one that the package makes
 * @param configDirectory where its settings are
 * @param dataDirectory where its data is
 * @param sources the files that decide where its data is; none for Debian's usual place
 */
public record DebianCluster(
    int version, String name, Path configDirectory, Path dataDirectory, Set<Path> sources) {
  private static final String CONF = "postgresql.conf";

  /** The clusters of a machine, by version and name. */
  public static List<DebianCluster> all(Machine machine) {
    List<DebianCluster> clusters = new ArrayList<>();
    for (Path version : FileAccess.listIfPresent(machine.at("/etc/postgresql"), "*")) {
      Optional.ofNullable(Ints.tryParse(version.getFileName().toString()))
          .ifPresent(number ->
              FileAccess.listIfPresent(version, "*")
                  .forEach(config -> at(machine, number, config).ifPresent(clusters::add)));
    }
    return List.copyOf(clusters);
  }

  /** The cluster's instance of the package's unit template. */
  public String unit() {
    return unit(version);
  }

  /** The same once the cluster has another version. */
  public String unit(int major) {
    return "postgresql@" + major + "-" + name + ".service";
  }

  /** The file that says whether the cluster starts at boot, with or without systemd. */
  public Path startConf() {
    return configDirectory.resolve("start.conf");
  }

  /**
   * Whether start.conf keeps the cluster from starting at boot. The file says auto, manual or
   * disabled.
   */
  public boolean isStartedByHand() {
    return OwnedFiles.read(startConf())
        .lines()
        .map(line -> line.replaceFirst("#.*", "").strip())
        .anyMatch(Set.of("manual", "disabled")::contains);
  }

  /**
   * The file to which pg_ctlcluster sends the server's log: the target of the link {@code log} if
   * the server's user may write it, else Debian's default.
   */
  public Path logFile(Machine machine, UserRights rights) {
    Path link = configDirectory.resolve("log");
    try {
      Optional<Path> linked =
          Files.isSymbolicLink(link)
              ? rights.findWritable(configDirectory.resolve(Files.readSymbolicLink(link)))
              : Optional.empty();
      return linked.orElseGet(
          () -> machine.at("/var/log/postgresql/postgresql-" + version + "-" + name + ".log"));
    } catch (IOException failure) {
      throw OwnedFiles.failed("reading the link", link, failure);
    }
  }

  @Override
  public String toString() {
    return version + "/" + name;
  }

  private static Optional<DebianCluster> at(Machine machine, int version, Path config) {
    Path conf = config.resolve(CONF);
    if (!Files.isRegularFile(conf)) {
      return Optional.empty();
    }
    String name = config.getFileName().toString();
    ConfTree tree = ConfTree.read(conf);
    Optional<ConfTree.Found> line =
        tree.settings().stream()
            .filter(found -> found.name().equals("data_directory"))
            .reduce((first, last) -> last);
    boolean included = line.isPresent() && !line.get().file().equals(conf);
    Path usual = machine.at("/var/lib/postgresql/" + version + "/" + name);
    Path data = line.map(found -> Path.of(found.value())).orElse(usual);
    Set<Path> sources = included ? tree.files() : Set.of(conf);
    return Optional.of(
        new DebianCluster(version, name, config, data, data.equals(usual) ? Set.of() : sources));
  }
}
