package io.ec2cluster.internal.store;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a machine keeps in its state directory about a cluster that was moved, so that it finds the
 * item while Route 53 is down. The note says where to ask first, and which items are too old. It
 * may be missing or outdated.
 *
 * @param zoneId part of the item's key
 * @param table the one that the mirror named last
 * @param endedMove a move whose item is known to decide no longer
 */
record RoleStoreLocationFile(
    boolean inTable, String zoneId, String table, String endedMove, SeenEpoch latest) {
  static final RoleStoreLocationFile NONE =
      new RoleStoreLocationFile(false, "", "", "", SeenEpoch.NONE);

  private static final Logger LOG = LoggerFactory.getLogger(RoleStoreLocationFile.class);

  /** The name depends on the settings, because a note counts only for those that wrote it. */
  static Path file(OperationContext context, String cluster, RoleNames names) {
    ClusterSettings.Dns dns = context.settings().dns();
    String place =
        String.join(
            " ",
            dns.zoneId().orElse(""),
            dns.zone().orElse(""),
            dns.privateZone().map(String::valueOf).orElse(""),
            names.record().text(),
            context.settings().coordination().table());
    return context
        .stateDirectory()
        .resolve(FileNames.plain(cluster) + "." + ItemStore.hash(place) + ".format");
  }

  static RoleStoreLocationFile read(Path file) {
    try {
      Map<String, String> fields = QueryString.parse(new AtomicFile(file).find().orElse(""));
      return new RoleStoreLocationFile(
          QueryString.number(fields, "format") == 2,
          fields.getOrDefault("zone", ""),
          fields.getOrDefault("table", ""),
          fields.getOrDefault("ended", ""),
          new SeenEpoch(fields.getOrDefault("move", ""), QueryString.number(fields, "epoch")));
    } catch (IOException unreadable) {
      LOG.debug("cannot read {}", file, unreadable);
      return NONE;
    }
  }

  /**
   * Writes the note, and returns whether that worked. Creates no state directory, because this
   * machine may be no member.
   */
  boolean write(Path file) {
    if (!Files.isWritable(file.resolveSibling(""))) {
      return false;
    }
    try {
      new AtomicFile(file)
          .write(
              QueryString.text(
                      Map.of(
                          "format",
                          inTable ? "2" : "1",
                          "zone",
                          zoneId,
                          "table",
                          table,
                          "ended",
                          endedMove,
                          "move",
                          latest.move(),
                          "epoch",
                          Long.toString(latest.epoch())))
                  + "\n",
              AtomicFile.WORLD_READABLE);
      return true;
    } catch (IOException unwritable) {
      LOG.debug("cannot write {}", file, unwritable);
      return false;
    }
  }
}
