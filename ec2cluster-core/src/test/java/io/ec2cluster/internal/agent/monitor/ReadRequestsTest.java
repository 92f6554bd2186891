package io.ec2cluster.internal.agent.monitor;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.offered;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadRequestsTest {
  private final ReadRequests requests = new ReadRequests(0);

  @Test
  void callsThatFindNothingAreLimited() {
    int admitted = 0;
    for (int call = 0; call < 100; call++) {
      assertThat(requests.add("call" + call)).isEmpty();
      admitted += requests.admit(0).isPresent() ? 1 : 0;
    }
    assertThat(admitted).isEqualTo(11);
    assertThat(requests.admit(Duration.ofSeconds(2).toNanos())).contains("call99");
  }

  @Test
  void twoCallersGetTheOfferWithoutAnotherReading() {
    RoleRecord offer = offered("i-2", "i-1");
    requests.settle("primary", offer);
    requests.settle("command", offer);

    assertThat(requests.add("primary")).contains(offer);
    assertThat(requests.add("command")).contains(offer);
    assertThat(requests.admit(0)).isEmpty();
  }
}
