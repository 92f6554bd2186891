package io.ec2cluster.elb.internal.roll;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.Counters;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Finds the restarted instances that do not stay healthy. One that somebody has taken out, or about
 * which nothing can be learned, counts neither as healthy nor as failed. For use by one thread.
 */
public final class ReleaseHealthWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Each probe starts a process on an instance, so a large fleet is asked in turns. */
  private static final int PROBES_PER_POLL = 3;

  private static final int PROBES_AT_ONCE = 32;

  private final List<Post> posts;
  private final Map<BalancerId, FailedRequests> requests = new HashMap<>();
  private final Map<BalancerId, HangingRequests> hanging = new HashMap<>();
  private final Set<String> touched = new HashSet<>();
  private final double margin;
  private final ReleaseAlarms alarms;
  private final List<FleetRequests> fleets;
  private final Probe probe;
  private final Duration poll;
  private final Duration timeout;
  private final Time time;
  private final Map<String, Long> backSince = new HashMap<>();
  private final Map<String, Long> probed = new HashMap<>();
  private final Map<String, String> unreachable = new ConcurrentHashMap<>();
  private Optional<String> alarmsUnknown = Optional.empty();
  private long nextProbes;

  /** Asks an instance about its service. Called by several threads. */
  @FunctionalInterface
  public interface Probe {
    /** Why it is not healthy; empty if it is. Throws if it cannot be asked. */
    Optional<String> findFault(String instance) throws InterruptedException;
  }

  /**
   * Asks nothing yet.
   *
   * @param margin by how much the share of failed requests may exceed that of the old release
   * @param fleets of the load balancers that count no single instance's requests
   * @param poll the pause between rounds of probes
   * @param timeout for how long health may be unknown
   */
  public ReleaseHealthWatch(
      List<Post> posts,
      Probe probe,
      double margin,
      ReleaseAlarms alarms,
      List<FleetRequests> fleets,
      Duration poll,
      Duration timeout,
      Time time) {
    this.posts = List.copyOf(posts);
    this.probe = probe;
    this.margin = margin;
    this.alarms = alarms;
    this.fleets = List.copyOf(fleets);
    this.poll = poll;
    this.timeout = timeout;
    this.time = time;
    this.nextProbes = time.nanos();
  }

  /**
   * Watches until an instance fails, or some have served for the whole duration. With a duration of
   * zero it looks once.
   *
   * @return the instances that have failed, with the reasons
   * @throws DeadlineException if their health stays unknown
   * @throws BadReleaseException if an alarm is raised, or the fleet as a whole fails more requests
   */
  public Map<String, String> watch(Set<String> instances, Duration duration, StepContext step)
      throws InterruptedException {
    if (instances.isEmpty()) {
      return Map.of();
    }
    TimeLimit healthy = TimeLimit.of(time, duration, "--watch");
    Instant servingSince = time.now();
    TimeLimit unknown = unknownFromNow();
    while (true) {
      boolean last = healthy.isOver() && (duration.isZero() || areCounted(servingSince));
      Sample sample = sample(instances, last && !duration.isZero(), step);
      if (sample.alarm.isPresent()) {
        throw new BadReleaseException(sample.alarm.get());
      }
      if (!sample.failed.isEmpty()) {
        return sample.failed;
      }
      if (sample.serving.isEmpty() && !duration.isZero()) {
        sample.doubts.add("no restarted instance is in service");
      }
      if (sample.doubts.isEmpty()) {
        if (last) {
          return Map.of();
        }
        unknown = unknownFromNow();
        step.progress(
            healthy.isOver() && !areCounted(servingSince)
                ? "healthy so far; waiting until CloudWatch has a whole minute of requests"
                : healthy.words("healthy so far"));
      } else if (unknown.isOver()) {
        throw new DeadlineException(
            "whether the release is healthy has been unknown for %s (elb: register-timeout): %s"
                .formatted(TimeLimit.rounded(timeout), sample.doubts.get(0)));
      } else {
        if (sample.serving.isEmpty()) {
          healthy = TimeLimit.of(time, duration, "--watch");
          servingSince = time.now();
        }
        step.progress(unknown.words(sample.doubts.get(0)));
      }
      time.sleep(Comparators.min(poll, INTERVAL));
    }
  }

  private boolean areCounted(Instant since) {
    return fleets.stream().allMatch(fleet -> fleet.covers(since));
  }

  /** Those of the instances that get no requests, fail a check, or are listed as out. */
  public Set<String> outOfService(Set<String> instances) throws InterruptedException {
    return Sets.difference(instances, askBalancers(instances).serving).immutableCopy();
  }

  private TimeLimit unknownFromNow() {
    return TimeLimit.of(time, timeout, "elb.register-timeout");
  }

  private Sample sample(Set<String> instances, boolean last, StepContext step)
      throws InterruptedException {
    Sample sample = new Sample();
    try {
      sample = askBalancers(instances);
      countRequests(instances, sample, last);
      if (sample.failed.isEmpty() && (last || time.nanos() - nextProbes >= 0)) {
        askInstances(sample, last ? instances.size() : PROBES_PER_POLL, step);
        askAlarms(sample);
      }
      unreachable.keySet().retainAll(sample.serving);
      sample.doubts.addAll(unreachable.values());
      alarmsUnknown.ifPresent(sample.doubts::add);
    } catch (EnvironmentException | DeadlineException unanswered) {
      sample.doubts.add(String.valueOf(unanswered.getMessage()));
    }
    return sample;
  }

  private Sample askBalancers(Set<String> instances) throws InterruptedException {
    Sample sample = new Sample();
    Set<String> out = new HashSet<>();
    for (Post post : posts) {
      // Another restart may begin or end while the load balancer answers.
      Ledger before = post.book().read().ledger();
      List<Target> targets = post.balancer().targets();
      Set<String> listed =
          post.book().read().ledger().outInEither(before).out().stream()
              .map(Entry::id)
              .collect(Collectors.toSet());
      out.addAll(listed);
      sample.listed.addAll(listed);
      backSince.keySet().removeAll(listed);
      for (Target target : targets) {
        if (instances.contains(target.instance()) && !listed.contains(target.instance())) {
          judge(post.balancer(), target, sample, out);
        }
      }
    }
    sample.serving.removeAll(out);
    return sample;
  }

  private void judge(LoadBalancer balancer, Target target, Sample sample, Set<String> out) {
    String instance = target.instance();
    long since = backSince.computeIfAbsent(instance, id -> time.nanos());
    if (balancer.isFailing(target)) {
      out.add(instance);
      String why = balancer.id() + " reports " + target.words();
      // So soon after a restart, the answer may still describe it.
      if (time.nanos() - since < balancer.propagation().toNanos()) {
        sample.doubts.add(instance + ": " + why);
      } else {
        sample.failed.put(instance, why);
      }
    } else if (target.state() == Target.State.IN_SERVICE) {
      sample.serving.add(instance);
    }
  }

  private void countRequests(Set<String> instances, Sample sample, boolean last)
      throws InterruptedException {
    touched.addAll(instances);
    touched.addAll(sample.listed);
    for (Post post : posts) {
      BalancerId id = post.balancer().id();
      Counters reading = post.balancer().counters();
      ReleaseSides sides =
          sides(
              reading.answers().keySet(),
              touched,
              Sets.difference(instances, sample.listed),
              !requests.containsKey(id));
      FailedRequests count = requests.computeIfAbsent(id, _ -> new FailedRequests(margin, time));
      count.add(reading.answers(), sides);
      count.findFaults(last).forEach(sample.failed::putIfAbsent);
      hanging
          .computeIfAbsent(id, _ -> new HangingRequests(margin, time))
          .findFaults(reading.backlogs(), sides)
          .forEach(sample.failed::putIfAbsent);
    }
  }

  /**
   * Tells the old release from the new one among the instances of a reading.
   *
   * @param touched those that have been restarted or out since the watch began
   * @param back those that are restarted and not out
   * @param first whether it is the first reading. A resumed roll may then find only restarted
   *     instances, whose counters cover the old release too
   */
  static ReleaseSides sides(Set<String> all, Set<String> touched, Set<String> back, boolean first) {
    return new ReleaseSides(
        first && touched.containsAll(all) ? all : Sets.difference(all, touched).immutableCopy(),
        Sets.intersection(all, back).immutableCopy());
  }

  private void askAlarms(Sample sample) {
    try {
      sample.alarm = alarms.findRaised();
      for (FleetRequests fleet : fleets) {
        sample.alarm = sample.alarm.or(() -> fleet.findFault(Math.max(1, sample.serving.size())));
      }
      alarmsUnknown = Optional.empty();
    } catch (EnvironmentException | DeadlineException unanswered) {
      alarmsUnknown = Optional.of(String.valueOf(unanswered.getMessage()));
    }
  }

  private void askInstances(Sample sample, int most, StepContext step) throws InterruptedException {
    Set<String> due = new LinkedHashSet<>();
    sample.serving.stream()
        .sorted(Comparator.comparing(id -> probed.getOrDefault(id, Long.MIN_VALUE)))
        .limit(most)
        .forEach(due::add);
    due.addAll(Sets.intersection(unreachable.keySet(), sample.serving));
    due.forEach(instance -> probed.put(instance, time.nanos()));
    unreachable.keySet().removeAll(due);
    Map<String, String> faults = new ConcurrentHashMap<>();
    // An instance that cannot be asked stays in doubt, and hides no failure of another.
    Workers.runAll(
            due,
            PROBES_AT_ONCE,
            id -> probe.findFault(id).ifPresent(why -> faults.put(id, why)),
            step)
        .forEach((id, failure) -> unreachable.put(id, String.valueOf(failure.getMessage())));
    if (!faults.isEmpty()) {
      // Somebody may have begun to restart one meanwhile.
      for (Post post : posts) {
        post.book().read().ledger().out().forEach(entry -> faults.remove(entry.id()));
      }
      sample.failed.putAll(faults);
    }
    nextProbes = time.nanos() + poll.toNanos();
  }

  private static final class Sample {
    final Set<String> serving = new TreeSet<>();
    final Map<String, String> failed = new TreeMap<>();
    final List<String> doubts = new ArrayList<>();
    final Set<String> listed = new HashSet<>();
    Optional<String> alarm = Optional.empty();
  }
}
