package io.ec2cluster.postgres.internal.data;

import com.google.common.collect.ImmutableSet;
import com.google.common.primitives.Longs;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.format.CatalogFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Finds what users have made in a data directory, by its files alone. Their objects have ids from
 * 16384 on (source, {@code FirstNormalObjectId}). Tables and databases have files of that name;
 * roles, views, functions and the like are only rows of a catalog. The counter of ids proves
 * nothing: autovacuum uses some for long values in its statistics.
 */
final class UserObjects {
  private static final long FIRST_USER_OID = 16384;

  /**
   * The catalogs that have a column {@code oid}, such as pg_authid (1260) and pg_proc (1255). Each
   * one's file is named after its own id, until somebody rewrites it and so gives it a user's id.
   */
  private static final Set<Long> CATALOGS =
      ImmutableSet.of(
          826L, 1213L, 1247L, 1255L, 1259L, 1260L, 1262L, 1417L, 1418L, 2328L, 2601L, 2602L, 2603L,
          2604L, 2605L, 2606L, 2607L, 2612L, 2615L, 2616L, 2617L, 2618L, 2620L, 2753L, 3079L, 3256L,
          3381L, 3456L, 3466L, 3501L, 3576L, 3600L, 3601L, 3602L, 3764L, 6100L, 6104L, 6106L, 6237L,
          6243L);

  /** initdb leaves no catalog near this size, and a larger one is not read into memory. */
  private static final long LARGEST_CATALOG = 16L << 20;

  /** pg_largeobject_metadata. A user may choose any id for a large object. */
  private static final long LARGE_OBJECTS = 2995;

  private UserObjects() {}

  /** Also true if a catalog cannot be understood. */
  static boolean areIn(Path data) {
    try {
      return !FileAccess.listIfPresent(data.resolve("pg_tblspc"), "*").isEmpty()
          || !FileAccess.listIfPresent(data.resolve("pg_replslot"), "*").isEmpty()
          || areInFolder(data.resolve("base"))
          || areInFolder(data.resolve("global"));
    } catch (IOException failure) {
      throw OwnedFiles.failed("searching", data, failure);
    }
  }

  private static boolean areInFolder(Path folder) throws IOException {
    for (Path entry : FileAccess.listIfPresent(folder, "*")) {
      Long id = Longs.tryParse(entry.getFileName().toString());
      if (id != null && (id >= FIRST_USER_OID || areInEntry(entry, id))) {
        return true;
      }
    }
    return false;
  }

  private static boolean areInEntry(Path entry, long id) throws IOException {
    if (Files.isDirectory(entry)) {
      return areInFolder(entry);
    }
    if (id == LARGE_OBJECTS) {
      return Files.size(entry) > 0;
    }
    return CATALOGS.contains(id)
        && (Files.size(entry) > LARGEST_CATALOG
            || CatalogFile.highestId(bytes(entry)).orElse(FIRST_USER_OID) >= FIRST_USER_OID);
  }

  private static byte[] bytes(Path file) throws IOException {
    try (InputStream in = OwnedFiles.input(file)) {
      return in.readAllBytes();
    }
  }
}
