package io.ec2cluster.ring;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Whose turn it is: the content of {@code .ci/turn}.
 *
 * @param lap counts from 1, and is the seed of the tests
 * @param from the slice's first position on the ring
 * @param to the first position after the slice
 * @param changed further classes, which run out of turn because they have changed
 */
record Turn(int lap, int from, int to, List<String> changed) {
  /** The number of positions on the ring. */
  static final int END = 1 << 24;

  Turn {
    if (lap < 1 || from < 0 || from > to || to > END) {
      throw new IllegalArgumentException(
          "found lap %d from %d to %d in .ci/turn: restore the file from git"
              .formatted(lap, from, to));
    }
    changed = List.copyOf(changed);
  }

  static Turn read(Path file) throws IOException {
    Properties values = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      values.load(reader);
    }
    return new Turn(
        Integer.parseInt(values.getProperty("lap", "0")),
        Integer.parseInt(values.getProperty("from", "-1")),
        Integer.parseInt(values.getProperty("to", "-1")),
        Stream.of(values.getProperty("changed", "").split(" ", -1))
            .filter(name -> !name.isEmpty())
            .toList());
  }

  void write(Path file, Instant now) throws IOException {
    Files.writeString(
        file,
        """
        # The slice of the long tests whose turn it is. '.ci/run next' writes this file.
        lap=%d
        from=%d
        to=%d
        changed=%s
        moved=%s
        """
            .formatted(
                lap, from, to, String.join(" ", changed), now.truncatedTo(ChronoUnit.SECONDS)));
  }

  boolean includes(Entry entry) {
    return (from <= entry.position() && entry.position() < to) || changed.contains(entry.name());
  }
}
