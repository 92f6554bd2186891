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
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
 *
 * <p>A replica has its {@link Staging} in the same folder.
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
          log | pg_log) cp -alf "$file" new/; continue ;;
        esac
        [ -e "new/${file#old/}" ] || cp -a "$file" new/
      done
      sync -f new
      """;

  /** A replica's old data has a subfolder of its own in each tablespace. */
  private static final String DELETE_TABLESPACE =
      """
      rm -rf "$0"/PG_"$1"_* || exit
      place=$(readlink "$0")
      case $place in */ec2cluster-old-*) [ ! -d "$place" ] || rmdir "$place" ;; esac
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
        && Files.notExists(folder().resolve(Staging.NOTE))
        && !(server.data().isUpgrading()
            && new DataVersions(record).current().equals(Optional.of(versionOf(newData())))
            && record.isOwnedBy(server.instanceId()));
  }

  /** Whether another node has gone on with another version than the one that a run began with. */
  boolean isOvertaken(RoleRecord record) {
    int own = versionOf(server.data().isUpgrading() ? oldData() : server.data().path());
    return !record.isOwnedBy(server.instanceId())
        && new DataVersions(record).current().filter(version -> version != own).isPresent();
  }

  /** 0 if there is no data. */
  static int versionOf(Path data) {
    return Optional.ofNullable(Ints.tryParse(OwnedFiles.read(data.resolve("PG_VERSION")).strip()))
        .orElse(0);
  }

  /**
   * Upgrades the stopped server's data, and returns the identity of the result.
   *
   * @param jobs how many databases are worked on at once
   * @param packs whether replicas are to get the {@link Catalogs}
   */
  String upgrade(Server next, int jobs, boolean packs, StepContext step)
      throws InterruptedException {
    PgUpgrade program = new PgUpgrade(server, next, folder());
    PgUpgrade.Settings settings = program.settings(Map.of());
    OwnedFiles.rename(server.data().path(), oldData());
    program.link(oldData(), settings, jobs);
    if (packs) {
      new Catalogs(this).pack();
    }
    carrySettings();
    server.files().write(newData().resolve(DataDirectory.ORIGIN), "");
    LogVolume.keep(serverOfOldData(), newData(), step);
    return next.data().control(newData()).systemIdentifier();
  }

  void carrySettings() throws InterruptedException {
    run(script(CARRY), "carrying the settings over");
  }

  /** A shell script that runs in the folder as the server's user. Its first argument is $0. */
  Command script(String text, String... arguments) {
    return server
        .programs()
        .as(Stream.concat(Stream.of("/bin/sh", "-c", text), Stream.of(arguments)).toList())
        .in(folder())
        .within(server.settings().cloneTimeout());
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(Command command, String purpose) throws InterruptedException {
    return server.programs().require(command, purpose).output();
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
      run(
          script(DELETE_TABLESPACE, link.toString(), Integer.toString(version)),
          "deleting files in " + link);
    }
  }

  Server serverOfOldData() {
    Path data = oldData();
    PostgresLayout now = server.layout();
    return server.with(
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
