package io.ec2cluster.internal.api;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.api.Election.Term;
import io.ec2cluster.coordination.Coordination;
import io.ec2cluster.coordination.Lease;
import io.ec2cluster.coordination.Leases;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.authority.RoutedCloud;
import io.ec2cluster.internal.util.Backoff;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One contender's steps in an election, without threads or callbacks. One thread calls {@link
 * #round}; any may call {@link #term}.
 */
public final class ElectionCampaign {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionCampaign.class);

  /** How soon a follower sees that the lead is free, and a failed request is repeated. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Takeovers need the few requests that Route 53 allows an account. */
  private static final Duration LONGEST_PUBLISH_PAUSE = Duration.ofMinutes(1);

  private final Leases leases;
  private final RecordKey key;
  private final String holder;
  private final Duration length;
  private final Optional<LeaderDnsName> name;
  private volatile Optional<Lease> lease = Optional.empty();
  private volatile long ended;
  private final Time time;
  private boolean published;
  private int publishAttempts;
  private long publishDue;
  private String warned = "";

  /**
   * Creates it without asking anything.
   *
   * @param pointer what the leader publishes, if anything
   */
  public ElectionCampaign(
      OperationContext context, RecordKey key, Duration length, Optional<RecordSet> pointer) {
    // A request that hangs must leave time for another before the term ends.
    Duration timeout = length.dividedBy(5);
    this.leases =
        new Coordination(
                context.cloud().records().answeringWithin(timeout),
                context.time(),
                context.random())
            .leases();
    this.time = context.time();
    this.key = key;
    this.holder = pointer.flatMap(RecordSet::target).orElse("pid-" + ProcessHandle.current().pid());
    this.length = length;
    this.name =
        pointer.map(
            set ->
                new LeaderDnsName(
                    RoutedCloud.backEndOf(context.cloud()).zone().answeringWithin(timeout),
                    key,
                    set));
  }

  /** A term ends a fifth of a lease early, so that its work has stopped before the next begins. */
  public synchronized Optional<Term> term() {
    lease
        .filter(held -> held.left().compareTo(length.dividedBy(5)) < 0)
        .ifPresent(held -> ended = held.token());
    return lease.filter(held -> held.token() != ended).map(held -> new Term(held.token()));
  }

  /**
   * Tries to gain the lead, or keeps it.
   *
   * @param wait how long to wait for the lead; a dead leader's lease ends only within one such wait
   * @return the pause before the next round
   */
  public Duration round(Duration wait) throws InterruptedException {
    try {
      if (term().isPresent()) {
        lease.orElseThrow().renew();
      } else {
        // A lease that ran out is not released: its work may still be stopping.
        published = false;
        publishAttempts = 0;
        publishDue = time.nanos();
        lease = leases.acquire(key, holder, length, wait, POLL_INTERVAL);
      }
      Optional<Term> term = term();
      if (term.isPresent() && !published && time.nanos() - publishDue >= 0) {
        publishAttempts++;
        publishDue = time.nanos() + publishPause().toNanos();
        name.ifPresent(own -> own.publish(term.get().token()));
        published = true;
      }
      warned = published ? "" : warned;
      return term.isPresent() ? length.dividedBy(5) : POLL_INTERVAL;
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      String message = String.valueOf(failed.getMessage());
      if (!message.equals(warned)) {
        LOG.warn("election {}: {}", key, message);
      }
      warned = message;
      return length.dividedBy(10);
    }
  }

  /** Ends the term, without letting another begin yet. */
  public synchronized void endTerm() {
    lease.ifPresent(held -> ended = held.token());
  }

  /** Lets the next term begin at once. No round may be under way. */
  public void release() {
    endTerm();
    lease.ifPresent(Lease::close);
  }

  /** Lasts 1, 3, 7 and so on poll intervals. */
  private Duration publishPause() {
    Duration longest = LONGEST_PUBLISH_PAUSE.plus(POLL_INTERVAL);
    return Backoff.delay(POLL_INTERVAL, longest, publishAttempts + 1).minus(POLL_INTERVAL);
  }
}
