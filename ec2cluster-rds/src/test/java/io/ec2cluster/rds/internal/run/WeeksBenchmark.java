package io.ec2cluster.rds.internal.run;

import com.google.common.base.Ascii;
import io.ec2cluster.internal.commands.history.AgentActions;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.demo.RdsDemo;
import io.ec2cluster.rds.internal.demo.SimulatedFleet;
import io.ec2cluster.rds.internal.demo.SimulatedFleet.Minute;
import io.ec2cluster.rds.internal.plan.FleetPlan;
import io.ec2cluster.rds.internal.plan.FleetPlanner;
import io.ec2cluster.rds.internal.plan.ScalingRequest;
import io.ec2cluster.rds.internal.readers.ReplicaHealth;
import io.ec2cluster.rds.internal.readers.ReplicaLags;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Simulated weeks under {@code rds run} and its alternatives. The method is in
 * docs/reference/benchmarks.md.
 */
public final class WeeksBenchmark {

  static final int WEEK = 7 * RdsDemo.DAY;
  private static final int WEEKS = 10;
  private static final int TARGET = 60;
  private static final RdsClusterSettings SETTINGS =
      SimulatedFleet.settings(15, "autoscale: {cpu: " + TARGET + "%}");

  /** The shortest creation and a deletion, in minutes. */
  private static final int CHEAPEST_GAP = 5 + 4;

  enum Scenario {
    DAILY_WAVE,
    SUDDEN_PEAK,
    NOISE,
    REPLICA_DIES
  }

  record Result(double hours, double overloaded, double misled) {
    Result plus(Result other) {
      return new Result(hours + other.hours, overloaded + other.overloaded, misled + other.misled);
    }
  }

  private interface Keeper {
    void act(int minute) throws InterruptedException;
  }

  private final Scenario scenario;
  private final long seed;
  private final double[] load = new double[WEEK];

  WeeksBenchmark(Scenario scenario, long seed) {
    this.scenario = scenario;
    this.seed = seed;
    Random random = new Random(seed);
    int peakAt = 0;
    double noise = 0;
    for (int minute = 0; minute < WEEK; minute++) {
      if (minute % RdsDemo.DAY == 0) {
        peakAt = minute + random.nextInt(RdsDemo.DAY - 120);
      }
      noise = 0.8 * noise + 0.6 * 0.15 * random.nextGaussian();
      boolean peak = scenario == Scenario.SUDDEN_PEAK && minute >= peakAt && minute < peakAt + 120;
      load[minute] =
          RdsDemo.dailyWave(minute) * (peak ? 1.9 : scenario == Scenario.NOISE ? 1 + noise : 1);
    }
  }

  public static void main(String[] none) throws InterruptedException {
    System.out.println(
        "| week | `rds run` | hourly crontab | sized for the peak | best in hindsight | `rds run` against it |\n|---|---|---|---|---|---|");
    for (Scenario scenario : Scenario.values()) {
      Result run = new Result(0, 0, 0);
      Result cron = run;
      Result peak = run;
      double best = 0;
      for (int seed = 1; seed <= WEEKS; seed++) {
        WeeksBenchmark week = new WeeksBenchmark(scenario, seed);
        int most = Arrays.stream(week.load).mapToInt(WeeksBenchmark::needed).max().orElseThrow();
        run = run.plus(week.controlled());
        cron =
            cron.plus(
                week.hourly(minute ->
                    IntStream.range(minute, minute + 90)
                        .map(at -> needed(RdsDemo.dailyWave(at)))
                        .max()
                        .orElseThrow()));
        peak = peak.plus(week.hourly(minute -> most));
        best += week.hindsightHours();
      }
      System.out.printf(
          Locale.ROOT,
          "| %s | %s | %s | %s | %.0f / 0 / 0 | %.2f |%n",
          Ascii.toLowerCase(scenario.name()).replace('_', ' '),
          mean(run),
          mean(cron),
          mean(peak),
          best / WEEKS,
          run.hours / best);
    }
  }

