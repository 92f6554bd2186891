package io.ec2cluster.postgres.internal.upgrade;

import com.google.common.base.Splitter;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.data.BaseBackup;
import io.ec2cluster.postgres.internal.data.CopyCheck;
import io.ec2cluster.postgres.internal.replication.PrimaryConnectRetry;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies the primary into the {@link Staging} of a replica that has another version.
 *
 * @param old the node as it is
 * @param next the node with the primary's programs
 */
record FreshCopy(Server old, Server next, Assignment assignment) {
  private static final String TABLESPACES =
      "SELECT coalesce(string_agg(oid || ' ' || pg_tablespace_location(oid), chr(10)), '') FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%'";

  /**
   * Prints and clears the subfolder for a tablespace. It is in the folder that the data here has
   * for the link $0, and otherwise in the primary's folder $1.
   */
  private static final String PLACE =
      """
      place=$(readlink "$0") || place=$1
      place=${place%/ec2cluster-old-*}/$2
      rm -rf "$place" && printf %s "$place"
      """;

  void make(StepContext step) throws InterruptedException {
    Staging staging = new Staging(old);
    staging.begin();
    OwnedFiles.requireRoomForCopy(
        Stream.of(old.data().path().resolve("base")).filter(Files::isDirectory).toList(),
        "Make room, or have the data here deleted before the copy: run '%s --to %d --accept-data-loss' on %s"
            .formatted(UpgradeOperation.COMMAND, next.layout().version(), old.instanceId()));
    old.files().createDirectory(staging.partial());
    new CopyCheck(next, assignment.primary()).require(staging.partial());
    Map<String, String> places = places();
    Optional<String> slot = new StandbyConfig(next).slot(assignment);
    onPrimary(step, primary -> slot.ifPresent(name -> renew(name, primary)));
    try {
      new BaseBackup(next).into(staging.partial(), assignment.primary(), slot, places, step);
    } catch (EnvironmentException failed) {
      abandon(slot, failed, step);
      throw failed;
    }
    staging.takeCopy(next);
  }

  /** A slot of an earlier attempt may have lost its log. */
  private static void renew(String slot, ReplicationConnection primary) {
    primary.dropSlot(slot);
    var _ = primary.createSlot(slot);
  }

  /** Half a copy would take room here, and its slot on the primary. */
  private void abandon(Optional<String> slot, Exception cause, StepContext step)
      throws InterruptedException {
    try {
      new Staging(old).clear();
      var _ = places();
      onPrimary(step, primary -> slot.ifPresent(primary::dropSlot));
    } catch (Ec2ClusterException failedToo) {
      cause.addSuppressed(failedToo);
    }
  }

  private void onPrimary(StepContext step, Consumer<ReplicationConnection> action)
      throws InterruptedException {
    try (ReplicationConnection primary =
        new PrimaryConnectRetry(next).open(assignment.primary(), step)) {
      action.accept(primary);
    }
  }

  /** An empty folder here for each folder of the primary's tablespaces. */
  private Map<String, String> places() throws InterruptedException {
    Workspace work = new Workspace(old);
    Map<String, String> places = new HashMap<>();
    for (String line : Splitter.on('\n').omitEmptyStrings().split(tablespacesOfPrimary())) {
      List<String> words = Splitter.on(' ').limit(2).splitToList(line);
      String link = old.data().path() + "/pg_tblspc/" + words.getFirst();
      places.put(
          words.getLast(),
          work.run(
              work.script(PLACE, link, words.getLast(), Staging.SUBFOLDER)
                  .in(old.data().path().resolveSibling("")),
              "making room for a tablespace"));
    }
    return places;
  }

  /** If the primary does not tell, pg_basebackup itself refuses a folder that holds files. */
  private String tablespacesOfPrimary() {
    try (ServerConnection connection = next.tryOpen(assignment.primary())) {
      return connection.tryRow(TABLESPACES).getFirst();
    } catch (SQLException refused) {
      return "";
    }
  }
}
