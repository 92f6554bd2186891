package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.IndexCollations;
import io.ec2cluster.postgres.internal.server.Platform;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Refuses a copy of the primary that would not fit, or whose indexes this node would read wrongly.
 * A primary that lets this node in only for replication cannot be asked, and is copied unchecked.
 */
public record CopyCheck(Server server, PrimaryLocation primary) {
  private static final Set<String> COMPRESSING = Set.of("zfs", "btrfs");
  private static final long TWO_WAL_SEGMENTS = 32L << 20;

  /**
   * A copy leaves out temporary tables, whose files begin with a letter, and unlogged ones, which
   * have an init fork (documentation, "Streaming Replication Protocol", BASE_BACKUP).
   */
  private static final String BYTES =
      """
      SELECT sum(bytes) FROM (
        SELECT sum((pg_stat_file(concat('base/', oid, '/', file), true)).size) AS bytes
        FROM pg_database, pg_ls_dir(concat('base/', oid), true, false) AS file WHERE file ~ '^[0-9]'
        GROUP BY oid, substring(file FROM '^[0-9]+') HAVING NOT bool_or(file LIKE '%init')) AS tables
      """;

  /** Refuses a copy into this directory, which exists. */
  public void require(Path directory) throws InterruptedException {
    requireSamePlatform();
    requireRoom(directory);
  }

  void requireSamePlatform() throws InterruptedException {
    Platform there = Platform.parse(ask(Platform.question(server.layout().version())).orElse(""));
    Optional<String> difference = there.on(server).differenceFrom(there);
    if (difference.isPresent()) {
      throw refusal(difference.get());
    }
  }

  /**
   * For a copy that has just been made and started, because only its server can tell. A copy that
   * fails is deleted, so that the node neither serves readers nor takes over.
   */
  public static Step ofCollations(Server server, Supplier<Assignment> assignment) {
    return Step.named("compare the collations")
        .description("Refuse the copy if this node would search its indexes in another order")
        .action(
            step -> new CopyCheck(server, assignment.get().primary()).requireSameCollations(step));
  }

  private void requireSameCollations(StepContext step) throws InterruptedException {
    Platform there = Platform.parse(ask(IndexCollations.LIBRARIES).orElse(""));
    Platform here =
        Platform.parse(
            server.sql().rows(IndexCollations.LIBRARIES + ";").stream()
                .flatMap(List::stream)
                .findFirst()
                .orElse(""));
    Optional<String> difference = new IndexCollations(server).difference(here, there);
    if (difference.isPresent()) {
      server.control().stop(step);
      new StagedDataDirectory(server).discard();
      throw refusal(difference.get());
    }
  }

  private RefusedException refusal(String difference) {
    return new RefusedException(
        "on this node %s, so queries on a copy of %s could miss rows. Give this node the primary's image, or change the platform with 'ec2cluster migrate'"
            .formatted(difference, primary.instanceId()));
  }

  private Optional<String> ask(String question) {
    try (ServerConnection connection = server.tryOpen(primary)) {
      return Optional.of(connection.tryRow(question).get(0)).filter(value -> !value.isEmpty());
    } catch (SQLException refused) {
      return Optional.empty();
    }
  }

  private void requireRoom(Path directory) {
    try {
      FileStore disk = Files.getFileStore(directory);
      long free = disk.getUsableSpace();
      long needed = ask(BYTES).map(Long::parseLong).orElse(0L) + TWO_WAL_SEGMENTS;
      if (free < needed && !COMPRESSING.contains(disk.type())) {
        throw new RefusedException(
            "there is no room for a copy of the primary %s in %s: found %s free, expected at least %s. Enlarge the disk; in a stack, raise VolumeSize or MaxVolumeSize"
                .formatted(
                    primary.instanceId(),
                    directory.getParent(),
                    Sizes.text(free),
                    Sizes.text(needed)));
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("inspecting", directory, failure);
    }
  }
}
