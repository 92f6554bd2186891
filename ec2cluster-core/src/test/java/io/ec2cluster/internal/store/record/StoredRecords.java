package io.ec2cluster.internal.store.record;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.election.Fixture;
import io.ec2cluster.role.RoleNames;
import java.util.OptionalLong;

/** The written form of role records, for tests outside this package. */
public final class StoredRecords {
  private StoredRecords() {}

  public static RoleRecord published() {
    return Fixture.record(RoleState.PUBLISHED, /* everPublished= */ true);
  }

  /** As it stands in the zone. */
  public static RecordSet write(RoleNames names, RoleRecord record) {
    return RoleRecordText.write(names.record(), record);
  }

  /** As it was read. */
  public static RoleRecord read(RecordSet stored) {
    return RoleRecordText.read(stored);
  }

  /** The record after its owner has offered the role, with or without a token. */
  public static RoleRecord offered(RoleRecord before, Handover offer, OptionalLong token) {
    return before.offering(offer, "offer").rewritten("offer", token);
  }

  /** The record after its owner has restored the cluster. */
  public static RoleRecord restored(RoleRecord before) {
    return before.change().nextEpoch().restored(/* discards= */ false).build();
  }
}
