package io.ec2cluster.simulation.agent;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import java.time.Duration;
import java.util.List;

/** The zone as one host reads it, which for a while can be as it was earlier. */
final class StaleZone {
  private final Cluster cluster;
  private final Outage stale;
  private List<RecordSet> earlier = List.of();

  StaleZone(Cluster cluster) {
    this.cluster = cluster;
    this.stale = new Outage(cluster);
  }

  void begin(Duration length) {
    earlier = cluster.stores.zone.contents();
    stale.begin(length);
  }

  /**
   * The boot guard is spared, because docs/reference/guarantees.md admits that it could be misled.
   */
  List<RecordSet> list(DnsName top) {
    return stale.lasts() && !HostProcess.calling().is(Host.BOOT_GUARD)
        ? earlier.stream().filter(set -> set.name().isAtOrBelow(top)).toList()
        : cluster.stores.zone.list(top);
  }
}
