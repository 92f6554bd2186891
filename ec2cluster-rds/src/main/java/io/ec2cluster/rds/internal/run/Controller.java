package io.ec2cluster.rds.internal.run;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Makes passes over clusters. A failure stops neither the other changes nor the other clusters. For
 * use by one thread.
 */
public final class Controller {

  /** Figures change with every pass, and are no reason to repeat a line. */
  private static final Pattern FIGURE = Pattern.compile("(?<= )[0-9]++");

  private final Map<String, FleetAccess> clusters;
  private final Time time;
  private final Consumer<String> log;
  private final Map<String, Set<String>> logged = new HashMap<>();

  public Controller(Map<String, FleetAccess> clusters, Time time, Consumer<String> log) {
    this.clusters = ImmutableMap.copyOf(clusters);
    this.time = time;
    this.log = log;
  }

  /** Makes passes until the thread is interrupted. */
  public void run(Duration interval) throws InterruptedException {
    while (true) {
      long next = time.nanos() + interval.toNanos();
      pass();
      time.sleep(Duration.ofNanos(Math.max(1, next - time.nanos())));
    }
  }

  /** Makes one pass, and returns what has failed. */
  public List<Ec2ClusterException> pass() throws InterruptedException {
    List<Ec2ClusterException> failures = new ArrayList<>();
    for (Map.Entry<String, FleetAccess> cluster : clusters.entrySet()) {
      String name = cluster.getKey();
      Optional<Snapshot> snapshot =
          Attempt.run(cluster.getValue()::read, failure -> failed(name, failure, failures));
      if (snapshot.isPresent()) {
        Decision decision = Decision.of(snapshot.get());
        explain(name, decision);
        failures.addAll(decision.failures());
        for (Decision.Change change : decision.changes()) {
          make(name, cluster.getValue(), change, failures);
        }
      }
    }
    return failures;
  }

  private void make(
      String name, FleetAccess fleet, Decision.Change change, List<Ec2ClusterException> failures)
      throws InterruptedException {
    Optional<Boolean> made =
        Attempt.run(
            () -> change.request().send(fleet, time.now()),
            failure -> failed(name, failure, failures));
    if (made.isPresent()) {
      log.accept(name + ": " + (made.get() ? "" : "not possible yet: ") + change.text());
    } else if (change.otherwise().isPresent()) {
      make(name, fleet, change.otherwise().get(), failures);
    }
  }

  private void failed(
      String name, Ec2ClusterException failure, List<Ec2ClusterException> failures) {
    log.accept(name + ": " + failure.getMessage());
    failures.add(failure);
  }

  /** Logs the size when it is new or leads to a change, and each remark when it appears. */
  private void explain(String name, Decision decision) {
    Set<String> before = logged.getOrDefault(name, Set.of());
    String size = decision.replicas() + FIGURE.matcher(decision.reason()).replaceAll("");
    Set<String> now = new HashSet<>(Set.of(size));
    if (!before.contains(size) || !decision.changes().isEmpty()) {
      log.accept(name + ": " + decision.summary());
    }
    for (String remark : decision.remarks()) {
      String gist = FIGURE.matcher(remark).replaceAll("");
      now.add(gist);
      if (!before.contains(gist)) {
        log.accept(name + ": " + remark);
      }
    }
    logged.put(name, now);
  }
}
