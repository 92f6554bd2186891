package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers in a file on this node since when slots are unused, because the server does not say so
 * before version 17. If a slot's position has moved, the slot was used in between and its time
 * starts again.
 */
final class IdleSlotsFile {
  private final OwnedFiles files;
  private final Path file;

  IdleSlotsFile(OwnedFiles files, Path stateDirectory) {
    this.files = files;
    this.file = stateDirectory.resolve("postgres-idle-slots");
  }

  /**
   * A slot to which no client is connected.
   *
   * @param name its name
   * @param position from where it keeps the log
   * @param since since when it is unused, if the server says so
   */
  record Slot(String name, String position, Optional<Instant> since) {}

  /** When each slot was first seen unused; for a new one, now. */
  Map<String, Instant> since(List<Slot> idle, Instant now) {
    Map<String, List<String>> known = read();
    Map<String, Instant> since = new LinkedHashMap<>();
    for (Slot slot : idle) {
      Optional<Instant> seen =
          Optional.ofNullable(known.get(slot.name()))
              .filter(line -> line.get(1).equals(slot.position()))
              .flatMap(line -> Optional.ofNullable(Longs.tryParse(line.get(2))))
              .map(Instant::ofEpochSecond)
              .filter(at -> !at.isAfter(now));
      since.put(slot.name(), slot.since().or(() -> seen).orElse(now));
    }
    return since;
  }

  /** Writes the times to the file. Slots that are gone or in use are forgotten. */
  void keep(List<Slot> idle, Map<String, Instant> since) {
    StringBuilder text = new StringBuilder();
    for (Slot slot : idle) {
      Instant seen = since.get(slot.name());
      if (seen != null) {
        text.append(slot.name())
            .append(' ')
            .append(slot.position().isEmpty() ? "-" : slot.position())
            .append(' ')
            .append(seen.getEpochSecond())
            .append('\n');
      }
    }
    files.write(file, text.toString());
  }

  private Map<String, List<String>> read() {
    Map<String, List<String>> known = new LinkedHashMap<>();
    for (String line : Splitter.on('\n').omitEmptyStrings().split(OwnedFiles.read(file))) {
      List<String> fields = Splitter.on(' ').splitToList(line);
      if (fields.size() == 3) {
        known.put(fields.get(0), fields);
      }
    }
    return known;
  }
}
