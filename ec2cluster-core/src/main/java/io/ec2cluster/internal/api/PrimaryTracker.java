package io.ec2cluster.internal.api;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.internal.failover.Topology;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.internal.util.Backoff;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the primary by asking every known agent, each on its own thread because a dead machine is
 * silent. The highest epoch wins. The zone is read at the start, and afterwards only while no agent
 * vouches for the primary. Thread-safe.
 */
final class PrimaryTracker {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryTracker.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  /**
   * The mean pause between two readings, of two requests each. A hundred applications so stay below
   * one request a second, of the five that Route 53 allows an account.
   */
  private static final Duration ZONE_PAUSE = Duration.ofMinutes(4);

  /** After this time a member is forgotten that does not answer, and that no agent names. */
  private static final Duration FORGET_AFTER = Duration.ofMinutes(10);

  private static final int MOST_MEMBERS = 100;

  private final OperationContext context;
  private final Function<Member, Optional<Topology>> agents;
  private final Time time;
  private final Set<Thread> threads = new HashSet<>();
  private final Map<String, KnownAgent> members = new TreeMap<>();
  private final Map<String, Topology> answers = new HashMap<>();
  private Optional<Primary> primary = Optional.empty();
  private List<Replica> pool = List.of();
  private boolean read;
  private boolean unpublished;
  private boolean stopped;

  /** A member, and when it last answered or was named. */
  private record KnownAgent(Member member, long at) {}

  PrimaryTracker(OperationContext context, Function<Member, Optional<Topology>> agents) {
    this.context = context;
    this.agents = agents;
    this.time = context.time();
  }

  synchronized void start() {
    spawn("zone", this::followZone);
  }

  /** Interrupts its threads. One that waits for a silent agent ends within two seconds. */
  synchronized void stop() {
    stopped = true;
    threads.forEach(Thread::interrupt);
  }

  /** Whether the zone or an agent has answered. */
  synchronized boolean knows() {
    return read || primary.isPresent();
  }

  /** Empty also while all agents that answer, or else the zone, say that none is published. */
  synchronized Optional<Primary> primary() {
    boolean none =
        answers.isEmpty()
            ? unpublished
            : answers.values().stream().allMatch(answer -> answer.primary().isEmpty());
    return none ? Optional.empty() : primary;
  }

  private synchronized Optional<Primary> latest() {
    return primary;
  }

  /** Waits for a primary other than this one. */
  synchronized Primary awaitOther(Optional<Primary> last) throws InterruptedException {
    while (primary.isEmpty() || primary.equals(last)) {
      wait();
    }
    return primary.get();
  }

  /** By their agents' word; if none answers, as the zone listed them. */
  synchronized List<Replica> replicas() {
    return answers.isEmpty()
        ? pool
        : members.values().stream()
            .map(KnownAgent::member)
            .filter(member -> isReader(answers.get(member.instanceId())))
            .map(member -> new Replica(member.instanceId(), member.host(), member.port()))
            .toList();
  }

  private static boolean isReader(@Nullable Topology answer) {
    return answer != null && answer.servesReaders();
  }

  private void followZone() throws InterruptedException {
    boolean found = false;
    for (int round = 1; ; round++) {
      if (!isVouchedFor()) {
        readZone();
      }
      found = found || latest().isPresent();
      Duration pause = found ? ZONE_PAUSE : Backoff.delay(Duration.ofSeconds(2), ZONE_PAUSE, round);
      // The pause runs on while agents answer, or all applications would read at the same moment.
      time.sleep(pause.dividedBy(2).plusNanos(context.random().nextLong(pause.toNanos())));
    }
  }

  private synchronized boolean isVouchedFor() {
    return read
        && answers.values().stream()
            .anyMatch(answer -> answer.servesWriters() && answer.primary().equals(primary));
  }

  private boolean isNamedByAnAgent() {
    return answers.values().stream().anyMatch(answer -> answer.primary().equals(primary));
  }

  private void readZone() {
    Optional<Primary> before = latest();
    try {
      Optional<RoleRecord> record = RoleSteps.lease(context).view().record();
      List<Replica> replicas = WatchedCluster.replicas(context, record);
      synchronized (this) {
        read = true;
        pool = replicas;
        unpublished = primary.equals(before) && Topology.published(record).isEmpty();
        record.ifPresent(found -> add(PoolMembers.of(found.owner())));
        replicas.forEach(one -> add(new Member(one.instanceId(), one.host(), one.port())));
        if (primary.equals(before)
            && !isNamedByAnAgent()
            && Topology.published(record).isPresent()) {
          // A zone that was made anew counts its epochs from the start.
          primary = Optional.empty();
        }
        Topology.published(record).ifPresent(found -> offer(found, true));
      }
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      LOG.warn("the role record cannot be read, and is tried again: {}", failed.getMessage());
    }
  }

  private void followAgent(String id) throws InterruptedException {
    for (Optional<Member> member = find(id); member.isPresent(); member = find(id)) {
      onAnswer(member.get(), agents.apply(member.get()));
      time.sleep(POLL_INTERVAL);
    }
  }

  private synchronized Optional<Member> find(String id) {
    KnownAgent known = members.get(id);
    if (known == null
        || (!answers.isEmpty() && time.nanos() - known.at() > FORGET_AFTER.toNanos())) {
      members.remove(id);
      answers.remove(id);
      return Optional.empty();
    }
    return Optional.of(known.member());
  }

  private synchronized void onAnswer(Member member, Optional<Topology> answer) {
    if (answer.isEmpty()) {
      answers.remove(member.instanceId());
      return;
    }
    answers.put(member.instanceId(), answer.get());
    members.put(member.instanceId(), new KnownAgent(member, time.nanos()));
    answer.get().members().forEach(this::add);
    answer.get().primary().ifPresent(found -> offer(found, answer.get().servesWriters()));
  }

  /** In one epoch only the address can change, which others may not have heard of yet. */
  private void offer(Primary found, boolean firstHand) {
    long known = primary.map(Primary::epoch).orElse(0L);
    if (found.epoch() > known || (found.epoch() == known && firstHand)) {
      primary = Optional.of(found);
      unpublished = false;
      notifyAll();
    }
  }

  private void add(Member member) {
    String id = member.instanceId();
    boolean isNew = !members.containsKey(id);
    if (answers.containsKey(id) || (isNew && members.size() >= MOST_MEMBERS)) {
      return;
    }
    members.put(id, new KnownAgent(member, time.nanos()));
    if (isNew) {
      spawn(id, () -> followAgent(id));
    }
  }

  private void spawn(String name, DaemonThreads.Work work) {
    threads.removeIf(thread -> !thread.isAlive());
    if (!stopped) {
      threads.add(DaemonThreads.start("watch-" + name, work));
    }
  }
}
