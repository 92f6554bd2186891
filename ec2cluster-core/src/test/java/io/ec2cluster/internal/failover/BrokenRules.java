package io.ec2cluster.internal.failover;

import io.ec2cluster.internal.agent.decide.NodeAction;
import io.ec2cluster.role.RoleRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The real classes of a node, with one rule left out, or none. */
final class BrokenRules {
  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  private final Optional<Rule> missing;

  BrokenRules(Optional<Rule> missing) {
    this.missing = missing;
  }

  boolean lack(Rule rule) {
    return missing.equals(Optional.of(rule));
  }

  /** Whether the rule is left out by which the agent does this. */
  boolean lack(NodeAction action) {
    return (action == NodeAction.START && lack(Rule.RESTARTED))
        || (action == NodeAction.RESUME && lack(Rule.RESUMED))
        || (action == NodeAction.FOLLOW && lack(Rule.FOLLOWED));
  }

  /** The lease as a candidate sees it that compares itself with the others. */
  Heartbeat judged(Heartbeat lease) {
    return lack(Rule.ENOUGH_ANSWER) && lease.answers() > 0
        ? lease.renewed(lease.candidates(), 1, Map.of(), lease.nonce())
        : lease;
  }

  Lease writeLease(MachineClock clock) {
    return new Lease(clock);
  }

  FailoverNode node(NodePorts ports, Leadership state) {
    if (missing.isEmpty()) {
      return FailoverNode.of(ports, state);
    }
    Leader leader = new BrokenLeader(ports, state);
    return new FailoverNode(
        ports.clock(),
        state,
        leader,
        new BrokenFollower(ports, state, leader, new BrokenTakeover(ports, state)));
  }

  final class Lease extends WriteLease {
    private final MachineClock clock;
    private boolean begun;

    Lease(MachineClock clock) {
      this.clock = clock;
    }

    /** What the watchdog sees. */
    boolean letsWrite(long now) {
      return super.lasts(now) || lack(Rule.WRITE_LEASE);
    }

    @Override
    public synchronized boolean lasts(long now) {
      begun |= super.lasts(now);
      return super.lasts(now) || (begun && lack(Rule.ENDED));
    }

    @Override
    synchronized void limit(long sent, Duration length) {
      if (!lack(Rule.END_FIRST)) {
        super.limit(sent, length);
      }
    }

    @Override
    void extend(long sent, Duration length) {
      if (lack(Rule.BEFORE_SENT)) {
        begin(clock.nanos(), length);
      } else if (lack(Rule.ENDED) || lack(Rule.END_FIRST)) {
        begin(sent, length);
      } else {
        super.extend(sent, length);
      }
    }
  }

  private final class BrokenLeader extends Leader {
    BrokenLeader(NodePorts ports, Leadership state) {
      super(ports, state);
    }

    @Override
    CommitQuorum quorum(Commits commits) {
      return lack(Rule.NAMED_FIRST) ? new HastyQuorum(commits) : super.quorum(commits);
    }

    @Override
    Set<String> asked(Leadership current) {
      return lack(Rule.MAYBE_NAMED)
          ? current.lease().orElseThrow().candidates()
          : super.asked(current);
    }

    @Override
    boolean agree(List<Boolean> promises) {
      return super.agree(promises) || (lack(Rule.ALL_PROMISE) && promises.contains(true));
    }

    @Override
    CompletableFuture<Boolean> stopEngine(TakeoverCause cause) {
      return lack(Rule.STOPPED_FIRST) ? DONE : super.stopEngine(cause);
    }
  }

  private static final class HastyQuorum extends CommitQuorum {
    HastyQuorum(Commits commits) {
      super(commits);
    }

    @Override
    Copies either(Copies old, Copies next) {
      return old;
    }
  }

  private final class BrokenFollower extends Follower {
    private final Leadership state;

    BrokenFollower(NodePorts ports, Leadership state, Leader leader, Takeover takeover) {
      super(ports, state, leader, takeover);
      this.state = state;
    }

    @Override
    boolean isPrimaryBy(RoleRecord record) {
      boolean led = state.hasRecord();
      return super.isPrimaryBy(record) || (led && lack(Rule.RECORD));
    }

    @Override
    CompletableFuture<Boolean> begin(Leader leader, Leadership current) {
      if (!lack(Rule.RECORD) && !lack(Rule.REWRITTEN)) {
        return super.begin(leader, current);
      }
      current.disarmed(current.record());
      return DONE;
    }

    @Override
    boolean isNamed(Heartbeat lease) {
      return super.isNamed(lease) || lack(Rule.NAMED);
    }

    @Override
    boolean isOver(LeaseWatch watch, Heartbeat lease, long now) {
      return super.isOver(watch, lease, now)
          || (lack(Rule.STOOD_STILL) && watch.hasStoodFor(lease.after().dividedBy(2), now));
    }

    @Override
    synchronized boolean isFreeOfPromises(long now) {
      return super.isFreeOfPromises(now) || lack(Rule.OWN_PROMISE);
    }
  }

  private final class BrokenTakeover extends Takeover {
    BrokenTakeover(NodePorts ports, Leadership state) {
      super(ports, state);
    }

    @Override
    boolean mayTake(RoleRecord found, Heartbeat mine) {
      return super.mayTake(found, mine) || lack(Rule.LOWER_TOKEN);
    }
  }
}
