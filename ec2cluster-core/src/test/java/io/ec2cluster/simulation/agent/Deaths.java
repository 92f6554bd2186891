package io.ec2cluster.simulation.agent;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Each kind of death at each moment of a change of primary, one in each scenario. */
final class Deaths {
  static final ImmutableList<Opening> OPENINGS =
      ImmutableList.of(
          Opening.PRIMARY_LOSES_POWER,
          Opening.PRIMARY_IS_TERMINATED,
          Opening.HANDOVER,
          Opening.RESTART,
          Opening.REPLICA_RESTART,
          Opening.ROLLING_RESTART,
          Opening.PROMOTE);

  static final ImmutableList<Setup> SETUPS =
      ImmutableList.of(
          new Setup(Setup.Storage.LOG, 2, false),
          new Setup(Setup.Storage.SYNCHRONOUS, 3, false),
          new Setup(Setup.Storage.SNAPSHOT, 2, true),
          new Setup(Setup.Storage.SNAPSHOT, 3, true),
          new Setup(Setup.Storage.STRICT, 2, false),
          new Setup(Setup.Storage.APPEND_ONLY, 2, true),
          new Setup(Setup.Storage.APPEND_ONLY, 3, true));

  private static final Duration DOWNTIME = Duration.ofSeconds(5);
  private static final int MOMENTS_OF_ROLLBACK = 16;

  private Deaths() {}

  /** An undisturbed run counts the moments. Each scenario repeats that run up to its fault. */
  static List<Scenario> during(Opening opening, Setup setup) {
    ScenarioRun.Result undisturbed =
        ScenarioRun.play(new Scenario(1, setup, opening, List.of(), 0));
    undisturbed.requireSuccess();
    return IntStream.range(0, undisturbed.moments())
        .boxed()
        .flatMap(moment -> at(moment, opening, setup))
        .map(fault -> new Scenario(1, setup, opening, List.of(fault), 0))
        .toList();
  }

  /**
   * Ctrl-C ends a handover before the stop, after it, or after an offer that the candidate has not
   * taken. The primary's machine then dies for good, at each of the following moments.
   */
  static List<Scenario> afterCallingOff() {
    List<List<Fault>> ways =
        List.of(
            List.of(interrupt("has ended 'see that the candidate is there'")),
            List.of(interrupt("has managed to stop the server")),
            List.of(
                Fault.of(Harm.FREEZE_AGENT, 2, 4).at("has managed to stop the server"),
                interrupt("has ended 'offer the role'")));
    List<Scenario> all = new ArrayList<>();
    for (Setup setup : SETUPS) {
      for (List<Fault> way : ways) {
        for (int moment = 0; moment < MOMENTS_OF_ROLLBACK; moment++) {
          Fault death =
              new Fault("", moment, Harm.TERMINATE, 0, DOWNTIME, Duration.ZERO, OptionalInt.of(1));
          List<Fault> faults = Stream.concat(way.stream(), Stream.of(death)).toList();
          all.add(new Scenario(1, setup, Opening.HANDOVER, faults, 0));
        }
      }
    }
    return all;
  }

  private static Fault interrupt(String moment) {
    return new Fault(moment, 0, Harm.INTERRUPT_PROCESS, 0, Duration.ZERO);
  }

  private static Stream<Fault> at(int moment, Opening opening, Setup setup) {
    Stream<Fault> ofActor =
        Stream.of(Harm.KILL_PROCESS, Harm.INTERRUPT_PROCESS, Harm.KILL_SERVER, Harm.LOSE_POWER)
            .map(harm -> new Fault("", moment, harm, 0, DOWNTIME));
    Stream<Fault> forGood =
        IntStream.range(0, setup.nodes())
            .mapToObj(victim -> new Fault("", moment, Harm.TERMINATE, victim, DOWNTIME));
    return switch (opening) {
      case HANDOVER, RESTART, REPLICA_RESTART -> Stream.concat(ofActor, forGood);
      // It consists of restarts and a handover.
      case ROLLING_RESTART -> forGood;
      // One machine is gone already.
      default -> ofActor;
    };
  }
}
