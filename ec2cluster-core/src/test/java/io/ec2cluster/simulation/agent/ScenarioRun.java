package io.ec2cluster.simulation.agent;

import io.ec2cluster.role.LeaseMoveOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.simulation.runtime.Fiber;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Founds a cluster, plays a {@link Scenario}, and waits until the agents have healed the cluster.
 */
final class ScenarioRun {
  private static final Duration POLL = Duration.ofSeconds(2);

  /** How long a fault waits for its moment. */
  private static final Duration FAULT_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration USUAL_HEALING = Duration.ofMinutes(1);

  /** The agent pauses longer after each failed attempt. */
  private static final Duration LONGEST_HEALING = Duration.ofMinutes(6);

  /** A cluster counts as healed if it stays so for longer than {@code failover-after}. */
  private static final Duration STEADY = Duration.ofSeconds(12);

  /** So many writes come after the snapshots that going back to one is always a violation. */
  private static final int UNSAVED = 200;

  private final Scenario scenario;
  private final Cluster cluster;
  private final Deque<Fault> faults;
  private int moments;
  private int skipped;
  private long lastFault;
  private long faultsEnd;
  private boolean waits;

  /**
   * How a run has ended.
   *
   * @param moments at how many a fault could have struck
   * @param waits whether the agents wait for a person, as the manual allows in that state
   */
  record Result(
      Scenario scenario,
      Optional<Throwable> failure,
      int moments,
      boolean waits,
      List<String> trace) {
    void requireSuccess() {
      if (failure.isPresent()) {
        throw new AssertionError(
            failure.get() + "\n" + scenario + "\n" + String.join("\n", trace), failure.get());
      }
    }
  }

  private ScenarioRun(Scenario scenario) {
    this.scenario = scenario;
    this.cluster = new Cluster(scenario.setup(), scenario.seed());
    this.faults = new ArrayDeque<>(scenario.faults());
  }

  static Result play(Scenario scenario) {
    ScenarioRun run = new ScenarioRun(scenario);
    Optional<Throwable> failure = run.cluster.loop.run(run::script);
    return new Result(scenario, failure, run.moments, run.waits, run.cluster.trace());
  }

  private void script() {
    found();
    cluster.trace().clear();
    disturb();
    cluster.log("all", "the faults are over");
    if (heals(USUAL_HEALING)) {
      return;
    }
    if (scenario.opening() == Opening.PROMOTE && !heals(USUAL_HEALING)) {
      promoteAgain();
    }
    Guarantees guarantees = cluster.guarantees;
    waits = guarantees.mayWait() || !heals(LONGEST_HEALING);
    require(
        !waits || guarantees.mayWait(),
        guarantees.hasPrimary() ? "the cluster is not healed" : "no primary is back");
  }

  private boolean heals(Duration timeout) {
    return await(cluster.guarantees::isHealed, STEADY, timeout);
  }

  /**
   * A promotion by hand disarms failover, so the person has to repeat it, or fence that node and
   * promote the next.
   */
  private void promoteAgain() {
    Host chosen = cluster.hosts.get(1);
    boolean replaced =
        cluster.stores.published().filter(host -> host.life() != OwnerLife.DEAD).isPresent();
    if (replaced || promote(chosen) || cluster.hosts.size() == 2) {
      return;
    }
    chosen.losePower();
    chosen.setLife(OwnerLife.STOPPED);
    // The agents may have promoted both replicas meanwhile.
    Host last = cluster.hosts.get(2);
    require(
        promote(last) || (last.server.hasCrashed() && cluster.guarantees.mayWait()),
        "no replica can be promoted");
    chosen.boot();
  }

  private static boolean promote(Host replica) {
    replica.interruptCommands();
    return replica
        .command(
            "promote",
            new PromoteOptions(Optional.empty(), Optional.empty(), false, true, Optional.empty()))
        .succeeds();
  }

  private void found() {
    Host first = cluster.hosts.get(0);
    cluster.startClients();
    first.boot();
    require(
        await(cluster.guarantees::hasPrimary, Duration.ZERO, USUAL_HEALING),
        "no cluster is founded");
    cluster.hosts.forEach(Host::boot);
    require(
        await(cluster.guarantees::isHealed, Duration.ZERO, USUAL_HEALING),
        "the replicas do not join");
    if (scenario.setup().format() == 1) {
      first.command("lease move", new LeaseMoveOptions(LeaseMoveOptions.Store.ZONE, false)).await();
    }
    require(cluster.stores.format() == scenario.setup().format(), "the format is wrong");
    cluster.servers().forEach(Server::save);
    for (int i = 0; i < UNSAVED; i++) {
      first.server.write();
    }
    cluster.servers().forEach(Server::replicate);
    Fiber.spend(cluster.millis(5000, 9000));
  }

  private void disturb() {
    cluster.flakiness = scenario.flakiness();
    if (scenario.flakiness() > 0) {
      cluster.guarantees.allowTakeover();
    }
    cluster.onMoment = this::onMoment;
    lastFault = cluster.loop.nanos();
    boolean succeeded = scenario.opening().play(cluster);
    require(succeeded || !scenario.faults().isEmpty(), "the command fails without a fault");
    while (cluster.loop.nanos()
        < (faults.isEmpty()
            ? faultsEnd
            : Math.max(faultsEnd, lastFault + FAULT_TIMEOUT.toNanos()))) {
      Fiber.spend(POLL);
    }
    faults.clear();
    cluster.flakiness = 0;
  }

  private void onMoment(HostProcess process, String what) {
    moments++;
    Fault next = faults.peek();
    if (next != null && what.contains(next.moment()) && skipped++ >= next.skipped()) {
      skipped = 0;
      do {
        strike(faults.remove(), process);
      } while (!faults.isEmpty() && faults.element().skipped() == Fault.AT_ONCE);
    }
  }

  private void strike(Fault fault, HostProcess process) {
    List<Host> hosts = cluster.hosts;
    Host victim = hosts.get((hosts.indexOf(process.host) + fault.victim()) % hosts.size());
    fault
        .harm()
        .strike(
            victim,
            victim.equals(process.host) ? Optional.of(process) : victim.agent(),
            fault.length());
    lastFault = cluster.loop.nanos();
    faultsEnd =
        Math.max(faultsEnd, lastFault + (fault.harm().lasts() ? fault.length().toNanos() : 0));
  }

  /** Whether a condition soon holds, and goes on holding for a while. */
  private boolean await(BooleanSupplier condition, Duration steady, Duration timeout) {
    Duration held = Duration.ZERO;
    for (long i = 0; i < timeout.dividedBy(POLL) && held.compareTo(steady) <= 0; i++) {
      Fiber.spend(POLL);
      held = condition.getAsBoolean() ? held.plus(POLL) : Duration.ZERO;
    }
    return held.compareTo(steady) > 0;
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise + ": " + cluster.servers().toList());
    }
  }
}
