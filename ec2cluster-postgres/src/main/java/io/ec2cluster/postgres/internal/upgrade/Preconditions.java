package io.ec2cluster.postgres.internal.upgrade;

import static io.ec2cluster.internal.os.threads.CleanUp.evenIfInterrupted;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.data.Tablespaces;
import io.ec2cluster.postgres.internal.format.ConfTree;
import io.ec2cluster.postgres.internal.format.DebianCluster;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.IndexCollations;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Platform;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerSettingsDryRun;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checks that every node makes while its server runs.
 *
 * @param old the node as it is
 * @param next the node with the new programs
 */
record Preconditions(Server old, Server next) {
  private static final String TRIAL = "ec2cluster-upgrade-trial";

  /** For empty data, its WAL, and that of restoring the catalogs. */
  private static final long LEAST_ROOM = 256L << 20;

  /** The catalogs are dumped, restored and logged. The table of large objects is linked. */
  private static final int COPIES_OF_CATALOGS = 3;

  private static final String CATALOGS =
      "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r' AND oid < 16384 AND relname <> 'pg_largeobject';\n";

  private static final String EXTENSIONS = "SELECT extname FROM pg_extension;\n";

  /** As a server in single-user mode prints it. */
  private static final Pattern VALUE = Pattern.compile("1: \\w++ = \"([^\"]*+)\"");

  void require(StepContext step) throws InterruptedException {
    step.progress("checking " + old.instanceId());
    requireLayout();
    requireRoom();
    ServerSettingsDryRun.require(next);
    deleteTrials();
    PgUpgrade trial = new PgUpgrade(old, next, old.files().sibling(old.data().path(), TRIAL));
    try {
      trial.initdb();
      requireSameOrder(trial);
      requireExtensions(trial);
      requireBackups(trial);
      trial.check();
      if (old.data().preparedRole() == Role.PRIMARY) {
        step.progress("trying the schema with PostgreSQL " + next.layout().version());
        new SchemaTrial(trial).require();
      }
    } finally {
      evenIfInterrupted(this::deleteTrials);
    }
  }

  private void deleteTrials() throws InterruptedException {
    for (Path folder : old.data().leftovers(TRIAL)) {
      PgUpgrade.kill(old, folder);
      OwnedFiles.deleteTree(folder);
    }
  }

  private void requireLayout() {
    PostgresSettings settings = old.settings();
    if (!settings.manage()
        || !settings.start().isEmpty()
        || !settings.bootstrapCommand().isEmpty()
        || !settings.streaming()
        || old.layout().rpmUnit().isPresent()) {
      throw new RefusedException(
          "an rpm's unit, postgres.start, bootstrap-command, 'streaming: false' or 'manage: false' ties this node to its version: upgrade with 'ec2cluster migrate' instead");
    }
    new StagedDataDirectory(old).requireNoMountPoint();
    old.layout().debian().ifPresent(this::requireDebianPlace);

    for (Path tablespace : new Tablespaces(old).local()) {
      if (tablespace.normalize().startsWith(old.data().path())) {
        throw new RefusedException(
            "the tablespace %s is inside the data directory, which is replaced: move its tables elsewhere, and drop it"
                .formatted(tablespace));
      }
    }
  }

  private void requireDebianPlace(DebianCluster cluster) {
    int version = next.layout().version();
    Path place = OtherVersion.debianPlace(cluster, version);
    if (Files.exists(place)) {
      throw new RefusedException(
          "%s is in the way. If the package has just made that cluster, remove it: pg_dropcluster --stop %d %s"
              .formatted(place, version, cluster.name()));
    }
    Path packaged = old.machine().at("/usr/lib/postgresql/" + version + "/bin");
    if (!Files.isExecutable(packaged.resolve("pg_ctl"))) {
      throw new RefusedException(
          "Debian starts this cluster with the programs in %s: install postgresql-%d"
              .formatted(packaged, version));
    }
    // Only postgresql.conf is corrected when the folder moves.
    String folder = cluster.configDirectory().toString();
    Stream<String> others =
        Stream.concat(
                ConfTree.read(old.layout().postgresqlConf(), old.files().rights()).files().stream()
                    .filter(file -> !file.equals(old.layout().postgresqlConf())),
                Stream.of(old.data().path().resolve("postgresql.auto.conf")))
            .map(OwnedFiles::read);
    if (old.settings().configDirectory().isPresent()
        || others.anyMatch(text -> text.contains(folder))) {
      throw new RefusedException(
          "%s becomes %s, and is named by the configuration, by ALTER SYSTEM or in an included file: use a path outside of it there"
              .formatted(folder, place));
    }
  }

