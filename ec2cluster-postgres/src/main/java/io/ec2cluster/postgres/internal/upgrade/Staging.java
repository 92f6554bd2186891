package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.backup.LogVolume;
import io.ec2cluster.postgres.internal.data.RecoveryFiles;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.OtherVersion;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A replica's data of another version, which is made in the {@link Workspace} while the present
 * data stays as it is. It comes from the primary's {@link Catalogs}, or is a {@link FreshCopy}. It
 * is called {@code partial} until it is complete, and then {@code new}.
 *
 * <p>Both data share the folders of their tablespaces, and may have the same version. So the staged
 * data uses a subfolder {@code ec2cluster-new} until the old has moved to a subfolder of its own.
 */
record Staging(Server server) {
  /** The note that tells a replica's staged data from a primary's unfinished upgrade. */
  static final String NOTE = "staged";

  static final String SUBFOLDER = "ec2cluster-new";

  private static final String IDENTITY = "identity";
  private static final String CHECKPOINT = "checkpoint";
  private static final String OLD_SUBFOLDER = "old-subfolder";

  private static final String SWAP_TABLESPACES =
      """
      set -e
      for link in old/pg_tblspc/*; do
        place=$(readlink "$link") || continue
        case $place in */ec2cluster-old-*) continue ;; esac
        mkdir -p -m 700 "$place/$0"
        for own in "$place"/PG_"$(cat old/PG_VERSION)"_*; do [ ! -e "$own" ] || mv "$own" "$place/$0"/; done
        sync -f "$place"
        ln -sfn "$place/$0" "$link"
        sync -f old
      done
      for link in new/pg_tblspc/*; do
        place=$(readlink "$link") || continue
        case $place in */ec2cluster-new) ;; *) continue ;; esac
        for own in "$place"/PG_*; do [ ! -e "$own" ] || mv "$own" "${place%/*}"/; done
        [ ! -d "$place" ] || rmdir "$place"
        sync -f "${place%/*}"
        ln -sfn "${place%/*}" "$link"
      done
      sync -f new
      """;

  private static final String DELETE_TABLESPACES =
      """
      for link in partial/pg_tblspc/* new/pg_tblspc/*; do
        place=$(readlink "$link") || continue
        case $place in
          */ec2cluster-new) rm -rf "$place" ;;
          *) rm -rf "$place"/PG_"$(cat "${link%%/*}"/PG_VERSION)"_* ;;
        esac || exit
      done
      """;

  /** File by file, because the rest of the file system may have much to write. */
  private static final String SYNC =
      "find . \\( -type f -o -type d \\) -print0 | xargs -0 -P 8 -n 100 sync";

  private static final String SYNC_LINKS =
      "for link in new/pg_tblspc/*/ new; do [ ! -d \"$link\" ] || sync -f \"$link\" || exit; done\n";

  private Workspace work() {
    return new Workspace(server);
  }

  Path partial() {
    return work().folder().resolve("partial");
  }

  /** The script of the {@link Links}, until it has run to its end. */
  private Path links() {
    return work().folder().resolve("link.sh");
  }

  private Path noteFile() {
    return work().folder().resolve(NOTE);
  }

  private Map<String, String> note() {
    return QueryString.parse(OwnedFiles.read(noteFile()));
  }

  /** Whether the data that the role record names is staged here. */
  boolean isOf(RoleRecord record) {
    return Files.exists(work().newData())
        && record.dataIdentity().equals(Optional.of(note().getOrDefault(IDENTITY, "")));
  }

  /** Whether the staged data is a fresh copy. */
  boolean isCopy() {
    return note().getOrDefault(CHECKPOINT, "").isEmpty();
  }

  /** Makes an empty workspace. */
  void begin() throws InterruptedException {
    clear();
    server.files().createDirectory(work().folder());
  }

