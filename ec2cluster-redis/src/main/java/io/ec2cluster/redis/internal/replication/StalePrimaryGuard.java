package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.redis.internal.format.ReplicationHistory;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.AcceptedData;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes sure that a primary does not start from files that are older than its replicas' data, which
 * they would give up for them. Files that may lack writes are started only if every known replica
 * has answered, and is proven to have no more or has kept its data aside: see {@link PrimaryFiles}.
 */
public final class StalePrimaryGuard {
  /** Only a silent node itself knows whether it has rejoined: it may never have been noted here. */
  private static final String MAY_BE_FORMER_PRIMARIES =
      "Run 'ec2cluster init' on each of these nodes, then here. A replica starts its server, and"
          + " then waits for this node. A former primary that has not rejoined waits with its"
          + " server down: if only such nodes are left, waiting does not help. They keep their own"
          + " files aside when they rejoin";

  private static final String DURING_PROMOTION =
      "Start any replica that does not answer. Then run 'ec2cluster promote' on the replica with"
          + " the most data, or here again if none has more than this node";

  private record Objection(String finding, String advice) {}

  private final Server server;
  private final KnownReplicas known;

  public StalePrimaryGuard(Server server) {
    this.server = server;
    this.known = new KnownReplicas(server);
  }

  /**
   * Why the stopped server must not start as the primary, and what to do; empty if it may.
   *
   * @param former replicas that may have left the pool since
   */
  public Optional<String> findRefusal(List<Member> former) {
    if (needsNoReplicas()) {
      return Optional.empty();
    }
    Optional<String> unloadable =
        unloadable()
            .flatMap(why ->
                successor(former)
                    .map(sound ->
                        "the server cannot load its files (%s), and %s has the data. %s"
                            .formatted(why, sound, promotion(sound.instanceId()))));
    if (unloadable.isPresent()) {
      return unloadable;
    }
    List<Member> listed = withPool(former);
    List<Member> replicas = known.including(listed);
    if (replicas.isEmpty()) {
      return unknownReplicas();
    }
    // During a promotion 'init' and 'lease release' are refused, and the caller knows what is not.
    return compare(replicas, listed)
        .map(objection ->
            objection.finding() + (known.isPromoting() ? "" : ". " + objection.advice()));
  }

  private List<Member> withPool(List<Member> former) {
    return Stream.concat(former.stream(), server.pool().stream()).toList();
  }

  /** The replica with most data, if all have answered and it goes before the files here. */
  public Optional<Member> successor(List<Member> former) {
    List<ReplicaData> holders = new ArrayList<>();
    List<Member> silent = new ArrayList<>();
    List<Member> listed = withPool(former);
    PrimaryFiles own = PrimaryFiles.of(server);
    for (Member member : known.including(listed)) {
      Optional<ReplicaData> data = ReplicaData.ask(server, member);
      if (data.isEmpty()) {
        silent.add(member);
      }
      data.filter(one -> one.info().knowsPosition() || one.info().keys() > 0)
          .ifPresent(holders::add);
    }
    return holders.stream()
        .filter(one -> holders.stream().allMatch(one::supersedes))
        .findFirst()
        .filter(best -> goesBefore(best, own))
        .filter(best ->
            silent.stream()
                .filter(member -> !known.isAheadOf(best, member, listed))
                .noneMatch(member ->
                    isAwaited(member, listed, own.logged() || !best.info().hasNeverLinked())))
        .map(ReplicaData::member);
  }

  /** A link to the predecessor says nothing about the writes that this node has taken since. */
  private boolean goesBefore(ReplicaData replica, PrimaryFiles own) {
    boolean empty = server.persistence().isEmpty() && server.unreadData().isEmpty();
    return empty
        || (unloadable().isPresent() && keptUp(replica, own))
        || (own.yieldsTo(replica, server.context().time().now())
            && (own.isComparableWith(replica) || !known.followsPredecessor(replica)));
  }

  /** Without automatic failover, a person chooses between a repair and a replica. */
  private Optional<String> unloadable() {
    return server.context().settings().failover() == FailoverPolicy.AUTOMATIC
        ? UnloadableFiles.find(server)
        : Optional.empty();
  }

  /** A repair of the files would lose less than a replica that had been away for long. */
  private boolean keptUp(ReplicaData replica, PrimaryFiles own) {
    return replica.kept().filter(time -> !own.isLaterThan(time)).isPresent()
        || TableHeartbeatStore.of(server.context())
            .read()
            .filter(last -> last.names(replica.member().instanceId()))
            .isPresent();
  }

