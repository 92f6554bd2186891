package io.ec2cluster.elb.internal.zone;

import io.ec2cluster.internal.os.text.Fraction;
import java.util.Optional;

/**
 * The instances of a load balancer in one zone.
 *
 * @param zone its name
 * @param inService how many are in service and not listed as out
 * @param fleet how many are registered or listed as out
 * @param floor how many must stay in service
 */
public record ZoneFloor(String zone, long inService, long fleet, long floor) {
  public long spare() {
    return inService - floor;
  }

  /** The numbers, for users. */
  public String description() {
    return "zone %s has %d of %d in service, its floor is %d"
        .formatted(zone, inService, fleet, floor);
  }

  /** Why nobody may ever leave this zone, and what would allow it; empty if one may. */
  public Optional<String> findRefusal() {
    if (floor < fleet) {
      return Optional.empty();
    }
    return Optional.of(
        "zone-quorum keeps %d of %d instances of zone %s in service: nobody may ever leave it. Add an instance there, or %s"
            .formatted(
                floor,
                fleet,
                zone,
                fleet > 1
                    ? "set it to %s or less".formatted(Fraction.of(fleet - 1, fleet))
                    : "remove the setting"));
  }
}
