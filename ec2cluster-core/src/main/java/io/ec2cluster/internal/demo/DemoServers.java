package io.ec2cluster.internal.demo;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The engine's software and how the demonstration uses its servers. Thread-safe. */
public interface DemoServers {
  /** The software with its version and location, for people. */
  String software();

  /**
   * The engine's section of a node's configuration: keys with texts, numbers, booleans, and lists
   * and maps of these.
   */
  Map<String, Object> section(DemoNode node);

  /**
   * Checks, before anything is started, that a node's server can work with the directory of its
   * files. Does nothing by default.
   *
   * @throws io.ec2cluster.EnvironmentException if it cannot; the message says what to choose
   *     instead
   */
  default void check(DemoNode node) throws InterruptedException {}

  /** Writes this many rows (keys, entries) on the primary in one transaction. */
  void write(DemoNode primary, int rows) throws InterruptedException;

  /** How many of these rows a node's server has; empty while it does not know them. */
  OptionalLong read(DemoNode node) throws InterruptedException;

  /** The last lines of a node's server log with its path, for messages; empty if there are none. */
  String lastWords(DemoNode node);

  /** The command and arguments of an interactive client for a node's server. */
  List<String> shell(DemoNode node);
}
