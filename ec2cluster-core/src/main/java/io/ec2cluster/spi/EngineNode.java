package io.ec2cluster.spi;

import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A role engine on this node. Methods that return steps do not act: a step acts, and reads its
 * assignment, only when the plan runs. Every step checks before it acts, so it can be repeated.
 */
public interface EngineNode {
  /** The port on which other nodes reach the engine. */
  int port();

  /**
   * The data on this node. Reading it starts and changes nothing.
   *
   * @throws io.ec2cluster.Ec2ClusterException if the data cannot be read; never returns {@link
   *     NodeData.Kind#EMPTY} in that case
   */
  NodeData data();

  /** Whether the engine is running now, and in which role. */
  Probe probe();

  /**
   * Why this replica should not serve readers now, for example because of its lag; empty if it is
   * fit, which is the default. Called before the replica joins the replica pool.
   */
  default Optional<String> unfitForReaders() {
    return Optional.empty();
  }

  /**
   * Why no new cluster may be founded with these settings, and what to do. {@code init} then ends
   * with exit code 2. Empty by default, and for a server that has data: its clients must keep it,
   * so name the same in {@link #nodeFindings}.
   */
  default Optional<String> whyUnsafeToFound() {
    return Optional.empty();
  }

  /**
   * Prepares the data and the settings for a role: an empty data set for a founding primary, a copy
   * for a replica.
   */
  List<Step> prepare(Role role, Supplier<Assignment> assignment);

  /**
   * Starts the engine in a role. The steps run for a primary only while this node holds the role
   * record.
   */
  List<Step> start(Role role, Supplier<Assignment> assignment);

  /**
   * Proves that the engine has its role: a primary answers and accepts writes, a replica follows
   * its primary.
   */
  List<Step> verify(Role role, Supplier<Assignment> assignment);

  /**
   * Promotes a running replica to primary and proves that it accepts writes. Also prepares what the
   * other members need to follow it ({@link Assignment#members()}).
   */
  List<Step> promote(Supplier<Assignment> assignment);

  /**
   * Steps that make a promotion short, such as a question to a slow service. The candidate's agent
   * runs them in a handover while the primary still serves, and while heartbeats are missing. They
   * must leave the engine as it is: there may be no promotion, or one that does not wait for them.
   * None by default.
   */
  default List<Step> preparePromotion() {
    return List.of();
  }

  /**
   * The last steps of a promotion. They run after the publication, from which on the replicas
   * follow. A failure is only reported. None by default.
   */
  default List<Step> finishPromotion() {
    return List.of();
  }

  /** Prepares a stopped primary to become a replica of another primary. */
  List<Step> demote(Supplier<Assignment> assignment);

  /**
   * Prepares a stopped former primary, whose data may have diverged, to become a replica. The same
   * as {@link #demote} by default.
   */
  default List<Step> rejoin(Supplier<Assignment> assignment, Rejoining how) {
    return demote(assignment);
  }

