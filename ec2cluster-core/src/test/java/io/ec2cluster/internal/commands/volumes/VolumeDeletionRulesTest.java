package io.ec2cluster.internal.commands.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.store.record.RoleChange;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.Volume;

/** The cluster is in epoch 7, was restored in epoch 3, and has the data 42. */
class VolumeDeletionRulesTest {
  private static final Instant CHANGE = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "takeover, 61,   '',   ''",
    "takeover, 60,   '',   writes that were lost",
    "handover, -900, '',   writes that were lost",
    "takeover, -900, 7/42, ''",
    "takeover, -900, 3/42, ''",
    "takeover, -900, 2/42, restored",
    "takeover, -900, 8/42, founded anew",
    "takeover, -900, 7/43, founded anew",
    "takeover, -900, /42,  founded anew",
    "takeover, -900, yes,  founded anew",
    "init,     -900, 7/42, ''",
    "init,     -900, 6/42, founded anew",
  })
  void onlyAProvenCopyIsDeleted(String by, long madeAfter, String copyOf, String reason) {
    Optional<String> found =
        rules(Optional.of(new RoleChange(CHANGE, by)))
            .reasonToKeep(volume("maindb", madeAfter, copyOf));

    assertThat(found.isEmpty()).as("%s", found).isEqualTo(reason.isEmpty());
    assertThat(found.orElse("")).contains(reason);
  }

  @Test
  void withoutTheTimeOfTheLastChangeAgeProvesNothing() {
    assertThat(rules(Optional.empty()).reasonToKeep(volume("maindb", 900, ""))).isPresent();
  }

  @Test
  void whatTheGroupHasNotMadeStays() {
    VolumeDeletionRules rules = rules(Optional.of(new RoleChange(CHANGE, RoleChange.TAKEOVER)));
    Volume restored = volume("maindb", 900, "7/42").copy(volume -> volume.snapshotId("snap-1"));

    assertThat(rules.reasonToKeep(volume("other", 900, "7/42"))).isPresent();
    assertThat(rules.reasonToKeep(restored)).isPresent();
  }

  private static VolumeDeletionRules rules(Optional<RoleChange> change) {
    return new VolumeDeletionRules("maindb", 7, 3, "42", change);
  }

  private static Volume volume(String group, long madeAfter, String copyOf) {
    return Volume.builder()
        .createTime(CHANGE.plusSeconds(madeAfter))
        .snapshotId("")
        .tags(
            Tag.builder().key("ec2cluster:group").value(group).build(),
            Tag.builder()
                .key(copyOf.isEmpty() ? "team" : "ec2cluster:copy-of")
                .value(copyOf)
                .build())
        .build();
  }
}
