package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.base.Splitter;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An archive of the new data without the files that {@code pg_upgrade} has linked, and with the
 * {@link Links} in their place. A replica that stands at the old primary's last checkpoint makes a
 * copy of the new data from it, as the manual's {@code rsync --hard-links} does (documentation,
 * "pg_upgrade").
 */
record Catalogs(Workspace work) {
  private static final String LINKS = "ec2cluster.links";

  /**
   * Prints the inode and the path of all that belongs to the data in $0, of the version $1. A
   * tablespace has the inode of its folder, which all versions share. Slots stay on the primary.
   */
  private static final String LIST =
      """
      set -e
      cd "$0"
      find . \\( -path './pg_tblspc/*' -o -path './pg_replslot/*' -o -name pg_upgrade_output.d -o -name lost+found \\) -prune -o -printf '%D:%i %P\\n'
      for link in pg_tblspc/*; do
        [ -d "$link" ] || continue
        find -H "$link" -maxdepth 0 -printf '%D:%i %p\\n'
        for own in "$link"/PG_"$1"_*; do [ ! -d "$own" ] || find "$own" -printf '%D:%i %p\\n'; done
      done
      """;

  /** Most of the archive is empty pages, and compressing them is faster than encrypting them. */
  private static final String PACK =
      "tar -c -I 'gzip -1' -f catalogs.tgz --no-recursion --no-unquote \"$0\" -C new . -T -";

  /** A tablespace's files wait in {@code spaces}, because its folder is not touched yet. */
  private static final String UNPACK =
      """
      set -e
      umask 077
      mkdir partial spaces
      tar -x -z -p -f catalogs.tgz -C partial
      rm catalogs.tgz
      mv "partial/$0" .
      for space in partial/pg_tblspc/*; do [ ! -e "$space" ] || mv "$space" spaces/; done
      """;

  Path archive() {
    return work.folder().resolve("catalogs.tgz");
  }

  /** On the primary, after {@code pg_upgrade} and before the new data gets the node's own files. */
  void pack() throws InterruptedException {
    Map<String, String> before = new HashMap<>();
    list(work.oldData()).forEach(entry -> before.put(entry.inode(), entry.path()));
    Map<String, String> linked = new HashMap<>();
    StringBuilder packed = new StringBuilder();
    for (Entry entry : list(work.newData())) {
      String source = before.get(entry.inode());
      if (source != null) {
        linked.put(source, entry.path());
      } else if (!entry.path().isEmpty()) {
        packed.append(entry.path()).append('\n');
      }
    }
    work.server().files().write(work.folder().resolve(LINKS), Links.among(linked).text());
    work.run(work.script(PACK, LINKS).withInput(packed.toString()), "packing the new catalogs");
  }

  /** On a replica: turns the archive into the folders {@code partial} and {@code spaces}. */
  Links unpack() throws InterruptedException {
    work.run(work.script(UNPACK, LINKS), "unpacking the new catalogs");
    return Links.parse(OwnedFiles.read(work.folder().resolve(LINKS)));
  }

  private record Entry(String inode, String path) {}

  private List<Entry> list(Path data) throws InterruptedException {
    String version = Integer.toString(Workspace.versionOf(data));
    return work.run(
            work.script(LIST, data.toString(), version).withWholeOutput(), "listing " + data)
        .lines()
        .map(Splitter.on(' ').limit(2)::splitToList)
        .filter(words -> words.size() == 2)
        .map(words -> new Entry(words.getFirst(), words.getLast()))
        .toList();
  }
}
