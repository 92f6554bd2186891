package io.ec2cluster.internal.agent.rules;

import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.Previous;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Role records that no zone has stored. */
public final class MadeUpRecords {
  private MadeUpRecords() {}

  /** The published primary of an epoch. */
  public static RoleRecord publishedBy(String owner, long epoch) {
    return record(owner, epoch, RoleState.PUBLISHED, Optional.empty(), Optional.empty());
  }

  /** A node that takes the role from i-0. */
  public static RoleRecord claimedBy(String owner, long epoch) {
    Previous before = new Previous(owner("i-0"), epoch - 1, RoleState.PUBLISHED, Optional.empty());
    return record(owner, epoch, RoleState.CLAIMED, Optional.of(before), Optional.empty());
  }

  /** The owner has taken an offered role, and is not published yet. */
  public static RoleRecord handedOverTo(String owner, long epoch) {
    Previous before = new Previous(owner("i-0"), epoch - 1, RoleState.HANDOVER, Optional.of("0:0"));
    return record(owner, epoch, RoleState.CLAIMED, Optional.of(before), Optional.empty());
  }

  /** The owner starts as the primary again. */
  static RoleRecord reclaimedBy(String owner) {
    return record(owner, 1, RoleState.CLAIMED, Optional.empty(), Optional.empty());
  }

  /** The owner is published, and remembers who was before it. */
  static RoleRecord succeeded(String former, String owner) {
    return new RoleRecord(
        "maindb",
        Optional.empty(),
        Optional.empty(),
        owner(owner),
        1,
        "0",
        RoleState.PUBLISHED,
        true,
        Optional.empty(),
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.of(owner(former)),
        Optional.empty(),
        Map.of(),
        OptionalLong.empty());
  }

  /** The owner has given up a role that it had taken from i-0. */
  static RoleRecord abandonedBy(String owner) {
    return record(owner, 2, RoleState.FREE, claimedBy(owner, 2).previous(), Optional.empty());
  }

  static RoleRecord releasedBy(String owner) {
    return record(owner, 1, RoleState.FREE, Optional.empty(), Optional.empty());
  }

  /** The successor has claimed the offer of epoch 1 without a token, and has given it back. */
  static RoleRecord givenBackTo(String owner) {
    return record(owner, 3, RoleState.FREE, Optional.empty(), Optional.empty());
  }

  /** The owner has invited any replica to take its role. */
  public static RoleRecord invitedBy(String owner) {
    return invitedBy(owner, Optional.empty());
  }

  public static RoleRecord invitedBy(String owner, Optional<String> candidate) {
    return record(
        owner,
        1,
        RoleState.PUBLISHED,
        Optional.empty(),
        Optional.of(new Invitation(candidate, Optional.empty())));
  }

  /** The owner has stopped, and offers its role. */
  public static RoleRecord offered(String owner, String candidate) {
    return new RoleRecord(
        "maindb",
        Optional.empty(),
        Optional.empty(),
        owner(owner),
        1,
        "0",
        RoleState.HANDOVER,
        true,
        Optional.empty(),
        Instant.EPOCH,
        Optional.empty(),
        Optional.of(new Handover("0:0", candidate, Instant.EPOCH)),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        OptionalLong.empty());
  }

  private static RoleRecord record(
      String owner,
      long epoch,
      RoleState state,
      Optional<Previous> previous,
      Optional<Invitation> invitation) {
    return new RoleRecord(
        "maindb",
        Optional.empty(),
        Optional.empty(),
        owner(owner),
        epoch,
        "0",
        state,
        true,
        Optional.empty(),
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        previous,
        false,
        Optional.empty(),
        invitation,
        Map.of(),
        OptionalLong.empty());
  }

  private static Owner owner(String id) {
    return new Owner(id, "10.0.0." + id.substring(2), 5432);
  }
}
