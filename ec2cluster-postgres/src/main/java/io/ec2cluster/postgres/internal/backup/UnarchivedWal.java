package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The log files that a stopped primary has completed and not archived. Its successor does not
 * archive them, and a rewind removes them. They are marked {@code .ready} (source, pgarch.c).
 */
public final class UnarchivedWal {
  private static final String READY = ".ready";

  /** Copies a file into a folder, where it appears only once it is whole. */
  private static final String KEEP =
      "mkdir -p \"$2\" && cp \"$1\" \"$2/.new\" && sync \"$2/.new\" && mv \"$2/.new\" \"$2/${1##*/}\"";

  private final Server server;
  private final Path marks;

  public UnarchivedWal(Server server) {
    this.server = server;
    this.marks = server.data().path().resolve("pg_wal/archive_status");
  }

  private Path kept() {
    return new PgBackRest(server).folder().resolve("unarchived");
  }

  /**
   * Runs the server's {@code archive_command} for each of them, the oldest first. With backups on,
   * copies of the files that the repository does not take are kept for {@link #sendKept}.
   *
   * @param before the timeline from which on files are left out
   * @param discard whether files may be lost for which there is no room
   * @throws EnvironmentException if they must not be lost, and cannot be kept
   */
  public void save(int before, boolean discard, StepContext step) throws InterruptedException {
    new ArchiveCommands(server).spool().clear();
    Supplier<List<Path>> files =
        () -> ready().stream().filter(file -> ArchivedLog.timeline(name(file)) < before).toList();
    Optional<String> left = archive(files.get(), this::byOwnCommand, this::markDone, step);
    if (left.isEmpty()) {
      return;
    }
    boolean backups = new PgBackRest(server).isOn();
    if (backups && keep(files.get())) {
      step.note(
          "%s. They are kept in %s, until the agent or 'ec2cluster init' can send them"
              .formatted(left.get(), kept()));
    } else if (backups && !discard) {
      throw new EnvironmentException(
          left.get()
              + ". There is no room to keep them, so this node rejoins only once the repository works again. 'ec2cluster rejoin --reclone --discard' gives them up");
    } else {
      step.note(left.get() + ". No restore can pass that hole: a new backup is needed");
    }
  }

  /** Runs the server's {@code archive_command} for the oldest. Returns what stays out, and why. */
  Optional<String> archiveOldest(int count, StepContext step) throws InterruptedException {
    new ArchiveCommands(server).spool().clear();
    return archive(
        ready().stream().limit(count).toList(), this::byOwnCommand, this::markDone, step);
  }

  private boolean keep(List<Path> files) throws InterruptedException {
    long bytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
    if (2 * bytes > server.data().path().toFile().getUsableSpace()) {
      return false;
    }
    for (Path file : files) {
      if (!server
          .programs()
          .run(
              server
                  .programs()
                  .as(List.of("/bin/sh", "-c", KEEP, "sh", file.toString(), kept().toString())))
          .succeeded()) {
        return false;
      }
    }
    return true;
  }

  /** Sends them to {@code backup.to}, even from ruined data. Returns what stays out, and why. */
  Optional<String> send(StepContext step) throws InterruptedException {
    new ArchiveCommands(server).spool().clear();
    return archive(ready(), this::push, this::markDone, step);
  }

  /** The same for those that were kept. */
  Optional<String> sendKept(StepContext step) throws InterruptedException {
    return archive(list(kept(), ""), this::push, OwnedFiles::deleteTree, step);
  }

  /** The step that does so; none if nothing is kept. */
  public List<Step> steps() {
    return !new PgBackRest(server).isOn() || list(kept(), "").isEmpty()
        ? List.of()
        : List.of(
            Step.named("archive the kept log")
                .description("Send what this node could not archive when it was the primary")
                .action(step -> sendKept(step).ifPresent(step::skipped)));
  }

  private Command push(Path file) {
    return new PgBackRest(server).push(file);
  }

  /** The server's {@code archive_command}; empty text if it has none. */
  String ownCommand() {
    Map<String, String> values = new HashMap<>(server.config().userValues());
    values.putAll(server.config().ownedValues());
    return values.getOrDefault("archive_command", "");
  }

  private Command byOwnCommand(Path file) {
    ArchiveCommands ours = new ArchiveCommands(server);
    String command = ours.isOurs(ownCommand()) ? ours.singlePush() : ownCommand();
    String filled =
        Pattern.compile("%[%pf]")
            .matcher(command.isEmpty() ? "echo there is no archive_command >&2; false" : command)
            .replaceAll(found ->
                Map.of("%p", "pg_wal/" + name(file), "%f", name(file))
                    .getOrDefault(found.group(), "%"));
    return server.programs().as(List.of("/bin/sh", "-c", filled)).in(server.data().path());
  }

  private void markDone(Path file) {
    OwnedFiles.rename(marks.resolve(name(file) + READY), marks.resolve(name(file) + ".done"));
  }

  private Optional<String> archive(
      List<Path> files, Function<Path, Command> sender, Consumer<Path> done, StepContext step)
      throws InterruptedException {
    for (Path file : files) {
      step.progress("archiving " + name(file));
      CommandResult result =
          server.programs().run(sender.apply(file).within(Duration.ofSeconds(30)));
      if (!result.succeeded()) {
        return Optional.of(
            "the WAL files from %s to %s were not archived: %s"
                .formatted(
                    name(file),
                    name(Iterables.getLast(files)),
                    result.timedOut() ? "no answer in time" : result.lastWords(2)));
      }
      done.accept(file);
    }
    if (!files.isEmpty()) {
      step.note(
          "archived the WAL files from %s to %s"
              .formatted(name(files.get(0)), name(Iterables.getLast(files))));
    }
    return Optional.empty();
  }

  private List<Path> ready() {
    return list(marks, READY).stream()
        .map(file -> marks.resolveSibling(name(file)))
        .filter(Files::exists)
        .toList();
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  /** The files of the log that have a suffix, without it. */
  private static List<Path> list(Path folder, String suffix) {
    return FileAccess.listIfPresent(folder, "*").stream()
        .map(UnarchivedWal::name)
        .filter(name -> name.matches("[0-9A-F]{8}[0-9A-Za-z.]*") && name.endsWith(suffix))
        .map(name -> folder.resolve(name.substring(0, name.length() - suffix.length())))
        .sorted()
        .toList();
  }
}
