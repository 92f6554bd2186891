package io.ec2cluster.simulation.agent;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A fault that waits for a {@link Cluster#moment} after the fault before it.
 *
 * @param moment a part of that moment's text
 * @param skipped how many such moments pass first; {@link #AT_ONCE} to wait for none
 * @param victim 0 for the host of that moment, 1 for the next host, and so on in a circle
 * @param length how long the harm lasts, if it ends by itself
 * @param delay between the moment and the harm
 * @param host the number of the victim, if that does not depend on the moment
 */
record Fault(
    String moment,
    int skipped,
    Harm harm,
    int victim,
    Duration length,
    Duration delay,
    OptionalInt host) {
  static final int AT_ONCE = -1;

  private static final List<String> MOMENTS =
      List.of("", "", "", "record", "record: claimed", "lease", "promote the server", "the server");

  /** Crashes are what most code is there for, so they are drawn more often. */
  static final ImmutableList<Harm> HARMS =
      Stream.concat(
              EnumSet.range(Harm.KILL_PROCESS, Harm.ZONE_OUTAGE).stream()
                  .filter(harm -> harm != Harm.TERMINATE),
              Stream.of(
                  Harm.KILL_PROCESS,
                  Harm.KILL_SERVER,
                  Harm.KILL_SERVER,
                  Harm.LOSE_POWER,
                  Harm.LOSE_POWER))
          .collect(ImmutableList.toImmutableList());

  Fault(String moment, int skipped, Harm harm, int victim, Duration length) {
    this(moment, skipped, harm, victim, length, Duration.ZERO, OptionalInt.empty());
  }

  /**
   * A fault of the host with this number, right after the fault before it or before the opening.
   */
  static Fault of(Harm harm, int host, int seconds) {
    return new Fault(
        "", AT_ONCE, harm, 0, Duration.ofSeconds(seconds), Duration.ZERO, OptionalInt.of(host));
  }

  /** The same for a harm that has no length. */
  static Fault of(Harm harm, int host) {
    return of(harm, host, 0);
  }

  /** This fault at the next moment that has this text. */
  Fault at(String text) {
    return new Fault(text, 0, harm, victim, length, delay, host);
  }

  Fault afterMillis(int millis) {
    return new Fault(moment, skipped, harm, victim, length, Duration.ofMillis(millis), host);
  }

  Fault after(int seconds) {
    return afterMillis(seconds * 1000);
  }

  boolean waitsFor(String what) {
    return what.equals(Cluster.HEARTBEAT) ? what.equals(moment) : what.contains(moment);
  }

  static Fault draw(RandomGenerator random, List<Harm> harms) {
    String moment = MOMENTS.get(random.nextInt(MOMENTS.size()));
    int skipped =
        random.nextInt(5) == 0
            ? AT_ONCE
            : random.nextInt(moment.isEmpty() ? 25 : moment.contains(":") ? 1 : 3);
    return new Fault(
        moment,
        skipped,
        harms.get(random.nextInt(harms.size())),
        random.nextInt(3) == 0 ? random.nextInt(1, 3) : 0,
        Duration.ofSeconds(random.nextInt(1, random.nextBoolean() ? 12 : 60)));
  }
}