  /** The refusal during a promotion, whose former primary is not asked: it is known to be gone. */
  public Optional<String> findRefusalAgainst(List<Member> replicas) {
    return needsNoReplicas()
        ? Optional.empty()
        : compare(replicas, replicas)
            .map(objection -> objection.finding() + ". " + DURING_PROMOTION);
  }

  /** A server without keys is the matter of {@link EmptyPrimaryGuard}. */
  private boolean needsNoReplicas() {
    return server.isRunning()
        || server.persistence().isEmpty()
        || server.stopped().isPresent()
        || new AcceptedData(server).isAccepted();
  }

  /**
   * Without a pool there may be replicas that nobody has listed. A primary notes its position in
   * its file only while it has replicas, and an hour longer, so a file without one proves nothing.
   */
  private Optional<String> unknownReplicas() {
    if (server.context().settings().dns().replicaName().isPresent() || !server.mayLackWrites()) {
      return Optional.empty();
    }
    boolean mayHaveSome =
        server
            .settings()
            .replicasExpected()
            .map(count -> count > 0)
            .orElse(!known.areListedByTheBackEnd());
    return mayHaveSome || new DivergenceCheck(server).known().isPresent()
        ? Optional.of(
            found()
                + "; which replicas there are is not known, because dns.replica-name is not set. "
                + promotion("the one with the most data")
                + ". If there are none, run 'ec2cluster init --accept-data-loss', and set"
                + " 'redis.replicas-expected: 0'")
        : Optional.empty();
  }

  private Optional<Objection> compare(List<Member> replicas, List<Member> listed) {
    PrimaryFiles own = PrimaryFiles.of(server);
    List<ReplicaData> ahead = new ArrayList<>();
    List<Member> silent = new ArrayList<>();
    List<String> findings = new ArrayList<>();
    for (Member member : replicas) {
      Optional<ReplicaData> data = ReplicaData.ask(server, member);
      if (data.isPresent() && !own.mayReplace(data.get())) {
        ahead.add(data.get());
        findings.add(described(member, data.get().info()));
      } else if (data.isEmpty() && own.mayLackWrites() && isAwaited(member, listed, own.logged())) {
        silent.add(member);
        findings.add(member + " has not said what it has");
      }
    }
    if (findings.isEmpty()) {
      return Optional.empty();
    }
    String advice =
        ahead.isEmpty()
                && silent.stream().noneMatch(member -> KnownReplicas.isAmong(member, listed))
            ? MAY_BE_FORMER_PRIMARIES
            : advice(ahead);
    return Optional.of(new Objection(found() + "; " + String.join("; ", findings), advice));
  }

  /**
   * Whether a silent member holds the start up. The former primary waits for this node, so neither
   * would ever start. Append-only files lack only what {@code appendfsync} had not flushed, and the
   * former primary keeps its own files when it rejoins. This needs automatic failover, because only
   * then is it certain that a former primary is noted as a replica soon after it has rejoined.
   *
   * @param recent whether the next primary has append-only files, or has never stopped running
   */
  private boolean isAwaited(Member silent, List<Member> listed, boolean recent) {
    boolean automatic = server.context().settings().failover() == FailoverPolicy.AUTOMATIC;
    return !known.isTerminated(silent)
        && !(automatic && recent && known.isPredecessor(silent, listed));
  }

  private String found() {
    return "this primary would start from data that may be older than its replicas' (%s%s), and they would give up theirs"
        .formatted(
            server.persistence().description(),
            new DivergenceCheck(server)
                .known()
                .map(at -> ", at " + ReplicationHistory.of(at).position().text())
                .orElse(""));
  }

  private static String described(Member member, ServerInfo info) {
    return "%s has %s keys%s"
        .formatted(
            member,
            info.keys(),
            info.knowsPosition() ? ", at " + ReplicationHistory.of(info).position().text() : "");
  }

  private static String advice(List<ReplicaData> ahead) {
    return ahead.stream()
        .max(
            Comparator.<ReplicaData>comparingLong(holder -> holder.info().offset())
                .thenComparingLong(holder -> holder.info().keys()))
        .map(best -> promotion(best.member().instanceId()))
        .orElse("Bring the replicas back, then run 'ec2cluster init' here");
  }

  private static String promotion(String replica) {
    return "Unless a replica takes over automatically, run 'ec2cluster lease release' here, 'ec2cluster promote' on %s, and 'ec2cluster rejoin' here"
        .formatted(replica);
  }
}
