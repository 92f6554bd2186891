package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups.Request;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** Takes one backup, and deletes those that are no longer needed. */
record BackupRun(Server server, Request request, StepContext step) {

  private static final int WARNINGS_SHOWN = 5;

  /** Each such name, as SQL can write it. pgBackRest makes it a key in a file of lines. */
  private static final String NAMES_WITH_LINE_BREAK =
      """
      SELECT 'U&' || replace(replace(quote_ident(datname), chr(92), repeat(chr(92), 2)), chr(10), chr(92) || '000A')
      FROM pg_database WHERE strpos(datname, chr(10)) > 0;
      """;

  /** Also writes the note {@link Archive#CONTROL}, with a full backup or if it is missing. */
  void take(Stanza before, boolean hasControl) throws InterruptedException {
    requireReadableManifest();
    PgBackRest program = new PgBackRest(server);
    Duration keep = server.context().settings().backup().keep();
    boolean full =
        request.full() || FullBackupInterval.hasPassed(before.backups(), keep, step.time().now());
    new UnarchivedWal(server).sendKept(step).ifPresent(step::note);
    // pgBackRest's own retention knows no exceptions.
    boolean exceptions = !request.kept().isEmpty() || request.since().isPresent();
    List<String> arguments =
        new ArrayList<>(List.of("--type=" + (full ? "full" : "incr"), "backup"));
    if (exceptions) {
      arguments.add(0, "--no-expire-auto");
    }
    step.progress("taking a backup of type " + (full ? "full" : "incr"));
    CommandResult result = run(arguments, "the backup to ");
    Future<Stanza> reading =
        DaemonThreads.submit("backup-list", () -> Stanza.read(server, program.to()));
    Stanza after;
    try {
      if (full || !hasControl) {
        noteControlFile();
      }
      after = DaemonThreads.resultOf(reading);
    } finally {
      reading.cancel(true);
    }
    BackupSet taken = Iterables.getLast(after.backups());
    step.note("backup " + taken.id() + " is in " + program.to());
    if (taken.hasDamagedPages()) {
      step.notDone(
          "the data of this node is damaged, and so is the backup: "
              + result.lastWords(WARNINGS_SHOWN));
    }
    if (exceptions) {
      expire(after, keep);
    }
  }

  /** Such a backup would seem whole, and let the last good one expire. */
  private void requireReadableManifest() throws InterruptedException {
    List<List<String>> names = server.sql().rows(NAMES_WITH_LINE_BREAK);
    if (!names.isEmpty()) {
      throw new RefusedException(
          "the name of a database has a line break, and pgBackRest cannot restore a backup with such a name. Run ALTER DATABASE %s RENAME TO a_new_name, and then 'ec2cluster backup now'"
              .formatted(names.getFirst().getFirst()));
    }
  }

  private void noteControlFile() throws InterruptedException {
    Command encode =
        server
            .programs()
            .as(List.of("base64", server.data().path().resolve("global/pg_control").toString()));
    Archive.write(
        server,
        Archive.CONTROL,
        server.programs().require(encode, "reading the control file").output());
  }

  private void expire(Stanza after, Duration keep) throws InterruptedException {
    if (server.context().settings().backup().options().keySet().stream()
        .anyMatch(name -> name.contains("retention"))) {
      step.note(
          "nothing expires while a backup has to stay, because backup.options has a retention of its own");
    } else {
      Instant since =
          Comparators.min(step.time().now().minus(keep), request.since().orElse(Instant.MAX));
      for (List<String> call :
          new BackupRetention(since, request.kept()).calls(after.allBackups())) {
        run(call, "deleting old backups in ");
      }
    }
  }

  private CommandResult run(List<String> arguments, String purpose) throws InterruptedException {
    PgBackRest program = new PgBackRest(server);
    String[] all =
        ObjectArrays.concat("--stanza=" + program.stanza(), arguments.toArray(String[]::new));
    Command command = program.command(program.to(), all).in(program.folder());
    return server
        .programs()
        .require(command.within(PostgresBackups.TRANSFER_TIMEOUT), purpose + program.to());
  }
}