  /**
   * Makes a running replica follow the primary of the assignment, without a restart if possible. By
   * default the replica is prepared, started and verified again.
   */
  default List<Step> follow(Supplier<Assignment> assignment) {
    return Stream.of(
            prepare(Role.REPLICA, assignment),
            start(Role.REPLICA, assignment),
            verify(Role.REPLICA, assignment))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Steps that make the stop before a handover short and lossless, such as a checkpoint. They run
   * while the primary is still running. None by default.
   */
  default List<Step> prepareHandover() {
    return List.of();
  }

  /**
   * The state of this node's own engine. If the engine is proven stopped, the position is the final
   * one, read from its files: no acknowledged change lies beyond it. By default the position is
   * unknown. Override it together with {@link #standingOf} and, for failover, {@link #followers}.
   */
  default Standing standing() {
    return Standing.untold("this engine does not report its position");
  }

  /**
   * The state of another member's engine, asked over the network within 4 seconds. Does not throw
   * if the member does not answer. By default the state is unknown.
   *
   * <p>If {@link #asksAtOnce()} returns true, this method is called from several threads in
   * parallel, one for each member, because the failure of an availability zone can take down
   * several members together.
   */
  default Standing standingOf(Member member) {
    return Standing.untold("this engine cannot query other members");
  }

  /**
   * Whether {@link #standingOf} may be called from several threads in parallel. False by default,
   * because an engine may not support it; members are then asked one after the other. If true,
   * {@code status} also interrupts a {@link #probe} that takes long.
   */
  default boolean asksAtOnce() {
    return false;
  }

  /**
   * The replicas that follow this node's engine while it runs as the primary; empty by default. If
   * the engine reports its {@link #standing}, only these may take over automatically.
   */
  default List<Follower> followers() {
    return List.of();
  }

  /**
   * The instance ids of the replicas that are connected to the primary on another node, asked over
   * the network within 4 seconds. This lets every node see who follows the primary. Empty if that
   * is unknown, which is the default.
   */
  default Optional<Set<String>> followersOf(Member primary) {
    return Optional.empty();
  }

  /**
   * The instance ids of the replicas for which a primary, perhaps this node, keeps something, such
   * as a replication slot, although they are not connected; asked within 4 seconds. Empty by
   * default, and if the primary does not answer.
   */
  default Set<String> absentFollowersOf(Member primary) {
    return Set.of();
  }

  /**
   * Whether this node may start as the primary without data although it was published with data.
   * Called if {@link #data()} is {@link NodeData.Kind#EMPTY}. An engine whose replicas would copy
   * the empty data set, and so lose their own, checks them first. Empty if the engine never starts
   * this way, which is the default.
   *
   * @param others the other members that are listed in the zone
   */
  default Optional<EmptyReturn> emptyReturn(List<Member> others) {
    return Optional.empty();
  }

  /**
   * Why the init system must not start the engine as a primary with the present data: {@code init}
   * has to prepare something first, or to refuse. Empty by default.
   */
  default Optional<String> startsByInitAlone() {
    return Optional.empty();
  }

  /**
   * Why this node, the published primary, must not start with the data that it has, and what to do
   * instead. An engine whose replicas would copy older data, and so lose their own, checks them.
   * Asked before the role record is written, so that a replica can still take over. Empty by
   * default.
   *
   * @param replicas those that were in the pool, or among the {@link #followers}, when this node
   *     last ran as the primary. One whose id is not known has its host for an id
   */
  default Optional<String> outdatedReturn(List<Member> replicas) {
    return Optional.empty();
  }

  /**
   * For a stopped primary that must not start: the replica that has more data than this node's
   * files, and no less than any other, as far as that can be known. With {@code failover:
   * automatic} the agent offers it the role. Empty by default.
   *
   * @param replicas as for {@link #outdatedReturn}, without those whose id is not known
   */
  default Optional<Member> successor(List<Member> replicas) {
    return Optional.empty();
  }

  /**
   * Whether the {@link #successor} has lost its memory too, and holds only what its files held. It
   * is then offered the role even if it lacks what the last heartbeat recorded, because no node has
   * that any more. False by default, and if it does not answer.
   */
  default boolean hasRestarted(Member replica) {
    return false;
  }

  /**
   * How far the files of this stopped engine go, if they may lack confirmed writes. A primary that
   * starts below its last heartbeat's position reports the loss. Empty by default.
   */
  default Optional<Position> savedPosition() {
    return Optional.empty();
  }

  /**
   * Prepares this running replica for the return of its primary, which does not answer, for example
   * by keeping its data aside. Run again and again, so the steps must be short. None by default.
   */
  default List<Step> prepareForReturn() {
    return List.of();
  }

  /**
   * Makes this node's engine, the primary, wait for some of these replicas at each commit. The
   * settings' {@code synchronousReplicas()} says for how many; the method is called only if that is
   * more than 0 and the engine {@link #canSynchronise}. No steps by default.
   *
   * @param instanceIds supplies the replicas that may be waited for; called when the step runs
   */
  default List<Step> synchronise(Supplier<Set<String>> instanceIds) {
    return List.of();
  }

  /**
   * Whether {@link #synchronise} makes commits wait, so that a commit that was confirmed is on as
   * many replicas. With {@code failover: automatic} commits then wait for one replica unless the
   * settings say otherwise, and the agent keeps the list of these replicas. False by default.
   */
  default boolean canSynchronise() {
    return false;
  }

  /**
   * In place of {@link #synchronise} while commits are to wait for no replica. Run again and again
   * on the primary. No steps by default.
   *
   * @param instanceIds supplies the members of the replica pool; called when the step runs
   */
  default List<Step> replicateAsynchronously(Supplier<Set<String>> instanceIds) {
    return List.of();
  }

  /**
   * The connected replicas that have not confirmed all that this primary has on its disk, each with
   * the offset that it has confirmed. Synchronous commits stop waiting for a replica whose offset
   * stands still. Empty by default, and a silent replica is then noticed only after some seconds.
   */
  default Map<String, Long> unconfirmedFollowers() {
    return Map.of();
  }

  /**
   * Why a takeover can lose a commit although it has waited for a replica, and what to do. Turning
   * automatic failover on is then refused, unless commits wait for none. Empty by default.
   */
  default Optional<String> whyTakeoverLosesCommits() {
    return Optional.empty();
  }

  /**
   * Keeps this running replica from receiving, and so from confirming, anything more until it is
   * told to {@link #follow} or is promoted. With synchronous replicas the candidates do this before
   * a takeover, because a frozen primary may wake up. No steps by default.
   */
  default List<Step> stopStreaming() {
    return List.of();
  }

  /**
   * Waits until this running replica can leave without harm to the primary of the assignment. No
   * steps by default.
   *
   * @throws io.ec2cluster.DeadlineException from a step, if the primary still needs the replica at
   *     the deadline
   */
  default List<Step> detach(Supplier<Assignment> assignment) {
    return List.of();
  }

  /**
   * Makes the primary of the assignment forget a member that has left, and release what it keeps
   * for that member. No steps by default.
   */
  default List<Step> forget(String instanceId, Supplier<Assignment> assignment) {
    return List.of();
  }

  /**
   * Whether this node's data proves that its engine, which is proven stopped, was never promoted.
   * Only then can a promotion be given back. Derived from {@link #data()} by default.
   */
  default boolean isProvenReplica() {
    return data().madeFor().equals(Optional.of(Role.REPLICA));
  }

  /**
   * The argument vector with which a person on this node connects to its running engine, such as
   * {@code psql -h /run/postgresql}; without secrets. It ends the text output of the commands that
   * give a node its role. Empty by default.
   */
  default List<String> client() {
    return List.of();
  }

  /**
   * The argument vector of a command that kills this node's engine at once, without asking it or
   * anybody else; exit code 0 says that nothing was left to kill. Automatic failover runs it when
   * another node may take over, even while the agent is frozen. Empty if there is none, which is
   * the default: no other node then takes over automatically from this one. {@link
   * io.ec2cluster.host.ServerKill} makes one for servers with a directory of their own.
   */
  default List<String> killCommand() {
    return List.of();
  }

  /**
   * Whether the engine, which does not run, has ended without being stopped in order. Automatic
   * failover replaces or restarts such an engine, and leaves one alone that somebody has stopped.
   * False by default.
   */
  default boolean hasCrashed() {
    return false;
  }

  /**
   * Whether the running primary is writing its log to disk at this moment. If that lasts while its
   * position stands still, the disk has stalled and a replica takes over. False by default.
   */
  default boolean awaitsDisk() {
    return false;
  }

  /**
   * Whether the running primary refuses writes because it cannot write to its disk. Asked only
   * while its {@link #standing} has a problem. If that lasts, a replica takes over. False by
   * default.
   */
  default boolean hasDiskError() {
    return false;
  }

  /**
   * How the running primary refuses every new client, if that is because its files are damaged.
   * Limits, access rules and passwords are no damage. Asked every 10 s; if the answer lasts, a
   * replica takes over. Empty by default.
   */
  default Optional<String> damage() {
    return Optional.empty();
  }

  /**
   * Why this running replica can never catch up with a primary, for example because that has
   * removed the log which it needs. Empty unless this is proven, which is the default. With {@code
   * failover: automatic} the agent then gives it a fresh copy, by {@link #rejoin}.
   */
  default Optional<String> needsCopy(Member primary) {
    return Optional.empty();
  }

  /**
   * How many commits only this former primary had, once the steps of {@link #rejoin} have found
   * that out. {@code failover show} lists it with the takeover. Empty by default.
   */
  default OptionalLong lostCommits() {
    return OptionalLong.empty();
  }

  /**
   * The files and folders that {@link #rejoin} has kept aside. Each name ends with the time of
   * that, such as {@code -20260131T235900Z}; {@code data prune} deletes the old ones. None by
   * default.
   */
  default List<Path> keptAside() {
    return List.of();
  }

  /**
   * The directories in which the engine keeps data, the main one first. {@code status} and the
   * agent watch the room on their disks. The main one, which need not exist, also tells the servers
   * of several clusters on one machine apart. Called every few seconds. None by default: {@link
   * #port} tells them apart then.
   */
  default List<Path> dataDirectories() {
    return List.of();
  }

  /**
   * The directories that a promotion writes to. A replica is no candidate for automatic failover
   * while one of them is full or read-only. The {@link #dataDirectories} by default.
   */
  default List<Path> promotionDirectories() {
    return dataDirectories();
  }

  /**
   * What makes a running primary, perhaps this node, refuse writes or will soon, apart from its
   * disks; asked within 4 seconds. {@code status} shows problems as problems, and warnings and what
   * was not checked as notices. None by default.
   */
  default List<Finding> writeFindings(Member primary) {
    return List.of();
  }

  /**
   * The failed health checks that any node can find by asking the servers, each within 4 seconds.
   * By default the {@link #writeFindings}.
   *
   * @param primary the primary, which is running
   * @param replicas the replicas that answer
   */
  default List<HealthFinding> clusterFindings(Member primary, List<Member> replicas) {
    return HealthFinding.of(
        writeFindings(primary), HealthCheck.WRITES_REFUSED, HealthCheck.WRITES_AT_RISK);
  }

  /**
   * The failed health checks that only this node can find, such as those of its files. The messages
   * do not name the node. Every {@code status} in the cluster calls this, so it has to be quick.
   * None by default.
   */
  default List<HealthFinding> nodeFindings() {
    return List.of();
  }

  /**
   * The passwords by reference that a node needs, by the settings that name them. None by default.
   */
  default Map<String, PasswordReference> passwordReferences() {
    return Map.of();
  }

  /** How clients are sent away from a former primary. Empty by default: they stay connected. */
  default Optional<ClientSessions> clientSessions() {
    return Optional.empty();
  }

  /** Stops the engine. The last step fails unless the engine is proven stopped. */
  List<Step> stop();

  /**
   * Stops the primary as far as a handover needs: it accepts no write until it is started or
   * promoted, and {@link #standing} gives its final position. The same as {@link #stop} by default.
   *
   * <p>The server's process may stay, to keep its data in memory. It must then act as a stopped
   * primary: {@link #probe} reports {@link Probe.Running#NO}, other members find it silent, and
   * only {@link #stop} ends it. See also {@link RoleEngine#restartsInHandover}.
   */
  default List<Step> stopWrites() {
    return stop();
  }

  /**
   * Finishes what {@link #stopWrites} has left for later, when clients no longer wait. Afterwards
   * the engine can be started in either role. No steps by default.
   */
  default List<Step> finishStop() {
    return List.of();
  }

  /** How changed settings reach the running server. Empty by default: {@code reload} is refused. */
  default Optional<Maintenance> maintenance() {
    return Optional.empty();
  }

  /**
   * The connection poolers in front of the primary. Nothing is asked yet. None by default.
   *
   * @param members the hosts of the members, for a pooler that runs on each of them
   */
  default List<Pooler> poolers(Set<String> members) {
    return List.of();
  }

  /** The pooler that the engine can run on each member, also while it is off. None by default. */
  default Optional<ManagedPooler> managedPooler() {
    return Optional.empty();
  }

  /** How this cluster is told to send its clients to another one. Empty by default. */
  default Optional<Forwarding> forwarding() {
    return Optional.empty();
  }
}
