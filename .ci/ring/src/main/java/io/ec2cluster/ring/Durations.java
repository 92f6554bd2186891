package io.ec2cluster.ring;

import io.ec2cluster.ring.Entry.Check;
import io.ec2cluster.ring.Entry.TestClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How many seconds each entry took when it last passed: the table {@code .ci/seconds}. */
final class Durations {
  private static final String HEADING =
      "# The seconds that each long class or check took when it last passed. .ci/run writes this file.";

  private final SortedMap<String, Integer> measured;

  Durations(Map<String, Integer> measured) {
    this.measured = new TreeMap<>(measured);
  }

  static Durations read(Path file) throws IOException {
    Durations durations = new Durations(Map.of());
    for (String line : Files.readAllLines(file)) {
      if (!line.startsWith("#")) {
        String[] fields = line.split(" ", 2);
        durations.measured.put(fields[0], Integer.valueOf(fields[1]));
      }
    }
    return durations;
  }

  /** Leaves out what no longer exists. */
  synchronized void write(Path file, Collection<Entry> existing) throws IOException {
    measured.keySet().retainAll(existing.stream().map(Entry::name).toList());
    Stream<String> rows =
        measured.entrySet().stream().map(row -> row.getKey() + " " + row.getValue());
    Files.write(file, Stream.concat(Stream.of(HEADING), rows).toList());
  }

  /**
   * Notes a run that has passed. A run that skipped tests cannot lower the figure, because another
   * seed or machine runs those tests.
   */
  synchronized void note(Entry entry, int seconds, boolean complete) {
    if (complete || seconds > of(entry)) {
      measured.put(entry.name(), seconds);
    }
  }

  synchronized boolean isMeasured(Entry entry) {
    return measured.containsKey(entry.name());
  }

  /** The measured seconds, or a guess for an entry that has never passed. */
  synchronized int of(Entry entry) {
    return measured.getOrDefault(entry.name(), guess(entry));
  }

  private static int guess(Entry entry) {
    return switch (entry) {
      case Check _ -> 180;
      case TestClass test when test.isOnHosts() -> 400 + 60 * test.tests();
      case TestClass test when test.name().startsWith("e2e.") -> 30 + 45 * test.tests();
      case TestClass test when test.name().startsWith("etcd.") -> 15 + 20 * test.tests();
      case TestClass test -> 10 + 4 * test.tests();
    };
  }
}
