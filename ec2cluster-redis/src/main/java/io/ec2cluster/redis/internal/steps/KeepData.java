package io.ec2cluster.redis.internal.steps;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.KeptMark;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.redis.internal.server.PersistenceFiles;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * Keeps the files of a replica whose primary is down, and tells the primary so by a {@link
 * KeptMark}. The primary may then start although the two cannot be compared. Hard links are enough,
 * because a full copy replaces files and does not write into them (replication.c, {@code
 * readSyncBulkPayload}).
 */
public final class KeepData {
  /** Longer than a takeover, after which a replica that still runs needs no copy. */
  private static final Duration LONG_ALONE = Duration.ofSeconds(30);

  private final Server server;

  public KeepData(Server server) {
    this.server = server;
  }

  public Step step() {
    return Step.named("keep the data aside")
        .description("Keep this replica's files, so that a crashed primary may start without harm")
        .neededIf(() -> isNeeded())
        .action(this::keep);
  }

  boolean isNeeded() {
    try (ServerConnection connection = server.open()) {
      return isNeeded(connection.info(), title(connection));
    } catch (ServerException notNow) {
      return false;
    }
  }

  private boolean isNeeded(ServerInfo info, String title) {
    boolean loggedAll =
        info.is("aof_enabled")
            && !info.writesAppendOnlyFile()
            && info.get("aof_last_write_status").equals("ok")
            && info.number("master_link_down_since_seconds") >= LONG_ALONE.toSeconds();
    return (info.hasNeverLinked() || loggedAll)
        && !info.isLoading()
        && !info.is("master_sync_in_progress")
        && (info.keys() > 0 || PersistenceFiles.holdsKeys(server.lastPersistence().rdbFile()))
        && KeptMark.find(title, info).isEmpty();
  }

  /** A failure is only noted: the replica runs on, and its primary waits. */
  void keep(StepContext step) throws InterruptedException {
    try (ServerConnection connection = server.open()) {
      ServerInfo info = connection.info();
      String title = title(connection);
      if (!isNeeded(info, title)) {
        return;
      }
      PersistenceFiles files = server.lastPersistence();
      Instant now = step.time().now();
      // The link to a silent primary counts as up until repl-timeout (replicationCron), and a
      // rewrite changes the files later than the data. So the earlier time is nearer the truth.
      Instant dataTime =
          info.hasNeverLinked()
              ? files.lastWrite()
              : Comparators.min(
                  files.lastWrite(),
                  now.minusSeconds(info.number("master_link_down_since_seconds")));
      OwnedFiles.requireRoomForCopy(files.all(), "Make room, or delete older data that is kept");
      for (Path path : files.all()) {
        step.note("the primary is down: kept %s as %s".formatted(path, link(path, now)));
      }
      connection.ask("CONFIG", "SET", KeptMark.SETTING, KeptMark.add(title, info, dataTime));
    } catch (ServerException | EnvironmentException | RefusedException failure) {
      step.note("this replica's files are not kept aside: " + failure.getMessage());
    }
  }

  private static String title(ServerConnection connection) throws ServerException {
    return connection.setting(KeptMark.SETTING).orElse("");
  }

  /** As the server's user, who decides what these names lead to. */
  private Path link(Path path, Instant now) throws InterruptedException {
    Path aside = MoveAside.name(path, now);
    CommandResult linked =
        server.run(
            server
                .command("cp", "-RHlp", "--", path.toString(), aside.toString())
                .within(server.settings().startTimeout()));
    if (!linked.succeeded()) {
      throw new EnvironmentException(
          "linking %s as %s failed: %s".formatted(path, aside, linked.lastWords(2)));
    }
    return aside;
  }
}
