package io.ec2cluster.elb.internal.turn;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.internal.os.text.Fraction;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ZoneFloorTest {
  private static final LeaveBalancerRules RULES =
      new LeaveBalancerRules(
          new Quorum(Fraction.of(1, 2), 1), false, Optional.of(Fraction.of(1, 2)));
  private static final Map<String, String> ZONES =
      ImmutableMap.of("a1", "a", "a2", "a", "b1", "b", "b2", "b");
  private static final FleetView ALL = fleet("a1", "a2", "b1", "b2");
  private static final Ledger ONE_OUT = Ledger.empty().takeTurn("a1", 1, 1);

  @Test
  void lastInstanceOfAZoneWaitsEvenIfTheOtherIsNoLongerRegistered() {
    assertThat(RULES.mayLeave("a2", ONE_OUT, fleet("a2", "b1", "b2")))
        .isEqualTo(new Verdict.Wait("zone a has 1 of 2 in service, its floor is 1"));
  }

  @Test
  void zoneAtItsFloorHoldsUpNoOther() {
    assertThat(RULES.mayLeave("b1", ONE_OUT.queue("a2", 2, 2), ALL)).isInstanceOf(Verdict.Go.class);
  }

  @Test
  void nobodyIsOvertakenWithinAZone() {
    assertThat(RULES.mayLeave("a2", Ledger.empty().queue("a1", 1, 1), ALL))
        .isInstanceOf(Verdict.Wait.class);
  }

  @Test
  void turnIsNotConfirmedIfTheNeighbourHasFailedSince() {
    FleetView failed =
        new FleetView(ALL.registered(), Set.of("a1", "b1", "b2"), Set.of(), 0, ZONES);

    assertThat(RULES.holds("a1", ONE_OUT, ALL, ONE_OUT)).isTrue();
    assertThat(RULES.holds("a1", ONE_OUT, failed, ONE_OUT)).isFalse();
  }

  @Test
  void onlyInstanceOfAZoneIsRefused() {
    assertThat(RULES.mayLeave("a1", Ledger.empty(), fleet("a1", "b1", "b2")))
        .isInstanceOf(Verdict.Never.class);
  }

  private static FleetView fleet(String... healthy) {
    return new FleetView(Set.of(healthy), Set.of(healthy), Set.of(), 0, ZONES);
  }
}
