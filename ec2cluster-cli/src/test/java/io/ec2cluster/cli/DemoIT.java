package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ec2cluster.testing.standin.Sample;
import io.ec2cluster.testing.standin.Signals;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code ec2cluster demo} as it is shipped: launcher, jar, real servers. */
class DemoIT {
  private static final Path LAUNCHER = Path.of("bin", "ec2cluster").toAbsolutePath();

  private final Path folder = openFolder();
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endWhatWasStarted() throws IOException {
    started.forEach(Process::destroyForcibly);
    processesOf(folder).forEach(ProcessHandle::destroyForcibly);
    MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  @Test
  @Tag("ci")
  void demosAtTheSameTimeShowAPrimaryAndTwoReplicasEach() throws Exception {
    Process one = demo("demo", "--directory", folder.toString());
    Process other = demo("demo", "postgres", "--directory", folder.toString());
    List<String> lines = linesOf(one);
    List<String> linesOfOther = linesOf(other);

    assertThat(one.waitFor()).as(String.join("\n", lines)).isZero();
    assertThat(other.waitFor()).as(String.join("\n", linesOfOther)).isZero();
    assertShown(lines);
    assertShown(linesOfOther);
    assertNothingLeft();
  }

  @Test
  @Tag("ci")
  void applicationKeepsItsUrlThroughAHandoverAndAFailover() throws Exception {
    String client = "redis-cli --no-auth-warning -u ";
    String guide = shell(0, LAUNCHER + " demo --keep redis");
    String write = client + wordAfter("writers", guide) + " INCR t";
    String inDemo = ". " + wordAfter("\\.", guide) + "; ";
    assertThat(shell(0, write)).isEqualTo("1");
    assertThat(shell(0, client + wordAfter("readers", guide) + " INCR t")).contains("READONLY");
    assertThat(guide).endsWith(shell(0, inDemo + "ec2cluster demo redis --keep"));
    assertThat(shell(0, inDemo + "printenv EC2CLUSTER_DEMO_URL"))
        .isEqualTo(wordAfter("writers", guide));
    assertThat(shell(2, LAUNCHER + " status")).endsWith("run: . " + wordAfter("\\.", guide));

    // The node is the primary in at least one of the two.
    String onTerminal =
        shell(
            0,
            inDemo
                + "TERM=xterm script -qec 'ec2cluster handover && for _ in $(seq 60); do ec2cluster status >/dev/null && break; sleep 1; done && ec2cluster handover' /dev/null");
    assertThat(onTerminal)
        .contains("return as a replica (")
        .doesNotContain("note: ", "record that the handover is complete (");
    assertThat(shell(0, write)).isEqualTo("2");
    assertThat(shell(0, inDemo + "ec2cluster demo --kill-primary"))
        .endsWith("is back, as a replica");
    assertThat(shell(0, write)).isEqualTo("3");
    assertThat(shell(0, inDemo + "ec2cluster status")).startsWith("verdict       healthy");
    assertThat(shell(5, inDemo + "ec2cluster lease show >/dev/full")).contains("cannot write");

    assertThat(shell(0, inDemo + "ec2cluster demo --stop && ec2cluster demo --stop"))
        .containsSubsequence("stopped the servers", "nothing to stop");
    assertNothingLeft();
  }

  static List<String> engines() {
    return Sample.oneOf(List.of("redis", "postgres"));
  }

  @ParameterizedTest
  @MethodSource("engines")
  @Tag("ci")
  void deletedDemoIsStoppedButNotAShellInIt(String engine) throws Exception {
    String demo = LAUNCHER + " demo " + engine;
    shell(0, demo + " --keep");
    Path kept = onlyEntryOf(folder);
    Process bystander =
        new ProcessBuilder("cat").directory(kept.resolve("i-demo-1/data").toFile()).start();
    started.add(bystander);
    shell(0, "until rm -rf " + kept + "; do :; done; sleep 3");

    assertThat(shell(0, "! " + demo + " --keep")).contains("were deleted", "--stop");
    assertThat(shell(0, demo + " --stop")).contains("stopped the servers");

    assertThat(processesOf(folder)).map(DemoIT::commandLine).containsExactly("cat ");
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "t m p, '', 'letters, digits'",
    "a-name-that-leaves-no-room-for-a-socket, '', at most 107 bytes",
    "here, /nope, found no such directory"
  })
  @Tag("ci")
  void unusablePlaceIsRefusedBeforeAnythingIsMade(String name, String below, String why)
      throws Exception {
    Path place = Files.createDirectory(folder.resolve(name));
    Files.setPosixFilePermissions(place, Files.getPosixFilePermissions(folder));

    assertThat(shell(2, LAUNCHER + " demo --keep --directory '" + place + below + "'"))
        .contains(why, "choose another place");

    assertThat(onlyEntryOf(folder)).isEmptyDirectory();
  }

