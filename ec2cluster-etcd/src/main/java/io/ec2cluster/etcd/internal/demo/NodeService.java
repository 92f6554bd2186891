package io.ec2cluster.etcd.internal.demo;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.demo.DemoNode;
import io.ec2cluster.internal.os.host.LogTail;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code etcd run} of a node, in the background. It outlives the program that started it. Its
 * process is found by a file, and its etcd by the data directory among the arguments.
 */
final class NodeService {

  private final DemoNode node;

  NodeService(DemoNode node) {
    this.node = node;
  }

  /** The data directory of the node's etcd. */
  Path data() {
    return node.directory().resolve("data");
  }

  /** The output of {@code etcd run} and of etcd. */
  Path log() {
    return node.directory().resolve("run.log");
  }

  private Path note() {
    return node.directory().resolve("run.process");
  }

  void start(List<String> program) {
    try {
      Process process =
          new ProcessBuilder(program)
              .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start();
      Files.writeString(note(), process.pid() + " " + startOf(process.toHandle()));
    } catch (IOException failure) {
      throw new EnvironmentException(
          "'etcd run' of %s cannot be started: %s".formatted(node.id(), failure.getMessage()),
          failure);
    }
  }

  /** Ends both processes at once, as a power failure would. */
  void kill(Time time) throws InterruptedException {
    ServerKill.killAll(this::processes, node.id(), time);
  }

  /** Whether {@code etcd run} is running. */
  boolean runs() {
    return noted().findAny().isPresent();
  }

  String logTail() {
    return LogTail.lastWords(log(), LogTail.text(log(), 0));
  }

  private List<Long> processes() {
    return Stream.concat(noted(), ProcessHandle.allProcesses().filter(this::hasOurData))
        .map(ProcessHandle::pid)
        .toList();
  }

  private Stream<ProcessHandle> noted() {
    if (!Files.isReadable(note())) {
      return Stream.empty();
    }
    try {
      String[] tokens = Files.readString(note()).strip().split(" ", -1);
      return ProcessHandle.of(Long.parseLong(tokens[0])).stream()
          .filter(ProcessHandle::isAlive)
          .filter(process -> startOf(process).equals(tokens[1]));
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot read " + note() + ": " + failure.getMessage(), failure);
    }
  }

  private boolean hasOurData(ProcessHandle process) {
    return Stream.of(process.info().arguments().orElse(new String[0]))
        .anyMatch(("--data-dir=" + data())::equals);
  }

  private static String startOf(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toString).orElse("unknown");
  }
}