  /** Deletes the workspace. Data that has left its place, and has no successor there, goes back. */
  void clear() throws InterruptedException {
    Workspace work = work();
    if (!work.exists()) {
      return;
    }
    if (!Files.exists(noteFile()) && server.data().isUpgrading()) {
      work.putBack();
      return;
    }
    work.run(work.script(DELETE_TABLESPACES), "deleting the tablespaces in " + work.folder());
    if (server.data().isUpgrading()) {
      OtherVersion versions = new OtherVersion(server);
      versions.switchTo(versions.find(Workspace.versionOf(work.oldData())));
      OwnedFiles.rename(work.oldData(), server.data().path());
    }
    OwnedFiles.deleteTree(noteFile());
    work.deleteOld();
    OwnedFiles.deleteTree(work.folder());
  }

  /** Stages the fetched catalogs, if the data here stands at the old primary's last checkpoint. */
  void takeCatalogs(Server next, Lsn checkpoint) throws InterruptedException {
    requireAt(checkpoint);
    String script = new Catalogs(work()).unpack().script(server.data().path());
    server.files().write(links(), script + SYNC_LINKS);
    complete(next, checkpoint.toString());
  }

  /** Stages the copy that has been made in {@link #partial}. */
  void takeCopy(Server next) throws InterruptedException {
    complete(next, "");
  }

  private void complete(Server next, String checkpoint) throws InterruptedException {
    new RecoveryFiles(next).markStandby(partial());
    server.files().write(partial().resolve(DataDirectory.ORIGIN), "");
    work().run(work().script(SYNC), "bringing " + partial() + " to the disk");
    String subfolder = server.files().sibling(Path.of("/x"), "old").toFile().getName();
    server
        .files()
        .write(
            noteFile(),
            QueryString.text(
                Map.of(
                    IDENTITY, next.data().control(partial()).systemIdentifier(),
                    CHECKPOINT, checkpoint,
                    OLD_SUBFOLDER, subfolder.replace("x.", "ec2cluster-"))));
    OwnedFiles.rename(partial(), work().newData());
  }

  /** With any other checkpoint, the files here are not those that the catalogs describe. */
  private void requireAt(Lsn checkpoint) throws InterruptedException {
    Lsn own = server.data().control().checkpoint();
    if (!own.equals(checkpoint)) {
      throw new RefusedException(
          "the data in %s stands at the checkpoint %s, expected the old primary's last one at %s: run this again"
              .formatted(server.data().path(), own, checkpoint));
    }
  }

  /**
   * Puts the staged data in the place of the stopped server's. Safe to repeat. The old data stays
   * in the workspace, or beside the data if the cluster has not carried its changes on.
   */
  void install(StepContext step) throws InterruptedException {
    Workspace work = work();
    if (!server.data().isUpgrading() && !server.data().isEmpty()) {
      requireUnchanged();
      OwnedFiles.rename(server.data().path(), work.oldData());
    }
    if (Files.exists(links())) {
      work.run(work.script(". ./link.sh"), "linking the tables' files");
      work.carrySettings();
      OwnedFiles.deleteTree(links());
    }
    if (!Files.isSymbolicLink(work.newData().resolve("pg_wal"))) {
      LogVolume.keep(work.serverOfOldData(), work.newData(), step);
    }
    work.run(
        work.script(SWAP_TABLESPACES, note().getOrDefault(OLD_SUBFOLDER, DataDirectory.OLD + "-")),
        "exchanging the tablespaces");
    int version = Workspace.versionOf(work.newData());
    OtherVersion versions = new OtherVersion(server);
    versions.switchTo(versions.find(version));
    new ArchiveCommands(server).spool().clear();
    if (Workspace.versionOf(work.oldData()) >= version) {
      new StagedDataDirectory(server).keepAside(work.oldData(), step);
    }
    OwnedFiles.rename(work.newData(), server.data().path());
  }

  /** Catalogs that do not fit any more are dropped, so that the next attempt makes a copy. */
  private void requireUnchanged() throws InterruptedException {
    try {
      if (!isCopy()) {
        requireAt(Lsn.parse(note().getOrDefault(CHECKPOINT, "")));
      }
    } catch (RefusedException moved) {
      clear();
      throw moved;
    }
  }
}
