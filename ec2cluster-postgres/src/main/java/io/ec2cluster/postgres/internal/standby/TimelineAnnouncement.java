package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.RoleRecords;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.postgres.internal.backup.ArchivedTimelines;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.TimelineNote;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.spi.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the {@link TimelineNote} of a cluster that takes writes up to date. */
final class TimelineAnnouncement {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private final Server server;
  private final PgBackRest program;

  TimelineAnnouncement(Server server) {
    this.server = server;
    this.program = new PgBackRest(server);
  }

  /** None if the note is right, or if this node is not the published primary. */
  List<Step> steps() throws InterruptedException {
    if (!program.isOn()) {
      return List.of();
    }
    Optional<TimelineNote> earlier =
        program.note(TimelineNote.NAME, PATIENCE).flatMap(TimelineNote::parse);
    int timeline = server.data().ownTimeline();
    int highest = Math.max(timeline, earlier.map(TimelineNote::highest).orElse(0));
    while (new ArchivedTimelines(server).has(server.data().history(highest + 1))) {
      highest++;
    }
    if (earlier.isPresent()
        && earlier.get().timeline() == timeline
        && earlier.get().highest() == highest) {
      return List.of();
    }
    // A successor claims the record before it begins its timeline. So the record is read after the
    // archive, and then proves that no timeline up to the highest is a successor's.
    Optional<RoleRecord> record =
        RoleRecords.find(server.context())
            .filter(found -> RolePhase.isPublishedAs(found, server.instanceId()));
    if (record.isEmpty()
        || !ServerState.isPrimary(server)
        || timeline != server.data().ownTimeline()) {
      return List.of();
    }
    return writing(TimelineNote.after(earlier, timeline, highest, record.get().restoreEpoch()));
  }

  /** A standby turns to the last history of an unbroken series, so that has to be there first. */
  private List<Step> writing(TimelineNote note) {
    List<Step> steps = new ArrayList<>(new ArchivedTimelines(server).fillingGaps());
    steps.add(
        Step.named("note the timeline")
            .description("Tell standby clusters that the primary is on timeline " + note.timeline())
            .action(step -> {
              Path history = server.data().history(note.timeline());
              if (Files.exists(history)) {
                server
                    .programs()
                    .require(program.push(history).within(PATIENCE), "archiving " + history);
              }
              new PostgresBackups(() -> server).note(TimelineNote.NAME, note.text());
            }));
    return steps;
  }
}