  private static String mean(Result sum) {
    return String.format(
        Locale.ROOT,
        "%.0f / %.0f / %.0f",
        sum.hours / WEEKS,
        sum.overloaded / WEEKS,
        sum.misled / WEEKS);
  }

  private static int needed(double load) {
    return (int) Math.ceil(load / (TARGET - SimulatedFleet.REPLICATION_CPU));
  }

  Result controlled() throws InterruptedException {
    SimulatedFleet fleet = new SimulatedFleet(SETTINGS, needed(load[0]), new Random(seed));
    Controller controller = new Controller(fleet, fleet.time(), line -> {}, AgentActions.UNLISTED);
    return live(fleet, minute -> controller.pass());
  }

  /**
   * A model of {@code create-cluster} at each full hour: it follows its planner until nothing is
   * left to do.
   */
  private Result hourly(IntUnaryOperator sizeAt) throws InterruptedException {
    SimulatedFleet fleet = new SimulatedFleet(SETTINGS, sizeAt.applyAsInt(0), new Random(seed));
    AtomicBoolean running = new AtomicBoolean();
    return live(
        fleet,
        minute -> {
          if (minute % 60 != 0 && !running.get()) {
            return;
          }
          Snapshot seen = fleet.read();
          FleetPlan plan =
              FleetPlanner.plan(
                  seen.ownership(),
                  seen.fleet(),
                  new ReplicaHealth(
                      new ReplicaLags(Duration.ZERO, Map.of(), Optional.empty()), Set.of()),
                  new ScalingRequest(
                      Optional.of(sizeAt.applyAsInt(minute - minute % 60)),
                      false,
                      false,
                      ClassChangeTime.IMMEDIATELY));
          plan.creations().forEach(create -> fleet.create(create.replica(), Map.of()));
          fleet.route(
              "", plan.kept().stream().filter(seen.fleet()::isAvailable).toList(), Set.of());
          if (minute % 60 >= 2) {
            plan.removals()
                .forEach(
                    removal -> fleet.delete(seen.fleet().find(removal.instance()).orElseThrow()));
          }
          running.set(
              !plan.creations().isEmpty()
                  || !plan.removals().isEmpty()
                  || seen.fleet().others().values().stream()
                      .anyMatch(replica -> replica.state().equals("creating")));
        });
  }

  private Result live(SimulatedFleet fleet, Keeper keeper) throws InterruptedException {
    Random deaths = new Random(seed);
    int deathAt = 0;
    for (int minute = 0; minute < WEEK; minute++) {
      keeper.act(minute);
      if (minute % RdsDemo.DAY == 0) {
        deathAt = minute + deaths.nextInt(RdsDemo.DAY - 240);
      }
      if (scenario == Scenario.REPLICA_DIES && minute == deathAt) {
        fleet.setState(Collections.min(fleet.pool()), "failed", OptionalInt.of(240));
      }
      fleet.tick(load[minute]);
    }
    List<Minute> week = fleet.minutes();
    return new Result(
        week.stream().mapToInt(Minute::paid).sum() / 60.0,
        (double) week.stream().filter(Minute::overloaded).count(),
        (double) week.stream().filter(Minute::misled).count());
  }

  /**
   * No plan that meets the target in every minute costs less: each replica goes for each gap in
   * which that saves anything.
   */
  double hindsightHours() {
    long minutes = 0;
    for (int replica = 1; replica <= SETTINGS.replicas().size(); replica++) {
      int last = -1;
      for (int minute = 0; minute < WEEK; minute++) {
        if (needed(load[minute]) >= replica) {
          minutes += 1 + (last < 0 ? 0 : Math.min(minute - last - 1, CHEAPEST_GAP));
          last = minute;
        }
      }
    }
    return minutes / 60.0;
  }
}
