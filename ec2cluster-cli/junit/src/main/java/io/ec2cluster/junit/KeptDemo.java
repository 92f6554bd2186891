package io.ec2cluster.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A cluster of {@code ec2cluster demo --keep}, in a folder of its own with a copy of the program. A
 * shell starts it, and stops it when its input ends. So it also stops if this JVM is killed.
 */
final class KeptDemo {
  /**
   * Demos start in turn, because each takes the ports that are free. The shell has a session of its
   * own, which Ctrl-C does not reach.
   */
  private static final String KEEPER =
      """
      trap : PIPE
      flock -o "${TMPDIR%/*}" "$TMPDIR/ec2cluster" demo "$1" --keep >"$TMPDIR/start.log" 2>&1 </dev/null
      echo $?
      read -r _
      "$TMPDIR/ec2cluster" demo "$1" --stop >"$TMPDIR/stop.log" 2>&1 && rm -rf -- "$TMPDIR"
      """;

  private static final String IN_DEMO = ". \"$TMPDIR\"/ec2cluster-demo-*/env && exec \"$@\"";

  /** Postgres's socket is up to 95 bytes further down, and its path may have 107 (unix(7)). */
  private static final int LONGEST_PLACE = 12;

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration PAUSE = Duration.ofMillis(300);

  private final Path folder;
  private final Process keeper;

  private KeptDemo(Path folder, String engine) throws IOException {
    this.folder = folder;
    this.keeper =
        command(List.of("setsid", "-w", "/bin/sh", "-c", KEEPER, "ec2cluster-test", engine))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  /** Returns when a replica would take over. After a failure nothing is left. */
  static KeptDemo start(String engine) {
    if (!Files.exists(Path.of("/proc/self/stat"))) {
      throw new IllegalStateException(
          "found no /proc, expected Linux: run this test in a Linux container or virtual machine");
    }
    try {
      KeptDemo demo = new KeptDemo(unpack(), engine);
      if (!"0".equals(demo.keeper.inputReader(UTF_8).readLine())) {
        String output = demo.read("start.log");
        demo.stop();
        throw new IllegalStateException("the cluster has not started:\n" + output);
      }
      return demo;
    } catch (IOException failure) {
      throw new IllegalStateException("cannot start the cluster: " + failure, failure);
    }
  }

  /** Everybody may enter the folder, because the servers of root run as another user. */
  private static Path unpack() throws IOException {
    String temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath().toString();
    Path folder =
        Files.createDirectory(
            Path.of(
                temporary.length() > LONGEST_PLACE ? "/tmp" : temporary,
                "ec2cluster-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt())));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    for (String name : List.of("ec2cluster", "ec2cluster.jar")) {
      try (InputStream content = KeptDemo.class.getResourceAsStream(name)) {
        Files.copy(Objects.requireNonNull(content, name), folder.resolve(name));
      }
    }
    Files.setPosixFilePermissions(
        folder.resolve("ec2cluster"), PosixFilePermissions.fromString("rwx------"));
    return folder;
  }

  /** A variable of the demo's file {@code env}. */
  String variable(String name) {
    return require(inDemo(List.of("printenv", name))).strip();
  }

  /** The configuration that the demo has written for applications. */
  Path applicationFile() {
    return Path.of(variable("EC2CLUSTER_DEMO_CONFIG"));
  }

  /** Runs a command of the program on the first node. */
  void run(String... arguments) {
    var _ = require(program(arguments));
  }

  /** Waits until a replica would take over, which takes a moment after a change of primary. */
  void awaitCandidate() {
    long end = System.nanoTime() + LIMIT.toNanos();
    Result result = program("failover");
    while (!result.succeeded() && System.nanoTime() - end < 0) {
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException interrupted) {
        throw interrupted(interrupted);
      }
      result = program("failover");
    }
    var _ = require(result);
  }

  void stop() {
    try {
      keeper.getOutputStream().close();
      if (!keeper.waitFor(LIMIT) || keeper.exitValue() != 0) {
        throw new IllegalStateException(
            "the cluster in %s has not stopped:\n%s".formatted(folder, read("stop.log")));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private record Result(List<String> command, boolean succeeded, String output) {}

  private static String require(Result result) {
    if (!result.succeeded()) {
      throw new IllegalStateException(
          "'%s' has failed:\n%s".formatted(String.join(" ", result.command()), result.output()));
    }
    return result.output();
  }

  private Result program(String... arguments) {
    List<String> words = new ArrayList<>(List.of("ec2cluster"));
    words.addAll(List.of(arguments));
    return inDemo(words);
  }

  private synchronized Result inDemo(List<String> words) {
    List<String> all = new ArrayList<>(List.of("/bin/sh", "-c", IN_DEMO, "ec2cluster-test"));
    all.addAll(words);
    try {
      Process process =
          command(all)
              .redirectInput(new File("/dev/null"))
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("command.log").toFile())
              .start();
      try {
        return new Result(
            words, process.waitFor(LIMIT) && process.exitValue() == 0, read("command.log"));
      } finally {
        process.destroy();
      }
    } catch (IOException failure) {
      throw new IllegalStateException("cannot run " + words + ": " + failure, failure);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  /** The developer's own variables may name a real cluster, so the command gets none of them. */
  private ProcessBuilder command(List<String> words) {
    ProcessBuilder builder = new ProcessBuilder(words).directory(new File("/"));
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("EC2CLUSTER_"));
    environment.put("TMPDIR", folder.toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("EC2CLUSTER_PLUGINS", "");
    // It would be made by a process in the background, and for this copy alone.
    environment.put("EC2CLUSTER_ARCHIVE", "off");
    return builder;
  }

  private String read(String log) throws IOException {
    return new String(Files.readAllBytes(folder.resolve(log)), UTF_8);
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while the cluster was waited for", cause);
  }
}
