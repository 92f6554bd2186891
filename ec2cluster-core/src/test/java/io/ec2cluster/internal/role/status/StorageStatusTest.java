package io.ec2cluster.internal.role.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.role.StorageReport;
import io.ec2cluster.role.StoredRecords;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.FakeTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageStatusTest {
  private static final Instant SINCE = FakeTime.START;

  @Test
  void namesThatStayBehindAreAProblem() {
    assertThat(StatusText.of(behind(2))).contains("2 changes behind since " + SINCE + ": HTTP 503");
    assertThat(StorageStatus.problem(behind(2), SINCE.plusSeconds(30))).isEmpty();
    assertThat(StorageStatus.problem(behind(2), SINCE.plusSeconds(31))).isPresent();
  }

  @Test
  void aFailedComparisonIsOnlyShown() {
    assertThat(StatusText.of(behind(0))).contains("not checked since " + SINCE + ": HTTP 503");
    assertThat(StorageStatus.problem(behind(0), SINCE.plusSeconds(31))).isEmpty();
  }

  @Test
  void aRecordInTheZoneIsSaidToWeakenSynchronousReplicas() {
    assertThat(suggestion(1)).contains("could lose confirmed commits", "lease move --to table");
    assertThat(suggestion(0)).contains("lease move --to table").doesNotContain("commits");
  }

  private static String suggestion(int synchronousReplicas) {
    StorageReport inZone =
        new StorageReport(
            1,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return StorageStatus.suggestion(
            LeaseReport.of(
                FakeOperationContext.builder().build().names(),
                new RoleView(Optional.empty(), Optional.of(StoredRecords.published()), List.of()),
                Optional.of(inZone)),
            ClusterSettings.builder("maindb")
                .zoneId("Z1")
                .primaryName("primary.example.org")
                .replicaName("replica.example.org")
                .failover(ClusterSettings.FailoverPolicy.AUTOMATIC)
                .synchronous(synchronousReplicas, /* strict= */ false)
                .build())
        .orElseThrow();
  }

  private static LeaseReport behind(int changes) {
    return LeaseReport.of(
        FakeOperationContext.builder().build().names(),
        new RoleView(Optional.empty(), Optional.empty(), List.of()),
        Optional.of(
            new StorageReport(
                2,
                Optional.of("beats"),
                Optional.empty(),
                changes,
                Optional.of(SINCE),
                Optional.of("HTTP 503"),
                Optional.empty())));
  }
}
