package io.ec2cluster.ring;

import static java.util.Comparator.comparingInt;

import io.ec2cluster.ring.Entry.Check;
import io.ec2cluster.ring.Entry.TestClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Divides the long tests and checks into a fixed part, which runs for every commit, and a ring of
 * all others, of which one slice runs.
 */
final class Ring {
  /** The seconds of a slice, summed over its lanes. The rest of 16 minutes is for building. */
  static final int SLICE = 15 * 60 * Lanes.COUNT;

  /** The share of a slice that changed classes may take. */
  static final int CHANGED = 5 * 60 * Lanes.COUNT;

  /** A class that takes fewer seconds is in the fixed part. */
  private static final int QUICK = 5;

  private final List<Entry> entries;
  private final Set<String> named;
  private final Durations durations;

  /** A ring of those entries that are neither {@code named} for the fixed part nor quick. */
  Ring(Collection<? extends Entry> entries, Set<String> named, Durations durations) {
    this.entries = List.copyOf(entries.stream().sorted(comparingInt(Entry::position)).toList());
    this.named = Set.copyOf(named);
    this.durations = durations;
    List<String> names = entries.stream().map(Entry::name).toList();
    for (String name : named) {
      if (!names.contains(name)) {
        throw new IllegalArgumentException(
            "found '" + name + "' in .ci/fixed, which has no long test: rename or remove the line");
      }
    }
  }

  List<Entry> all() {
    return entries;
  }

  List<Entry> fixed() {
    return entries.stream().filter(this::isFixed).toList();
  }

  List<Entry> slice(Turn turn) {
    return takingTurns().stream().filter(turn::includes).toList();
  }

  /**
   * The turn that begins where the last one ended. Its slice has at least one entry, and ends with
   * the lap.
   *
   * @param changed the names of changed classes, of which the quickest get a place too
   */
  Turn after(Turn last, Set<String> changed) {
    boolean newLap = last.to() == Turn.END;
    int lap = newLap ? last.lap() + 1 : last.lap();
    int from = newLap ? 0 : last.to();
    List<Entry> outOfTurn = quickestOf(changed);
    int left = SLICE - load(outOfTurn);
    int to = Turn.END;
    boolean empty = true;
    for (Entry entry : takingTurns()) {
      if (entry.position() >= from && !outOfTurn.contains(entry)) {
        left -= load(entry);
        if (left < 0 && !empty) {
          to = entry.position();
          break;
        }
        empty = false;
      }
    }
    return new Turn(lap, from, to, outOfTurn.stream().map(Entry::name).sorted().toList());
  }

  /** The turns of a lap in which no class changes. */
  List<Turn> lap(int number) {
    List<Turn> turns = new ArrayList<>();
    Turn turn = new Turn(number, 0, 0, List.of());
    while (turn.to() < Turn.END) {
      turn = after(turn, Set.of());
      turns.add(turn);
    }
    return turns;
  }

  /** The seconds that these entries take, summed over the lanes. */
  int load(Collection<Entry> some) {
    return some.stream().mapToInt(this::load).sum();
  }

  private int load(Entry entry) {
    return durations.of(entry) * (entry instanceof Check ? Lanes.COUNT : 1);
  }

  private List<Entry> quickestOf(Set<String> names) {
    List<Entry> chosen = new ArrayList<>();
    for (Entry entry : takingTurns().stream().sorted(comparingInt(this::load)).toList()) {
      if (names.contains(entry.name()) && load(chosen) + load(entry) <= CHANGED) {
        chosen.add(entry);
      }
    }
    return chosen;
  }

  List<Entry> takingTurns() {
    return entries.stream().filter(entry -> !isFixed(entry)).toList();
  }

  private boolean isFixed(Entry entry) {
    // The fixed part builds nothing that a further tag asks for.
    return named.contains(entry.name())
        || (entry instanceof TestClass test
            && test.tags().size() == 1
            && durations.of(test) < QUICK);
  }
}
