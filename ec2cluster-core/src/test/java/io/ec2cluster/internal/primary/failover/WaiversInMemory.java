package io.ec2cluster.internal.primary.failover;

import java.util.ArrayList;
import java.util.List;

/** The waivers on a node's disk. */
final class WaiversInMemory implements Waivers {
  final List<Waiver> given = new ArrayList<>();

  @Override
  public boolean add(Waiver waiver) {
    return given.add(waiver);
  }

  @Override
  public boolean cover(Heartbeat heartbeat) {
    return given.stream().anyMatch(waiver -> waiver.covers(heartbeat));
  }
}
