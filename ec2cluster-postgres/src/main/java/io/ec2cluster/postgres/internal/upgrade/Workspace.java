package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.primitives.Ints;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.backup.LogVolume;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The folder beside the primary's data in which it is upgraded. The data is moved there, so that
 * neither agent nor watchdog takes a server of {@code pg_upgrade} for the node's.
 *
 * <p>What the folder holds says how far a run has come:
 *
 * <ul>
 *   <li>{@code new}: the old data is in its place.
 *   <li>{@code old} and {@code new}: the role record decides which of them goes there.
 *   <li>{@code old}, or nothing: the new data is in place. Both share their files, so the old must
 *       never run again.
 * </ul>
 */
record Workspace(Server server) {
  /** Gives the new data the user's settings, and any other file that no server has made. */
  private static final String CARRY =
      """
      set -e
      rm -f new/postgresql.conf new/pg_hba.conf new/pg_ident.conf new/postgresql.auto.conf
      for file in old/*; do
        case ${file#old/} in
          pg_upgrade_* | postmaster.* | backup_* | tablespace_map* | recovery.* | current_logfiles | ec2cluster.conf) continue ;;
          log | pg_log) cp -al "$file" new/; continue ;;
        esac
        [ -e "new/${file#old/}" ] || cp -a "$file" new/
      done
      sync -f new
      """;

  Path folder() {
    return server.data().upgradeFolder();
  }

  Path oldData() {
    return folder().resolve("old");
  }

  Path newData() {
    return folder().resolve("new");
  }

  boolean exists() {
    return Files.exists(folder());
  }

  /** Whether a run has begun here whose new data the role record does not name. */
  boolean isUncommitted(RoleRecord record) throws InterruptedException {
    return Files.exists(newData())
        && !(server.data().isUpgrading()
            && new DataVersions(record).current().equals(Optional.of(versionOf(newData())))
            && record.isOwnedBy(server.instanceId()));
  }

  private static int versionOf(Path data) {
    return Optional.ofNullable(Ints.tryParse(OwnedFiles.read(data.resolve("PG_VERSION")).strip()))
        .orElse(0);
  }

  /** Upgrades the stopped server's data, and returns the identity of the result. */
  String upgrade(Server next, StepContext step) throws InterruptedException {
    PgUpgrade program = new PgUpgrade(server, next, folder());
    PgUpgrade.Settings settings = program.settings(Map.of());
    OwnedFiles.rename(server.data().path(), oldData());
    program.link(oldData(), settings);
    server
        .programs()
        .require(
            server
                .programs()
                .as(List.of("/bin/sh", "-c", CARRY))
                .in(folder())
                .within(server.startTimeout()),
            "carrying the settings over");
    server.files().write(newData().resolve(DataDirectory.ORIGIN), "");
    LogVolume.keep(at(server, oldData()), newData(), step);
    return next.data().control(newData()).systemIdentifier();
  }

  /** Puts the new data in place, unless it is there. */
  void install() throws InterruptedException {
    if (server.data().isUpgrading()) {
      OtherVersion versions = new OtherVersion(server);
      versions.switchTo(versions.find(versionOf(newData())));
      new ArchiveCommands(server).spool().clear();
      OwnedFiles.rename(newData(), server.data().path());
    }
  }

  /**
   * Puts the old data back. No server has run on the shared files yet (documentation,
   * "pg_upgrade").
   */
  void putBack() throws InterruptedException {
    PgUpgrade.kill(server, folder());
    if (server.data().isUpgrading()) {
      Path disabled = oldData().resolve("global/pg_control.old");
      if (Files.exists(disabled)) {
        OwnedFiles.rename(disabled, disabled.resolveSibling("pg_control"));
      }
      deleteTablespaces(versionOf(newData()));
      OwnedFiles.rename(oldData(), server.data().path());
    }
    OwnedFiles.deleteTree(folder());
  }

  /** Deletes the data that the new has replaced. */
  void deleteOld() throws InterruptedException {
    if (Files.exists(oldData())) {
      deleteTablespaces(versionOf(oldData()));
      OwnedFiles.deleteTree(oldData());
    }
  }

  /** Both versions have their folders in the same tablespaces, to which the old data has links. */
  private void deleteTablespaces(int version) throws InterruptedException {
    for (Path link : FileAccess.listIfPresent(oldData().resolve("pg_tblspc"), "*")) {
      List<String> delete =
          List.of("/bin/sh", "-c", "rm -rf \"$0\"/PG_" + version + "_*", link.toString());
      server
          .programs()
          .require(
              server.programs().as(delete).within(server.startTimeout()),
              "deleting files in " + link);
    }
  }

  private static Server at(Server node, Path data) {
    PostgresLayout now = node.layout();
    return node.with(
        new PostgresLayout(
            now.version(),
            now.binDirectory(),
            data,
            data,
            Optional.empty(),
            now.user(),
            now.port(),
            now.logFile()));
  }
}
