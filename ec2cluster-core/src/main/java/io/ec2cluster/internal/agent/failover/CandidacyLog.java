package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.spi.Follower;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Says in the primary's log why a replica's server makes it no candidate. {@link PeerAgents} says
 * so for its agent. For use by one thread.
 */
final class CandidacyLog {
  /** A replica that joins, or turns to a new primary, is usually a candidate by then. */
  private static final Duration USUAL = Duration.ofSeconds(10);

  private final MemberSampler members;
  private final Time time;
  private final AgentLog log;

  /** Since when each replica has been no candidate. */
  private final Map<String, Long> since = new HashMap<>();

  CandidacyLog(MemberSampler members, Time time, AgentLog log) {
    this.members = members;
    this.time = time;
    this.log = log;
  }

  /** Called before each heartbeat, with the replicas that are fit and connected. */
  void update(PrimaryTerm term, Set<String> present) {
    Map<String, String> reasons = reasons(term);
    reasons.keySet().removeAll(present);
    for (String id : List.copyOf(since.keySet())) {
      if (!reasons.containsKey(id)) {
        since.remove(id);
        if (log.forget(subject(id)) && present.contains(id)) {
          log.info(subject(id) + ": is a failover candidate now");
        }
      }
    }
    long now = time.nanos();
    reasons.forEach((id, why) -> {
      if (now - since.computeIfAbsent(id, any -> now) >= USUAL.toNanos()) {
        log.warn(subject(id), "is no failover candidate: " + why);
      }
    });
  }

  /** What each known replica lacks if it is no candidate. Later entries are more exact. */
  private Map<String, String> reasons(PrimaryTerm term) {
    Map<String, String> reasons = new TreeMap<>();
    members.fit().keySet().forEach(id -> reasons.put(id, "it is not connected to the primary"));
    for (Follower follower : term.followers().orElse(List.of())) {
      if (follower.connected()) {
        reasons.put(follower.instanceId(), ofConnected(follower.instanceId()));
      }
    }
    reasons.putAll(members.unfit());
    return reasons;
  }

  private String ofConnected(String id) {
    if (members.fit().containsKey(id)) {
      return "it lacks more than failover-lag, or has stopped confirming what it receives";
    }
    return members.alive().isEmpty()
        ? "the members have not been asked yet"
        : "it is not in the replica pool; its own agent's log or 'ec2cluster pool check' there says why";
  }

  private static String subject(String id) {
    return "replica " + id;
  }
}
