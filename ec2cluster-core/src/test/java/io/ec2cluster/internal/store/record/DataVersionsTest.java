package io.ec2cluster.internal.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DataVersionsTest {
  private static final Map<String, String> STORED =
      Map.of("versions", "111:14,222:15", "way-back", "111:i-13");

  @Test
  void anUpgradeIsStoredInThisForm() {
    assertThat(of("111", Map.of()).upgraded(14, "222", 15, Optional.of("i-13"))).isEqualTo(STORED);
    assertThat(of("222", STORED).current()).contains(15);
    assertThat(of("222", STORED).wayBack()).contains(new DataVersions.WayBack("i-13", "111", 14));
  }

  @Test
  void versionAndWayBackFollowTheData() {
    assertThat(of("111", STORED).current()).as("after a restore").contains(14);
    assertThat(of("111", STORED).wayBack()).isEmpty();
    assertThat(of("333", STORED).current()).as("founded anew").isEmpty();
    assertThat(of("333", STORED).wayBack()).isEmpty();
  }

  @Test
  void manyUpgradesFitIntoOneStringOfTheRecord() {
    long identity = Long.MAX_VALUE - 100;
    Map<String, String> fields = Map.of();
    for (int version = 11; version < 40; version++, identity++) {
      fields =
          of("" + identity, fields)
              .upgraded(version, "" + (identity + 1), version + 1, Optional.empty());
    }

    assertThat(fields.values()).allMatch(RoleRecord::canHold);
    assertThat(of("" + identity, fields).current()).contains(40);
  }

  private static DataVersions of(String identity, Map<String, String> fields) {
    return new DataVersions(
        new RoleRecord(
            "maindb",
            Optional.empty(),
            Optional.empty(),
            new Owner("i-11", "10.0.0.11", 5432),
            1,
            "n",
            RoleState.PUBLISHED,
            true,
            Optional.of(identity),
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            fields,
            OptionalLong.empty()));
  }
}
