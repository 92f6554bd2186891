package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What a primary's agent knows. None of it is valid after a reboot. For use by one thread, except
 * for the write lease, which any thread may use.
 */
public final class PrimaryState {
  private final WriteLease writes;
  private final Consumer<Optional<Saved>> store;
  private final Optional<Saved> inherited;
  private Optional<RoleRecord> record = Optional.empty();
  private Optional<Heartbeat> heartbeat = Optional.empty();
  private Set<Electorate> electorates = Set.of();
  private Told told = Told.NOTHING;
  private boolean disarming;

  /**
   * Who may take over because of one heartbeat.
   *
   * @param seconded see {@link Heartbeat#seconded()}
   */
  public record Electorate(Set<String> candidates, boolean seconded) {

    static Electorate of(Heartbeat heartbeat) {
      return new Electorate(heartbeat.candidates(), heartbeat.seconded());
    }

    static Set<String> union(Set<Electorate> all) {
      return all.stream()
          .flatMap(one -> one.candidates().stream())
          .collect(ImmutableSet.toImmutableSet());
    }
  }

  /**
   * What this node's heartbeats have said about its commits. Commits begin to wait for other
   * replicas only after a heartbeat that allows for it, so the last one sent is always true.
   *
   * @param replicas those that commits wait for, by the last heartbeat that was sent
   * @param quorum see {@link Heartbeat#quorum()}
   * @param deferring whether a heartbeat with deferred candidates may be the stored one
   */
  public record Told(Set<String> replicas, int quorum, boolean deferring) {
    public static final Told NOTHING = new Told(Set.of(), 0, false);

    private static Told by(Heartbeat last, boolean earlierOneDefers) {
      return new Told(
          last.synchronous().candidates(),
          last.synchronous().quorum(),
          earlierOneDefers || !last.deferred().candidates().isEmpty());
    }
  }

  /** What the next agent needs to go on without the table, and to know who has the commits. */
  public record Saved(
      RoleRecord record, Heartbeat heartbeat, Set<Electorate> electorates, Told told) {}

  /**
   * Creates the state of an agent that has just started.
   *
   * @param inherited what the last agent since the boot has saved
   * @param store saves the state for the next agent, and must not return while it still has an
   *     earlier value
   */
  public PrimaryState(
      WriteLease writes, Optional<Saved> inherited, Consumer<Optional<Saved>> store) {
    this.writes = writes;
    this.inherited = inherited;
    this.store = store;
  }

  boolean canResume(long now) {
    return inherited.isPresent() && !hasRecord() && writes.lasts(now);
  }

  /** Goes on where the last agent has ended, as if that agent had only been frozen. */
  void resume() {
    record = inherited.map(Saved::record);
    heartbeat = inherited.map(Saved::heartbeat);
    electorates = inherited.orElseThrow().electorates();
    told = inherited.orElseThrow().told();
    // Once the table is back, disarm and arm again: this agent's settings may differ.
    disarming = true;
  }

  /**
   * What the last agent has said about the commits. Empty if anybody has written the role record
   * since, because an operation by hand may have changed the data or the settings.
   */
  Optional<Told> lastTold(RoleRecord now) {
    return inherited.filter(last -> now.isStoredAs(Optional.of(last.record()))).map(Saved::told);
  }

  /** Whether a heartbeat with deferred candidates may be the stored one. */
  boolean mayDefer() {
    return told.deferring();
  }

  private void save() {
    store.accept(
        record.flatMap(own -> heartbeat.map(held -> new Saved(own, held, electorates, told))));
  }

  /** The write lease, which says until when the engine may accept writes. */
  public WriteLease writes() {
    return writes;
  }

  /** The role record as this node last wrote or read it. */
  RoleRecord record() {
    return record.orElseThrow();
  }

  /** Whether this node has ever seen a record that makes it the primary. */
  boolean hasRecord() {
    return record.isPresent();
  }

  /** The heartbeat lease as this node last wrote it; empty while it has no grant. */
  Optional<Heartbeat> heartbeat() {
    return heartbeat;
  }

  /** The token of the heartbeat lease that this node holds. */
  OptionalLong token() {
    return heartbeat.map(held -> OptionalLong.of(held.token())).orElse(OptionalLong.empty());
  }

  /** The candidates of every heartbeat that may have arrived. Each of them could take over. */
  Set<String> named() {
    return Electorate.union(electorates);
  }

  /** Like {@link #named}, but separately for each heartbeat. */
  Set<Electorate> electorates() {
    return electorates;
  }

  /** Whether this node has begun to write the record without its token and has no answer yet. */
  boolean isDisarming() {
    return disarming;
  }

  /** Whether automatic failover cannot take the role from this node, its record being as it is. */
  boolean isDisarmed() {
    return heartbeat.isEmpty() && !disarming && !RolePhase.isArmed(record());
  }

  /** Whether this is this node's last heartbeat, which the store has confirmed. */
  boolean isNamed(Heartbeat now) {
    return now.isStoredAs(heartbeat);
  }

  void onRecord(RoleRecord now) {
    record = Optional.of(now);
  }

  /** Called when the record has the token of this grant, or is in the zone and gets none. */
  void onGrant(Heartbeat grant, Set<String> candidates) {
    disarming = false;
    heartbeat = Optional.of(grant);
    told = Told.by(grant, false);
    electorates = Set.of(new Electorate(ImmutableSet.copyOf(candidates), false));
    save();
  }

  /** Lets failover be armed for a record that has been moved to the table during this grant. */
  void dropUnarmedGrant() {
    if (heartbeat.isPresent() && !disarming && !RolePhase.isArmed(record())) {
      heartbeat = Optional.empty();
      save();
    }
  }

  /** Called before a heartbeat is sent. */
  void onSending(Heartbeat next) {
    electorates = Sets.union(electorates, Set.of(Electorate.of(next))).immutableCopy();
    told = Told.by(next, told.deferring());
    save();
  }

  /** Called when so many candidates have given a waiver that none can take over. */
  void markWaived() {
    electorates = Set.of();
    save();
    writes.makeEndless();
  }

  /** Called when the store has confirmed a heartbeat. */
  void beat(Heartbeat arrived) {
    boolean narrows = electorates.size() > 1;
    heartbeat = Optional.of(arrived);
    electorates = Set.of(Electorate.of(arrived));
    told = Told.by(arrived, false);
    if (narrows) {
      // The next agent need not ask for waivers from those that this heartbeat has withdrawn.
      save();
    }
  }

  /** Called when the store holds an earlier heartbeat of this node, whose answer was lost. */
  void adoptEarlierHeartbeat(Heartbeat earlier) {
    heartbeat = Optional.of(earlier);
  }

  void beginDisarming() {
    disarming = true;
  }

  /** Called when the record has no token, so that automatic failover cannot take it over. */
  void markDisarmed(RoleRecord written) {
    record = Optional.of(written);
    heartbeat = Optional.empty();
    disarming = false;
    save();
    writes.makeEndless();
  }

  /** Called when another node has the role. */
  void onRoleLost() {
    disarming = false;
    writes.end();
  }
}