  private List<String> inEveryDatabase(String query) throws InterruptedException {
    return old.sql(EveryDatabase.TIMEOUT).rows(EveryDatabase.script(old, query)).stream()
        .map(List::getFirst)
        .toList();
  }

  private void requireRoom() throws InterruptedException {
    long needed =
        LEAST_ROOM
            + COPIES_OF_CATALOGS
                * inEveryDatabase(CATALOGS).stream().mapToLong(Long::parseLong).sum();
    long free = old.data().path().toFile().getUsableSpace();
    if (free < needed) {
      throw new RefusedException(
          "there is no room for the new catalogs beside %s: found %s free, expected %s. Make room or enlarge the disk"
              .formatted(old.data().path(), Sizes.text(free), Sizes.text(needed)));
    }
  }

  /** The indexes are taken over as they are. */
  private void requireSameOrder(PgUpgrade trial) throws InterruptedException {
    Platform now = platform(Platform.question(old.layout().version()));
    Optional<String> difference = now.on(next).differenceFrom(now);
    if (difference.isEmpty()) {
      Platform libraries = Platform.parse(askEmpty(trial, IndexCollations.LIBRARIES).getFirst());
      difference =
          new IndexCollations(old).difference(libraries, platform(IndexCollations.LIBRARIES));
    }
    if (difference.isPresent()) {
      throw new RefusedException(
          "with the new programs %s, so queries could miss rows: use programs that were built for this system, or 'ec2cluster migrate'"
              .formatted(difference.get()));
    }
  }

  private Platform platform(String question) throws InterruptedException {
    return Platform.parse(old.sql().row(question + ";").map(List::getFirst).orElse(""));
  }

  /** The only column of a query on the empty data of the new version. */
  private List<String> askEmpty(PgUpgrade trial, String query) throws InterruptedException {
    Command single =
        next.programs()
            .command(
                "postgres",
                List.of(
                    "--single",
                    "-F",
                    "-D",
                    trial.newData().toString(),
                    "--exit_on_error=on",
                    "template1"))
            .withInput(query.replace('\n', ' ') + "\n");
    String output = next.programs().require(single, "asking the new programs").output();
    return VALUE.matcher(output).results().map(found -> found.group(1)).toList();
  }

  /** pg_upgrade asks only for libraries, and an extension may have none. */
  private void requireExtensions(PgUpgrade trial) throws InterruptedException {
    Set<String> missing = new TreeSet<>(inEveryDatabase(EXTENSIONS));
    askEmpty(trial, "SELECT name FROM pg_available_extensions").forEach(missing::remove);
    if (!missing.isEmpty()) {
      throw new RefusedException(
          "PostgreSQL %d in %s lacks the extensions %s: install them for that version, or drop them"
              .formatted(next.layout().version(), next.layout().binDirectory(), missing));
    }
  }

  /** A release of pgBackRest knows only the versions before it. */
  private void requireBackups(PgUpgrade trial) throws InterruptedException {
    PgBackRest program = new PgBackRest(old);
    if (!program.isOn()) {
      return;
    }
    List<String> create =
        List.of(
            program.program().toString(),
            "--no-config",
            "--stanza=trial",
            "--no-online",
            "--log-level-file=off",
            "--pg1-path=" + trial.newData(),
            "--repo1-path=" + trial.folder(),
            "--lock-path=" + trial.folder(),
            "stanza-create");
    CommandResult result = old.programs().run(old.programs().as(create).withoutInherited("PG"));
    if (!result.succeeded()) {
      throw new RefusedException(
          "%s cannot back up PostgreSQL %d: install a later release of pgBackRest. It says: %s"
              .formatted(program.program(), next.layout().version(), result.lastWords(3)));
    }
  }
}
