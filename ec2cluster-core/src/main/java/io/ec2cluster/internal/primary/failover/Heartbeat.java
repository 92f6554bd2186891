package io.ec2cluster.internal.primary.failover;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Position;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The heartbeat lease as one write stored it. Immutable.
 *
 * @param version grows with each write; 0 if the heartbeat lease was never written
 * @param nonce a fresh text by which a writer recognises its own write
 * @param holder the node that sends the heartbeats; empty after it has given the heartbeat lease
 *     back
 * @param token the number of the grant; each new grant gets the next number
 * @param ttl how long the heartbeat lease must stay unchanged before a candidate may take it; this
 *     value applies to every node, whatever its own configuration says
 * @param since when the grant began, by the holder's wall clock; for people to read
 * @param candidates the nodes that may take the heartbeat lease
 * @param quorum how many of the candidates have to say how much data they have before one of them
 *     takes the heartbeat lease, so that it has every confirmed commit; 0 if commits wait for no
 *     replica
 * @param addresses where their engines are reached, HOST:PORT by instance id; replicas leave the
 *     pool when the primary dies, and could not be found there
 * @param paused until when no candidates are named, because a person has asked for that
 * @param minimumPosition the position that a candidate must have reached, if the engine reports
 *     positions
 * @param givenBackFor why its holder has given it back, if that was reported
 * @param handedOver the old primary's final position, if this grant began with a handover. Without
 *     positions it only marks the handover of a pair
 * @param seconded whether a candidate needs the agreement of another one's agent to take the
 *     heartbeat lease
 * @param deferred the replicas that have the holder's writes while none may take over on its
 *     silence: during a pause, and with synchronous commits also while the holder's server is
 *     stopped or an agent is missing
 * @param servedAgo how long before this write its writer last saw its own server answer as the
 *     primary; for people, and not passed on to the next write
 */
