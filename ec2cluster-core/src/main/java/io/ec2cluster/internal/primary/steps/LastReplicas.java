package io.ec2cluster.internal.primary.steps;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicas that this node had when it last ran as the primary: any of them may have data that
 * it lacks when it returns. One file holds the pool, which all but one leave while the primary is
 * down. Another holds the <em>outsiders</em>, which were connected without being in the pool. Each
 * has a line with id and host for a replica. An outsider whose id is not known has its host for
 * one.
 *
 * <p>A replica likewise notes its <em>peers</em>, which it must still find when the primary is
 * dead.
 */
public final class LastReplicas {
  /**
   * Dead peers make {@code promote} wait, so only the latest are kept beside the pool's members.
   */
  private static final int MOST_FORMER_PEERS = 8;

  private final StateFile peers;
  private final StateFile pool;
  private final StateFile outsiders;
  private final int port;

  public LastReplicas(OperationContext context, int port) {
    this.pool = NodeFile.REPLICAS.of(context);
    this.outsiders = NodeFile.OUTSIDERS.of(context);
    this.peers = NodeFile.PEERS.of(context);
    this.port = port;
  }

  /** Whether more than the host is known of a replica. */
  public static boolean isNamed(Member replica) {
    return !replica.instanceId().equals(replica.host());
  }

  public List<Member> pool() {
    return read(pool);
  }

  public List<Member> outsiders() {
    return read(outsiders);
  }

  public List<Member> peers() {
    return read(peers);
  }

  /** Keeps the earlier peers too: they may have left the pool because the primary has just died. */
  public void notePeers(List<Member> present) {
    List<String> earlier =
        peers
            .find()
            .orElse("")
            .lines()
            .filter(
                line -> present.stream().noneMatch(one -> line.startsWith(one.instanceId() + " ")))
            .limit(MOST_FORMER_PEERS)
            .toList();
    peers.write(text(present) + String.join("\n", earlier));
  }

  public void notePool(List<Member> replicas) {
    pool.write(text(replicas));
  }

  public void noteOutsiders(List<Member> replicas) {
    if (replicas.isEmpty()) {
      outsiders.delete();
    } else {
      outsiders.write(text(replicas));
    }
  }

  /** Called when this node becomes a replica, so that a later term does not inherit the notes. */
  void forget() {
    Stream.of(pool, outsiders).filter(StateFile::exists).forEach(StateFile::delete);
  }

  /** All noted replicas. */
  public List<Member> all() {
    return with(List.of());
  }

  /** All noted replicas, and these, which are newer. */
  public List<Member> with(List<Member> present) {
    return distinct(Stream.of(outsiders(), pool(), present).flatMap(List::stream));
  }

  /** The connected followers that are not among the members of the pool, as they would be noted. */
  public List<Member> outsidersAmong(List<Follower> followers, List<Member> members) {
    List<Member> known = with(members);
    return distinct(
        followers.stream()
            .filter(Follower::connected)
            .flatMap(follower -> identify(follower.instanceId(), known).stream())
            .filter(replica -> !members.contains(replica)));
  }

  /**
   * An engine calls a follower by its id, or else by {@code HOST:PORT}. One with another port is no
   * node of the cluster, but a tool that reads the stream.
   */
  private Optional<Member> identify(String name, List<Member> known) {
    String suffix = ":" + port;
    if (!name.endsWith(suffix)) {
      return known.stream().filter(member -> member.instanceId().equals(name)).findFirst();
    }
    String host = name.substring(0, name.length() - suffix.length());
    return known.stream()
        .filter(member -> member.host().equals(host))
        .findFirst()
        .or(() -> Optional.of(new Member(host, host, port)));
  }

  /** Sorts by id. Keeps the later of two with one id, and the named of two with one host. */
  public static List<Member> distinct(Stream<Member> replicas) {
    Map<String, Member> members = new TreeMap<>();
    replicas.forEach(member -> members.put(member.instanceId(), member));
    List.copyOf(members.values()).stream()
        .filter(LastReplicas::isNamed)
        .forEach(named -> members.remove(named.host()));
    return ImmutableList.copyOf(members.values());
  }

  private List<Member> read(StateFile file) {
    return distinct(
        file.find()
            .orElse("")
            .lines()
            .map(Splitter.on(' ')::splitToList)
            .filter(words -> words.size() == 2)
            .map(words -> new Member(words.get(0), words.get(1), port)));
  }

  private static String text(List<Member> replicas) {
    return replicas.stream()
        .map(member -> member.instanceId() + " " + member.host() + "\n")
        .sorted()
        .collect(Collectors.joining());
  }
}
