package io.ec2cluster.postgres.internal.backup;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups.Request;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Takes one backup, and deletes those that are no longer needed. */
record BackupRun(Server server, Request request, StepContext step) {
  private static final Duration FULL_BACKUP_INTERVAL = Duration.ofDays(7);

  private static final int WARNINGS_SHOWN = 5;

  void take(Stanza before) throws InterruptedException {
    PgBackRest program = new PgBackRest(server);
    Duration keep = server.context().settings().backup().keep();
    Instant recent = step.time().now().minus(Comparators.min(FULL_BACKUP_INTERVAL, keep));
    boolean full =
        before.backups().stream()
                .noneMatch(set -> set.isFull() && set.backup().started().isAfter(recent))
            || request.full();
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
    Stanza after = Stanza.read(server, program.to());
    BackupSet taken = Iterables.getLast(after.backups());
    step.note("backup " + taken.id() + " is in " + program.to());
    if (taken.hasDamagedPages()) {
      step.notDone(
          "the data of this node is damaged, and so is the backup: "
              + result.lastWords(WARNINGS_SHOWN));
    }
    if (full || !after.archive(false).has(Archive.CONTROL)) {
      Command encode =
          server
              .programs()
              .as(List.of("base64", server.data().path().resolve("global/pg_control").toString()));
      Archive.write(
          server,
          Archive.CONTROL,
          server.programs().require(encode, "reading the control file").output());
    }
    if (exceptions) {
      expire(after, keep);
    }
  }

  private void expire(Stanza after, Duration keep) throws InterruptedException {
    if (server.context().settings().backup().options().keySet().stream()
        .anyMatch(name -> name.contains("retention"))) {
      step.note(
          "nothing expires while a backup has to stay, because backup.options has a retention of its own");
    } else {
      Instant since =
          Comparators.min(step.time().now().minus(keep), request.since().orElse(Instant.MAX));
      for (List<String> call : new BackupRetention(since, request.kept()).calls(after.backups())) {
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
