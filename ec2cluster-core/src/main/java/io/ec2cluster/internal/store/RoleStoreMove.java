package io.ec2cluster.internal.store;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.Weighted;
import io.ec2cluster.internal.os.text.Nonces;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Moves a cluster's records between zone and table. In both directions the item announces the move,
 * one write of the zone's TXT record commits it, and the item is then brought into line. Anybody
 * may repeat any step, and heartbeats go on meanwhile.
 */
public final class RoleStoreMove {

  /** The most rounds that a move may take. An undisturbed move takes three. */
  private static final int ROUNDS = 8;

  private final ZoneAndTable stores;

  RoleStoreMove(ZoneAndTable stores) {
    this.stores = stores;
  }

  /**
   * Announces a move to the table, unless the item has names already.
   *
   * @param record the plain role record; the move is called off if that changes before the commit
   */
  public void beginToTable(RecordSet record, RandomGenerator random) {
    for (int i = 0; i < ItemStore.ATTEMPTS; i++) {
      TableItem item =
          stores
              .items()
              .read()
              .orElseThrow(() ->
                  new RefusedException(
                      "the DynamoDB table %s has no heartbeat lease of %s: start the primary's agent, and wait until 'ec2cluster failover' shows one"
                          .formatted(stores.table(), stores.cluster())));
      // Never sent twice: a late copy could bring back a move that has ended.
      if (item.names().isPresent()
          || stores
              .within(ZoneAndTable.ONE_TRY)
              .items()
              .put(
                  Optional.of(item),
                  item.withNames(
                      StoredNames.moving(Nonces.fresh(random), record, stores.pools())))) {
        return;
      }
    }
    throw unfinished("others keep changing the heartbeat lease");
  }

  /**
   * Like {@link #beginToTable}, for a new cluster, which gets this heartbeat lease if it has none.
   */
  public void beginFounding(RecordSet record, StoredRecord lease, RandomGenerator random) {
    TableItem first =
        TableItem.plain(lease)
            .withNames(StoredNames.moving(Nonces.fresh(random), record, stores.pools()));
    // This write may be repeated, because nothing deletes the item.
    if (!stores.items().put(Optional.empty(), first) && !finish()) {
      beginToTable(record, random);
    }
  }

  /** Freezes an active item. Nobody can take the role then until the zone is written. */
  public void beginToZone() {
    Optional<StoredNames> active = stores.items().names().filter(StoredNames::isActive);
    if (active.isPresent()) {
      // Shows that the zone accepts these records, from this caller.
      new DnsMirror(stores).rewrite();
      stores.items().update(active.get(), names -> Optional.of(names.leaving()));
    }
  }

  /** Ends the move that is under way, if there is one. Returns whether the item decides then. */
  public boolean finish() {
    String obstacle = "Route 53 does not show what was written";
    for (int i = 0; i < ROUNDS; i++) {
      Optional<StoredNames> names = stores.items().names();
      if (names.isEmpty() || names.get().isActive()) {
        return names.isPresent();
      }
      try {
        advance(names.get());
      } catch (ChangeConflictException other) {
        obstacle = String.valueOf(other.getMessage());
      }
    }
    throw unfinished(obstacle);
  }

  private void advance(StoredNames names) {
    ZoneNames zone = ZoneNames.read(stores, names.pools());
    Optional<RecordFields> record = zone.record();
    boolean moving = names.form() == StoredNames.Form.MOVING;
    if (moving && record.map(RecordFields::set).orElse(names.record()).equals(names.record())) {
      stores
          .zone()
          .apply(
              zone.changeTo(
                  RecordFields.mirrorOf(names, stores.table()),
                  zone.pointers(),
                  "the role moves to the table"));
    } else if (record.isPresent() && !record.get().isMirrorOf(names)) {
      giveUp(names, record.get());
    } else if (moving) {
      // The pool was read after the commit, because a change of it does not make the commit fail.
      stores
          .items()
          .update(
              names,
              now ->
                  Optional.of(
                      now.activated(
                          ZoneNames.withoutStandIn(zone.pointers()), stores.time().now())));
    } else {
      stores
          .zone()
          .apply(
              zone.changeTo(
                  RecordFields.plainOf(names), names.pointers(), "the role moves to the zone"));
    }
  }

  /**
   * Removes the names from an item, because the zone has a plain record that no commit of its move
   * can replace. A listing may be outdated, so a write that changes nothing has to prove that.
   */
  void giveUp(StoredNames names, RecordFields record) {
    if (!record.isPlain()) {
      throw new ChangeConflictException(
          "found %s in Route 53; expected a plain role record or the copy of move %s. If the DynamoDB table was restored from a copy, delete its record %s and run 'ec2cluster lease move --to zone --force'"
              .formatted(record.set(), names.move(), stores.items().key()));
    }
    stores
        .zone()
        .apply(
            ChangeBatch.commented("ec2cluster: the role is in the zone")
                .replace(record.set(), record.set())
                .build());
    stores.items().update(names, any -> Optional.empty());
  }

  /**
   * What {@link #force} would make of the mirror.
   *
   * @param why what is wrong with the table
   * @param otherTable whether the mirror names another table than the one in use here
   * @param owner the primary's instance id, as far as the mirror knows
   * @param hosts where the owner and the pool's members are reached, by instance id
   */
  public record Rescue(
      String why, boolean otherTable, String owner, Map<String, String> hosts, ChangeBatch batch) {}

  /** Empty unless the zone has a mirror whose item is missing or cannot be read. */
  public Optional<Rescue> rescue(RandomGenerator random) {
    ZoneNames zone = ZoneNames.read(stores, stores.pools());
    if (zone.record().filter(RecordFields::isMirror).isEmpty()) {
      return Optional.empty();
    }
    RecordFields mirror = zone.record().orElseThrow();

    List<RecordSet> pointers = ZoneNames.withoutStandIn(zone.pointers());
    Map<String, String> hosts = new LinkedHashMap<>();
    pointers.forEach(set ->
        hosts.put(
            set.weighted().map(Weighted::setIdentifier).orElse(mirror.owner()),
            set.target().orElseThrow()));
    return stores
        .loss()
        .map(why ->
            new Rescue(
                why,
                !mirror.table().equals(stores.table()),
                mirror.owner(),
                hosts,
                zone.changeTo(
                    mirror.forcedPlain(Nonces.fresh(random)),
                    pointers,
                    "the role moves to the zone by force")));
  }

  /** Makes the mirror the authority, without the table. */
  public void force(Rescue rescue) {
    try {
      stores.zone().apply(rescue.batch());
    } catch (ChangeConflictException changed) {
      if (stores.record().filter(RecordFields::isPlain).isEmpty()) {
        throw new RefusedException(
            "the copy in Route 53 has just changed, so some node still reaches DynamoDB: run this there, without --force");
      }
    }
  }

  private EnvironmentException unfinished(String why) {
    return new EnvironmentException(
        "the move of %s is not finished: %s. Run 'ec2cluster lease move' again"
            .formatted(stores.cluster(), why));
  }
}
