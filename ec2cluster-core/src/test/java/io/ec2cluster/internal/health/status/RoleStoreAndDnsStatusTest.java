package io.ec2cluster.internal.health.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.role.StorageReport;
import io.ec2cluster.testing.FakeOperationContext;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RoleStoreAndDnsStatusTest {
  private static final Instant SINCE = FakeTime.START;

  @Test
  void namesThatStayBehindAreAProblem() {
    assertThat(StatusText.of(behind(2))).contains("2 changes behind since " + SINCE + ": HTTP 503");
    assertThat(RoleStoreAndDnsStatus.problem(behind(2), SINCE.plusSeconds(30))).isEmpty();
    assertThat(RoleStoreAndDnsStatus.problem(behind(2), SINCE.plusSeconds(31))).isPresent();
  }

  @Test
  void aFailedComparisonIsOnlyShown() {
    assertThat(StatusText.of(behind(0))).contains("not checked since " + SINCE + ": HTTP 503");
    assertThat(RoleStoreAndDnsStatus.problem(behind(0), SINCE.plusSeconds(31))).isEmpty();
  }

  private static LeaseReport behind(int changes) {
    return RoleStoreAndDnsStatus.report(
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
