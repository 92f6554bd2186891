package io.ec2cluster.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A key that the cluster's configuration may hold. Whoever may change that configuration must not
 * get a shell on the nodes, so such a key names no program and no file.
 *
 * @param path the key's parts below its section. In a part, {@code *} stands for any text. The
 *     first key that matches counts
 * @param needsRestart whether a server takes a new value only when it starts
 * @param objection what was expected instead of a value, or of an item of a list; empty if it is
 *     allowed
 * @param ignoresCase whether the last part may be written with capitals, and is then read in lower
 *     case
 */
public record SharedKey(
    List<String> path,
    boolean needsRestart,
    Function<String, Optional<String>> objection,
    boolean ignoresCase) {
  /** Copies the path. */
  public SharedKey {
    path = List.copyOf(path);
  }

  /** A key in whose name the case counts. */
  public SharedKey(
      List<String> path, boolean needsRestart, Function<String, Optional<String>> objection) {
    this(path, needsRestart, objection, false);
  }

  /** A key that may have any value, and needs no restart. */
  public static SharedKey of(String... path) {
    return new SharedKey(List.of(path), false, value -> Optional.empty());
  }

  /** The same key, which needs a restart. */
  public SharedKey withRestart() {
    return new SharedKey(path, true, objection, ignoresCase);
  }

  /** The same key, of which not every value is allowed. */
  public SharedKey withObjection(Function<String, Optional<String>> expected) {
    return new SharedKey(path, needsRestart, expected, ignoresCase);
  }

  /** The same key, whose last part may be written with capitals. */
  public SharedKey ignoringCase() {
    return new SharedKey(path, needsRestart, objection, true);
  }
}