  private String shell(int exitCode, String line) throws Exception {
    Process shell = start(List.of("sh", "-c", "unset PGSERVICE; " + line));
    String output = String.join("\n", linesOf(shell));
    assertThat(shell.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  private static String wordAfter(String label, String text) {
    return Pattern.compile("(?m)^  " + label + " +(\\S+)")
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  @Test
  @Tag("ci")
  void demoRefusesAtOnceWhereThereIsNoProc() throws Exception {
    // Java finds its own libraries through /proc.
    String hidden =
        """
        mount -t tmpfs none /proc
        LD_LIBRARY_PATH=$JAVA_HOME/lib EC2CLUSTER_ARCHIVE=off exec "$0" demo --directory "$1"
        """;

    Process demo =
        start(
            List.of(
                "unshare",
                "--map-root-user",
                "--mount",
                "sh",
                "-ec",
                hidden,
                LAUNCHER.toString(),
                folder.toString()));
    List<String> lines = linesOf(demo);

    assertThat(lines).singleElement().asString().contains("found no /proc, expected Linux");
    assertThat(demo.waitFor()).isEqualTo(5);
    assertNothingLeft();
  }

  @Test
  void demoOfRedisShowsAPrimaryAndTwoReplicas() throws Exception {
    Process demo = demo("demo", "redis", "--directory", folder.toString());
    List<String> lines = linesOf(demo);

    assertThat(demo.waitFor()).as(String.join("\n", lines)).isZero();
    assertShown(lines);
    assertNothingLeft();
  }

  @Test
  @Tag("ci")
  void demoOfRdsDrawsASimulatedDay() throws Exception {
    Process demo = demo("demo", "rds");
    List<String> lines = linesOf(demo);

    assertThat(demo.waitFor()).as(String.join("\n", lines)).isZero();
    assertThat(lines)
        .anyMatch(line -> line.contains("are simulated"))
        .anyMatch(line -> line.matches("03:00 +=+ +#{2} .*"))
        .anyMatch(line -> line.matches("15:00 +=+ +#{8} .*"))
        .contains("minutes above 90% CPU: 0");
  }

  @Test
  @Tag("ci")
  void demoOfEtcdReplacesAKilledMemberAndIsStoppedLater() throws Exception {
    Process demo = demo("demo", "etcd", "--keep");
    List<String> lines = linesOf(demo);

    assertThat(demo.waitFor()).as(String.join("\n", lines)).isZero();
    assertThat(lines).contains("read 200 keys on i-demo-4");
    assertThat(lines)
        .filteredOn(line -> line.matches("i-demo-[134] +[0-9a-f]+ +(voter|leader) .*"))
        .hasSize(3);
    assertThat(processesOf(onlyEntryOf(folder))).hasSize(6);

    Process stop = start(Splitter.on(' ').splitToList(lineAfter("to stop the servers", lines)));

    assertThat(stop.waitFor()).isZero();
    assertNothingLeft();
  }

  @Test
  @Tag("ci")
  void interruptedDemoOfEtcdLeavesNothing() throws Exception {
    Process demo = demo("demo", "etcd", "--directory", folder.toString());
    BufferedReader reader = reader(demo);
    List<String> lines = new ArrayList<>();
    while (lines.isEmpty() || !lines.get(lines.size() - 1).startsWith("killed i-demo-2")) {
      lines.add(Optional.ofNullable(reader.readLine()).orElseThrow(() -> early(lines)));
    }

    Signals.send("INT", demo.toHandle());

    assertThat(demo.waitFor(40, TimeUnit.SECONDS)).isTrue();
    assertThat(demo.exitValue()).isEqualTo(130);
    assertNothingLeft();
  }

  static List<Arguments> signals() {
    return Sample.oneOf(List.of(Arguments.of("INT", 130), Arguments.of("TERM", 143)));
  }

  @ParameterizedTest
  @MethodSource("signals")
  @Tag("ci")
  void interruptedDemoLeavesNothing(String signal, int exitCode) throws Exception {
    Process demo = demo("demo", "--directory", folder.toString());
    BufferedReader reader = reader(demo);
    List<String> lines = new ArrayList<>();
    // The primary runs, and the others copy its data or start.
    while (lines.isEmpty() || !lines.get(lines.size() - 1).contains("  primary  epoch 1")) {
      lines.add(Optional.ofNullable(reader.readLine()).orElseThrow(() -> early(lines)));
    }
    assertThat(processesOf(folder)).isNotEmpty();

    Signals.send(signal, demo.toHandle());

    assertThat(demo.waitFor(40, TimeUnit.SECONDS)).isTrue();
    assertThat(demo.exitValue()).isEqualTo(exitCode);
    assertThat(reader.lines())
        .last()
        .asString()
        .startsWith("ec2cluster: interrupted: the demo was interrupted; the servers are stopped");
    assertNothingLeft();
  }

  private static void assertShown(List<String> lines) {
    assertThat(lines).filteredOn(line -> line.startsWith("read 1000 rows on i-demo-")).hasSize(2);
    assertThat(lines)
        .filteredOn(
            line -> line.matches("i-demo-\\d +127\\.0\\.0\\.1\\d:\\d+ +\\w+ +1000 +healthy .*"))
        .hasSize(3);
    assertThat(lines)
        .filteredOn(
            line -> line.matches("primary\\.demo\\.example\\.com\\. 60 IN A 127\\.0\\.0\\.1[123]"))
        .hasSize(1);
    assertThat(lines)
        .filteredOn(line -> line.startsWith("replica.demo.example.com. 1 IN A 127.0.0.1"))
        .hasSize(2);
  }

  private static AssertionError early(List<String> lines) {
    return new AssertionError("the demo ended too early: " + String.join("\n", lines));
  }

  private void assertNothingLeft() {
    assertThat(processesOf(folder)).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  private Process demo(String... arguments) throws IOException {
    return start(Stream.concat(Stream.of(LAUNCHER.toString()), Stream.of(arguments)).toList());
  }

  /** A build in the background of a shell ignores SIGINT, and so would what it starts. */
  private Process start(List<String> vector) throws IOException {
    List<String> all = new ArrayList<>(List.of("env", "--default-signal=INT"));
    all.addAll(vector);
    ProcessBuilder builder = new ProcessBuilder(all).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // A demo that the developer has left running is not found there.
    builder.environment().put("EC2CLUSTER_JAVA_OPTS", "-Djava.io.tmpdir=" + folder);
    // What a person has for their own psql must not reach the servers of the demo.
    builder.environment().put("PGUSER", "nobody-of-this-name");
    builder.environment().put("PGSERVICE", "no-such-service");
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private static BufferedReader reader(Process process) {
    return new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
  }

  private static List<String> linesOf(Process process) {
    return reader(process).lines().toList();
  }

  private static String lineAfter(String beginning, List<String> lines) {
    for (int index = 0; index < lines.size() - 1; index++) {
      if (lines.get(index).startsWith(beginning)) {
        return lines.get(index + 1).strip();
      }
    }
    throw new AssertionError("no line after '" + beginning + "' in " + lines);
  }

  /** Those that name the directory in their arguments, or work in it. */
  private static List<ProcessHandle> processesOf(Path directory) {
    return ProcessHandle.allProcesses()
        .filter(process ->
            commandLine(process).contains(directory + "/") || worksIn(process, directory))
        .toList();
  }

  private static String commandLine(ProcessHandle process) {
    return read(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
  }

  private static boolean worksIn(ProcessHandle process, Path directory) {
    try {
      return Files.readSymbolicLink(Path.of("/proc", Long.toString(process.pid()), "cwd"))
          .startsWith(directory);
    } catch (IOException endedOrHidden) {
      return false;
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1).replace('\0', ' ');
    } catch (IOException ended) {
      return "";
    }
  }

  private static Path onlyEntryOf(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      List<Path> all = entries.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Servers of another user must be able to enter it, unlike JUnit's temporary directories. */
  private static Path openFolder() {
    try {
      Path folder = Files.createTempDirectory("demo");
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
      return folder.toRealPath();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
