package io.ec2cluster.postgres.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimelineNoteTest {
  @Test
  void storedFormOpens() {
    TimelineNote note = new TimelineNote(3, 5, 1799557207L, 2);

    assertThat(TimelineNote.parse("3\nhighest 5\nrestore-epoch 1799557207\nsince 2\n"))
        .contains(note);
    assertThat(TimelineNote.parse(note.text() + "a later line\n")).contains(note);
    assertThat(TimelineNote.parse("")).isEmpty();
  }

  @Test
  void aTakeoverAfterARestoreDoesNotHideIt() {
    TimelineNote first = TimelineNote.after(Optional.empty(), 2, 2, 0);
    TimelineNote restored = TimelineNote.after(Optional.of(first), 3, 3, 7);
    TimelineNote takenOver = TimelineNote.after(Optional.of(restored), 4, 4, 7);

    assertThat(first.hasRestoreAfter(1)).isFalse();
    assertThat(takenOver.hasRestoreAfter(2)).isTrue();
    assertThat(takenOver.hasRestoreAfter(3)).isFalse();
  }

  @Test
  void aRestoreBeforeTheFirstNoteMayHaveBegunItsTimeline() {
    assertThat(TimelineNote.after(Optional.empty(), 4, 4, 7).hasRestoreAfter(3)).isTrue();
  }

  @Test
  void aNoteOfAPrimaryThatIsGoneGivesWayToALaterTimeline() {
    Instant begun = Instant.parse("2027-01-01T00:00:00Z");
    ArchivedLog log = new ArchivedLog(ArchivedLog.USUAL_SIZE);
    log.addSegment(log.name(1, 4), begun);
    log.addSegment(log.name(2, 5), begun);
    log.addHistoryTime(2, begun);
    TimelineNote silent = new TimelineNote(1, 1, 0, 1);
    TimelineNote objecting = new TimelineNote(1, 2, 0, 1);

    assertThat(silent.isOutdated(log, begun.plusSeconds(110))).isFalse();
    assertThat(silent.isOutdated(log, begun.plusSeconds(130))).isTrue();
    assertThat(objecting.isOutdated(log, begun.plusSeconds(130))).isFalse();
  }
}
