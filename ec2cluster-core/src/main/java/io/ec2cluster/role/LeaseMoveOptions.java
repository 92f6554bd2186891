package io.ec2cluster.role;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;

/** The options of {@code lease move}. */
public record LeaseMoveOptions(
    @Setting("where the role record and the replica pool are kept from now on") Store to,
    @Setting(
            value =
                "to Route 53 although DynamoDB is down or its table is lost; you vouch that no node reaches it, and that only the owner named in Route 53 may run as primary",
            defaultValue = "false")
        boolean force) {
  /** Where a cluster's role can be kept. */
  public enum Store {
    /** Format 2: one item of the table, of which the zone is a mirror. */
    TABLE,
    /** Format 1: the hosted zone. */
    ZONE
  }

  /** Refuses to force a move to the table. */
  public LeaseMoveOptions {
    if (force && to == Store.TABLE) {
      throw new InvalidSettingException(
          "force",
          "found it with --to table, expected it only with --to zone, when DynamoDB is down or its table is lost. Leave it out");
    }
  }
}
