package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.store.record.DataVersions;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Whether a node may bring the old version back, once the role record names the new one.
 *
 * @param identity that of the node's data; empty if it has none in place
 */
record UndoRules(RoleRecord record, String self, Optional<String> identity) {
  /**
   * Returns the data that the cluster goes back to. If the record names no way back, a replica that
   * still has earlier data is the last resort of a cluster whose primary is gone.
   *
   * @throws RefusedException otherwise
   */
  DataVersions.WayBack allow(BooleanSupplier primaryIsGone, boolean acceptsLoss) {
    DataVersions.WayBack kept =
        new DataVersions(record)
            .wayBack()
            .or(() -> earlierData().filter(any -> primaryIsGone.getAsBoolean()))
            .orElseThrow(() ->
                new RefusedException(
                    "no upgrade is under way here, and the cluster has no way back. With backups, 'ec2cluster restore' brings a time before an upgrade back"));
    if (!kept.instanceId().equals(self)) {
      throw new RefusedException("the way back is " + kept.instanceId() + ": run this there");
    }
    if (!identity.equals(Optional.of(kept.identity()))) {
      throw new RefusedException(
          "this node no longer holds the data from before the upgrade: see 'ec2cluster restore'");
    }
    if (!acceptsLoss) {
      throw new RefusedException(
          "this takes all changes since the upgrade out of the cluster. Nothing was changed. If the primary has failed, 'ec2cluster promote' on an upgraded replica keeps them; add --accept-data-loss to give them up");
    }
    return kept;
  }

  private Optional<DataVersions.WayBack> earlierData() {
    DataVersions versions = new DataVersions(record);
    return identity.flatMap(own ->
        versions
            .of(own)
            .filter(version -> version < versions.current().orElse(0))
            .map(version -> new DataVersions.WayBack(self, own, version)));
  }
}