public record Heartbeat(
    long version,
    String nonce,
    Optional<String> holder,
    long token,
    Duration ttl,
    Instant since,
    Set<String> candidates,
    int quorum,
    Map<String, String> addresses,
    Optional<Instant> paused,
    Optional<Position> minimumPosition,
    Optional<TakeoverCause> givenBackFor,
    Optional<Position> handedOver,
    boolean seconded,
    CandidateSet deferred,
    Optional<Duration> servedAgo) {
  private static final String WORD = "failover";
  private static final Duration LEAST_MARGIN = Duration.ofSeconds(1);
  private static final int MARGIN = 10;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);
  private static final int IN_A_LENGTH = 5;

  public Heartbeat {
    candidates = ImmutableSet.copyOf(candidates);
    addresses =
        ImmutableMap.copyOf(
            Maps.filterKeys(addresses, Sets.union(candidates, deferred.candidates())::contains));
  }

  /** The heartbeat lease before any node has held it. */
  public static Heartbeat none() {
    return new Heartbeat(
        0,
        "",
        Optional.empty(),
        0,
        Duration.ZERO,
        Instant.EPOCH,
        Set.of(),
        0,
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        CandidateSet.NOBODY,
        Optional.empty());
  }

  /**
   * The next grant, which names no candidates yet. For the same holder the minimum position stays.
   */
  public Heartbeat granted(String newHolder, Duration newTtl, Instant now, String newNonce) {
    Optional<Position> kept = isHeldBy(newHolder) ? minimumPosition : Optional.empty();
    return nextGrant(newHolder, newTtl, paused, kept, Optional.empty(), now, newNonce);
  }

  /**
   * The next grant, for a candidate that takes over. It keeps the candidates, so that another one
   * can continue if the new holder dies.
   */
  Heartbeat takenOver(String newHolder, Instant now, String newNonce) {
    return nextGrant(newHolder, ttl, Optional.empty(), minimumPosition, handedOver, now, newNonce)
        .naming(CandidateSet.by(this), addresses);
  }

  /**
   * The next grant, for the node that the role is offered to.
   *
   * @param last the old primary's final position, if its engine reports one
   */
  Heartbeat handedTo(
      String newHolder,
      CandidateSet named,
      Map<String, String> newAddresses,
      Optional<Position> last,
      Instant now,
      String newNonce) {
    Optional<Position> markOfPair =
        Position.parse(TakeoverPriority.UNTOLD).filter(any -> named.candidates().size() == 1);
    return nextGrant(
            newHolder, ttl, Optional.empty(), last, last.or(() -> markOfPair), now, newNonce)
        .naming(named, newAddresses);
  }

  /**
   * The next grant, for the owner of an unfinished promotion. The minimum position and a pause
   * stay.
   *
   * @param naming the heartbeat whose candidates may take the new holder's place
   */
  Heartbeat resumed(
      String newHolder, Duration newTtl, Heartbeat naming, Instant now, String newNonce) {
    return nextGrant(newHolder, newTtl, paused, minimumPosition, handedOver, now, newNonce)
        .naming(CandidateSet.by(naming), naming.addresses);
  }

  /** The first write of the next grant. It names nobody. */
  private Heartbeat nextGrant(
      String newHolder,
      Duration newTtl,
      Optional<Instant> newPaused,
      Optional<Position> newMinimum,
      Optional<Position> newHandedOver,
      Instant now,
      String newNonce) {
    return new Heartbeat(
        version + 1,
        newNonce,
        Optional.of(newHolder),
        token + 1,
        newTtl,
        seconds(now),
        Set.of(),
        0,
        Map.of(),
        newPaused,
        newMinimum,
        Optional.empty(),
        newHandedOver,
        false,
        CandidateSet.NOBODY,
        Optional.empty());
  }

  private static Instant seconds(Instant now) {
    return now.truncatedTo(ChronoUnit.SECONDS);
  }

  /** The next heartbeat of the same grant, while commits wait for no replica. */
  public Heartbeat renewed(Set<String> newCandidates, String newNonce) {
    return renewed(newCandidates, 0, Map.of(), newNonce);
  }

  /** The next heartbeat of the same grant. */
  Heartbeat renewed(
      Set<String> newCandidates, int newQuorum, Map<String, String> newAddresses, String newNonce) {
    return nextWrite(holder, givenBackFor, paused, CandidateSet.NOBODY, newNonce)
        .with(new CandidateSet(newCandidates, newQuorum), newAddresses, minimumPosition, false);
  }

  /** The next heartbeat, which names nobody, so the holder's write lease has no end. */
  Heartbeat deferring(CandidateSet fit, Map<String, String> newAddresses, String newNonce) {
    return nextWrite(holder, givenBackFor, paused, fit, newNonce)
        .with(CandidateSet.NOBODY, newAddresses, minimumPosition, false);
  }

  /** The same write, which also says who has the holder's writes. */
  Heartbeat withDeferred(CandidateSet newDeferred, Map<String, String> newAddresses) {
    return new Heartbeat(
        version,
        nonce,
        holder,
        token,
        ttl,
        since,
        candidates,
        quorum,
        newAddresses,
        paused,
        minimumPosition,
        givenBackFor,
        handedOver,
        seconded,
        newDeferred,
        servedAgo);
  }

  /** The replicas that commits wait for, whether or not they may take over now. */
  CandidateSet synchronous() {
    return (candidates.isEmpty() ? deferred : CandidateSet.by(this)).ifSynchronous();
  }

  /** Whether one of these replicas is certain to have the holder's last confirmed commit. */
  public boolean hasLastCommitAmong(Set<String> instanceIds) {
    CandidateSet awaited = synchronous();
    return awaited.quorum() > 0
        && Sets.intersection(awaited.candidates(), instanceIds).size() >= awaited.quorum();
  }

  /**
   * Whether the deferred candidates may replace a holder in this state. The holder may have written
   * after its last heartbeat. So a holder that can start again is replaced only if its commits
   * waited for those candidates.
   */
  public boolean isAbandoned(OwnerLife life) {
    return !deferred.candidates().isEmpty()
        && (life == OwnerLife.DEAD || (life == OwnerLife.STOPPED && deferred.quorum() > 0));
  }

  /** The heartbeat lease as its holder would have given it back, had it named the deferred. */
  Heartbeat abandoned(String newNonce) {
    return renewed(deferred.candidates(), deferred.quorum(), addresses, newNonce)
        .givenBack(TakeoverCause.SILENT, newNonce);
  }

  private Heartbeat nextWrite(
      Optional<String> newHolder,
      Optional<TakeoverCause> cause,
      Optional<Instant> newPaused,
      CandidateSet newDeferred,
      String newNonce) {
    return new Heartbeat(
        version + 1,
        newNonce,
        newHolder,
        token,
        ttl,
        since,
        candidates,
        quorum,
        addresses,
        newPaused,
        minimumPosition,
        cause,
        handedOver,
        false,
        newDeferred,
        Optional.empty());
  }

  /** The same write with another minimum position. */
  Heartbeat withMinimumPosition(Position newMinimum) {
    return with(CandidateSet.by(this), addresses, Optional.of(newMinimum), seconded);
  }

  /** The same write, which does or does not demand another candidate's agreement. */
  Heartbeat seconded(boolean demanded) {
    return with(CandidateSet.by(this), addresses, minimumPosition, demanded);
  }

  /** The same write, for a comparison in which only these candidates count. */
  Heartbeat among(Set<String> counted) {
    return naming(new CandidateSet(counted, quorum), addresses);
  }

  private Heartbeat naming(CandidateSet named, Map<String, String> newAddresses) {
    return with(named, newAddresses, minimumPosition, seconded);
  }

  /**
   * Whether the candidates have to stop streaming, because the holder may wake up and confirm
   * commits.
   */
  boolean needsEndedStreams() {
    return seconded && quorum > 1 && holder.isPresent();
  }

  private Heartbeat with(
      CandidateSet named,
      Map<String, String> newAddresses,
      Optional<Position> newMinimum,
      boolean newSeconded) {
    return new Heartbeat(
        version,
        nonce,
        holder,
        token,
        ttl,
        since,
        named.candidates(),
        named.quorum(),
        newAddresses,
        paused,
        newMinimum,
        givenBackFor,
        handedOver,
        newSeconded,
        deferred,
        servedAgo);
  }

  /** The same write, which says when the writer's server was last seen serving. */
  public Heartbeat withServedAgo(Duration age) {
    return new Heartbeat(
        version,
        nonce,
        holder,
        token,
        ttl,
        since,
        candidates,
        quorum,
        addresses,
        paused,
        minimumPosition,
        givenBackFor,
        handedOver,
        seconded,
        deferred,
        Optional.of(age));
  }

  /**
   * The next write, which pauses failover until a moment, or ends the pause if none is given. This
   * write names no candidates, and the holder's later heartbeats keep the pause.
   */
  public Heartbeat paused(Optional<Instant> until, String newNonce) {
    // Only the holder knows whether commits still wait for its candidates: they may have waived.
    CandidateSet kept = candidates.isEmpty() || quorum > 0 ? deferred : CandidateSet.by(this);
    return nextWrite(holder, givenBackFor, until.map(Heartbeat::seconds), kept, newNonce)
        .with(CandidateSet.NOBODY, addresses, minimumPosition, false);
  }

  /** Whether a person has paused failover. */
  public boolean isPaused(Instant now) {
    return paused.isPresent() && now.isBefore(paused.get());
  }

  /** The heartbeat lease without a holder, so that the candidates need not wait. */
  Heartbeat givenBack(TakeoverCause cause, String newNonce) {
    return nextWrite(Optional.empty(), Optional.of(cause), paused, CandidateSet.NOBODY, newNonce);
  }

  /** Why a candidate takes over if this is the holder's last write. */
  public Optional<TakeoverCause> cause() {
    return holder.isPresent() ? Optional.of(TakeoverCause.SILENT) : givenBackFor;
  }

  /** Whether both are the same write. */
  public boolean isSameWrite(Heartbeat other) {
    return version == other.version && nonce.equals(other.nonce);
  }

  /** Whether a reading shows this very write. */
  public boolean isStoredAs(Optional<Heartbeat> stored) {
    return stored.isPresent() && isSameWrite(stored.get());
  }

  /** Whether both have the same holder and the same grant. */
  public boolean isSameGrant(Heartbeat other) {
    return token == other.token && holder.equals(other.holder);
  }

  /**
   * Whether this write came before the other one. If the item is lost, versions and tokens start
   * again, but with a later grant.
   */
  boolean precedes(Heartbeat other) {
    return version < other.version && token <= other.token && !since.isAfter(other.since);
  }

  /** Whether a replica is a candidate, or a deferred one. */
  public boolean names(String instanceId) {
    return candidates.contains(instanceId) || deferred.candidates().contains(instanceId);
  }

  /** Whether the given node holds the heartbeat lease. */
  public boolean isHeldBy(String instanceId) {
    return holder.equals(Optional.of(instanceId));
  }

  /**
   * How long the holder may accept writes after a heartbeat. This time ends before any candidate
   * may take the heartbeat lease, even if their clocks run at rates that differ by 2 %.
   */
  Duration writeLease() {
    Duration tenth = ttl.dividedBy(MARGIN);
    return ttl.minus(tenth.compareTo(LEAST_MARGIN) > 0 ? tenth : LEAST_MARGIN);
  }

  /** The time between two heartbeats of this heartbeat lease. */
  Duration interval() {
    return interval(ttl);
  }

  /** The time between two heartbeats: a fifth of {@code ttl}, but at most 2 s. */
  public static Duration interval(Duration ttl) {
    Duration part = ttl.dividedBy(IN_A_LENGTH);
    return part.compareTo(LONGEST_PAUSE) < 0 ? part : LONGEST_PAUSE;
  }

  /** The heartbeat lease in its stored form. */
  public StoredRecord stored(RecordKey key) {
    String text =
        Stream.of(
                Stream.of(WORD),
                holder.stream().map(id -> "holder=" + id),
                Stream.of("token=" + token, "after=" + ttl, "since=" + since),
                paused.stream().map(until -> "paused=" + until),
                candidates.stream().sorted(Comparator.naturalOrder()).map(id -> "candidate=" + id),
                addresses.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(place -> "place=" + place.getKey() + "/" + place.getValue()),
                quorum > 0 ? Stream.of("answers=" + quorum) : Stream.<String>empty(),
                minimumPosition.stream().map(least -> "floor=" + least.recorded()),
                givenBackFor.stream().map(cause -> "cause=" + cause.label()),
                servedAgo.stream().map(age -> "served-ago=" + age.toMillis()),
                handedOver.stream().map(last -> "handed-over=" + last.recorded()),
                deferred.candidates().stream().sorted().map(id -> "deferred=" + id),
                deferred.quorum() > 0
                    ? Stream.of("deferred-answers=" + deferred.quorum())
                    : Stream.<String>empty(),
                seconded ? Stream.of("seconded=true") : Stream.<String>empty())
            .flatMap(words -> words)
            .collect(Collectors.joining(" "));
    return new StoredRecord(key, text, version, nonce);
  }

  /**
   * Reads the stored form. Unknown keys are ignored, because they belong to later versions.
   *
   * @throws EnvironmentException if the record is not a heartbeat lease
   */
  public static Heartbeat of(StoredRecord stored) {
    List<String> words = Splitter.on(' ').splitToList(stored.value());
    try {
      ImmutableListMultimap<String, String> fields =
          words.stream()
              .skip(1)
              .map(word -> Splitter.on('=').limit(2).splitToList(word))
              .collect(
                  ImmutableListMultimap.toImmutableListMultimap(
                      pair -> pair.get(0), pair -> pair.get(1)));
      if (!words.get(0).equals(WORD)) {
        throw new IllegalArgumentException(words.get(0));
      }
      return new Heartbeat(
          stored.version(),
          stored.nonce(),
          fields.get("holder").stream().findFirst(),
          Long.parseLong(Iterables.getOnlyElement(fields.get("token"))),
          Duration.parse(Iterables.getOnlyElement(fields.get("after"))),
          Instant.parse(Iterables.getOnlyElement(fields.get("since"))),
          ImmutableSet.copyOf(fields.get("candidate")),
          fields.get("answers").stream().findFirst().map(Integer::parseInt).orElse(0),
          fields.get("place").stream()
              .map(place -> Splitter.on('/').limit(2).splitToList(place))
              .collect(ImmutableMap.toImmutableMap(pair -> pair.get(0), pair -> pair.get(1))),
          fields.get("paused").stream().findFirst().map(Instant::parse),
          position(fields.get("floor")),
          fields.get("cause").stream().findFirst().flatMap(TakeoverCause::of),
          position(fields.get("handed-over")),
          fields.containsKey("seconded"),
          new CandidateSet(
              ImmutableSet.copyOf(fields.get("deferred")),
              fields.get("deferred-answers").stream().findFirst().map(Integer::parseInt).orElse(0)),
          fields.get("served-ago").stream()
              .findFirst()
              .map(Longs::tryParse)
              .map(Duration::ofMillis));
    } catch (IllegalArgumentException
        | IndexOutOfBoundsException
        | DateTimeException
        | NoSuchElementException damage) {
      throw new EnvironmentException(
          "the record %s is no heartbeat lease that this version can read: found '%s', expected 'failover holder=… token=… after=PT… since=… candidate=…'. See who writes it"
              .formatted(stored.key(), stored.value()),
          damage);
    }
  }

  private static Optional<Position> position(List<String> values) {
    return values.stream().findFirst().map(text -> Position.parse(text).orElseThrow());
  }
}
