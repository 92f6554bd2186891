package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Time;
import io.ec2cluster.shipped.Processes.Running;
import io.ec2cluster.testing.standin.ImdsStandIn;
import io.ec2cluster.testing.standin.Route53StandIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/ec2cluster}. */
@Tag("ci")
@Timeout(600)
class LauncherIT {
  private static final String PATH = System.getenv().getOrDefault("PATH", "");

  private static final String USED_ARCHIVE = "-XX:SharedArchiveFile=\\S+";

  private final Path folder;
  private final Processes processes;
  private final Map<String, String> environment;

  LauncherIT(@TempDir Path folder) {
    this.folder = folder;
    this.processes = new Processes(folder);
    this.environment =
        ImmutableMap.of(
            "PATH",
            PATH,
            "JAVA_HOME",
            System.getProperty("java.home"),
            "HOME",
            folder.toString(),
            "EC2CLUSTER_ARCHIVE",
            "off");
  }

  @AfterEach
  void endWhatWasStarted() {
    processes.close();
  }

  @Test
  void commandRunsFromPathWithBlankAndThroughLink() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path link = Files.createSymbolicLink(folder.resolve("link"), checkout.launcher());
    Path linkToLink = Files.createSymbolicLink(folder.resolve("link2"), Path.of("link"));

    ProcessResult ended = processes.run(environment, List.of(linkToLink.toString(), "--version"));

    assertThat(ended.err()).isEmpty();
    assertThat(ended.out()).startsWith("ec2cluster ");
    assertThat(ended.exitCode()).isZero();
    assertThat(link).exists();
  }

  /** As {@code /opt}, Homebrew and the container have it, or below a prefix as Nix does. */
  @ParameterizedTest
  @CsvSource({"ec2cluster, ec2cluster.jar", "bin/ec2cluster, share/ec2cluster/ec2cluster.jar"})
  void anUnpackedFolderWorksWhereverItIs(String launcher, String jar) throws Exception {
    Path unpacked = folder.resolve("an unpacked folder");
    Path command = unpacked.resolve(launcher);
    Files.createDirectories(unpacked.resolve(jar).getParent());
    Files.createDirectories(command.getParent());
    Files.copy(Shipped.launcher(), command, StandardCopyOption.COPY_ATTRIBUTES);
    Files.createSymbolicLink(unpacked.resolve(jar), Shipped.jar());
    Path link = Files.createSymbolicLink(folder.resolve("ec2cluster"), command);

    ProcessResult ended = processes.run(environment, List.of(link.toString(), "--version"));

    assertThat(ended.err()).isEmpty();
    assertThat(ended.out()).startsWith("ec2cluster ");
  }

  @Test
  void argumentsAndExitCodeAreThoseOfTheCommand() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();

    ProcessResult ended =
        run(checkout, environment, "--config", "no such file.yaml", "config", "check");

    assertThat(ended.exitCode()).isEqualTo(2);
    assertThat(ended.err()).contains("no such file.yaml");
  }

  /** The shell makes and removes the folder, because this Java may be unable to name it too. */
  @ParameterizedTest
  @CsvSource({"C, 5, set LC_ALL=C.UTF-8", "C.UTF-8, 0, ''"})
  void aWorkingDirectoryThatJavaCannotNameIsExplained(String locale, int exitCode, String advice)
      throws Exception {
    String inside =
        """
        d=$HOME/$(printf '\\303\\251'); mkdir "$d"; trap 'rmdir "$d"' EXIT; cd "$d"; "$0" --version
        """;
    String launcher = Checkout.in(folder).withJar().launcher().toString();

    ProcessResult ended =
        processes.run(with("LC_ALL", locale), List.of("sh", "-c", inside, launcher));

    assertThat(ended.err()).contains(advice).doesNotContain("Exception");
    assertThat(ended.exitCode()).isEqualTo(exitCode);
  }

  @Test
  void aRemovedWorkingDirectoryIsExplained() throws Exception {
    String inside = "mkdir ~/gone; cd ~/gone; rmdir ~/gone; exec \"$0\" --version";
    String launcher = Checkout.in(folder).withJar().launcher().toString();

    ProcessResult ended = processes.run(environment, List.of("sh", "-c", inside, launcher));

    assertThat(ended.err()).contains("the working directory has been removed");
    assertThat(ended.out()).isEmpty();
    assertThat(ended.exitCode()).isEqualTo(5);
  }

  /** A command that says which archive its virtual machine uses, and writes what it loads. */
  private Map<String, String> loading(String file) {
    return with(
        "EC2CLUSTER_ARCHIVE",
        "auto",
        "EC2CLUSTER_JAVA_OPTS",
        "-XX:+PrintCommandLineFlags -Xlog:class+load:file=" + folder.resolve(file));
  }

  @Test
  void archiveHasWhatAStartOnEc2Loads() throws Exception {
    LoopbackCertificate certificate = new LoopbackCertificate(folder);
    Path loaded = folder.resolve("loaded.txt");
    String options =
        String.join(" ", certificate.trustingOptions()) + " -Xlog:class+load:file=" + loaded;

    ProcessResult ended;
    try (Route53StandIn route53 = Route53StandIn.encrypted(certificate.server());
        ImdsStandIn metadata = ImdsStandIn.start()) {
      route53.createZone("Z1", "example.com", false);
      metadata
          .instance("i-1", "eu-west-1", "123456789012", "10.0.0.1")
          .put("meta-data/iam/security-credentials/", "node")
          .put(
              "meta-data/iam/security-credentials/node",
              """
              {"Code": "Success", "AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "token",
               "Expiration": "2099-01-01T00:00:00Z"}
              """);
      Map<String, String> onEc2 =
          with(
              "EC2CLUSTER_ARCHIVE",
              "auto",
              "EC2CLUSTER_JAVA_OPTS",
              options,
              "AWS_ENDPOINT_URL_ROUTE_53",
              route53.endpoint().toString(),
              "AWS_EC2_METADATA_SERVICE_ENDPOINT",
              metadata.endpoint().toString());

      // The build has made an archive beside its jar.
      ended =
          processes.run(
              onEc2,
              List.of(
                  Shipped.launcher().toString(), "--config", configuration().toString(), "init"));
    }

    assertThat(ended.exitCode()).as(ended.err()).isZero();
    List<String> classes = Files.readAllLines(loaded);
    // JDK's events are in no archive; a start without TLS and role in it loads a thousand more.
    assertThat(classes)
        .filteredOn(line -> line.contains(" source: jrt:") || line.contains(" source: file:"))
        // Nor are picocli's classes, which are compiled for Java 5.
        .filteredOn(line -> !line.contains(" picocli."))
        .hasSizeLessThan(60);
    assertThat(classes)
        .as("lambdas that the start had to generate")
        .filteredOn(line -> line.contains("$$Lambda/") && !line.contains(" source: shared objects"))
        .hasSizeLessThan(60);
  }

  private Path configuration() throws IOException {
    return Files.writeString(
        folder.resolve("config.yaml"),
        """
        cluster: maindb
        engine: script
        state-dir: %s/state
        dns: {zone-id: Z1, primary-name: primary.example.com}
        script: {primary: ["true"], replica: ["true"]}
        """
            .formatted(folder));
  }

  @Test
  void archiveIsMadeOnRequestAndReplacedWhereItDoesNotFit() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();

    ProcessResult ended = run(checkout, with("EC2CLUSTER_ARCHIVE", "make"));
    ProcessResult version = run(checkout, loading("version.txt"), "--version");

    assertThat(ended).isEqualTo(new ProcessResult(0, "", ""));
    assertThat(checkout.archives()).hasSize(1);
    assertThat(version.err()).isEmpty();
    assertThat(version.out()).contains("\nec2cluster ").containsPattern(USED_ARCHIVE);
    assertThat(Files.readAllLines(folder.resolve("version.txt")))
        .anyMatch(line -> line.contains(" io.ec2cluster.cli.Main source: shared objects file"));
    Path archive = checkout.archives().get(0);
    Path jar = checkout.jar();

    // Another build of the jar, under the name of the archive that fits it.
    Files.delete(jar);
    Files.copy(Shipped.jar(), jar);
    Files.setLastModifiedTime(jar, FileTime.from(Instant.ofEpochSecond(1_000_000_000)));
    Path misplaced = Files.copy(archive, misplaced(archive));
    ProcessResult ofAnotherJar = run(checkout, with("EC2CLUSTER_ARCHIVE", "auto"), "--version");
    Files.delete(misplaced);
    Files.writeString(misplaced, "garbage");
    ProcessResult garbage = run(checkout, with("EC2CLUSTER_ARCHIVE", "auto"), "--version");
    Files.delete(misplaced);
    run(checkout, with("EC2CLUSTER_ARCHIVE", "make"));

    assertThat(List.of(ofAnotherJar, garbage))
        .allSatisfy(one -> {
          assertThat(one.exitCode()).isZero();
          assertThat(one.out()).startsWith("ec2cluster ").hasLineCount(1);
        });
    assertThat(checkout.archives()).containsExactly(misplaced);
  }

  private static Path misplaced(Path archive) {
    return archive.resolveSibling(
        archive.getFileName().toString().replaceFirst("-\\d+-(\\d+\\.)", "-1000000000-$1"));
  }

  /** The shell's trace tells at once what would else show in the background, at some time. */
  @Test
  void archiveThatIsBeingMadeBesideTheJarIsNotMadeAgain() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path cache = Files.createFile(folder.resolve("no cache can be made here"));
    Map<String, String> auto =
        with("EC2CLUSTER_ARCHIVE", "auto", "XDG_CACHE_HOME", cache.toString());
    List<String> traced = List.of("sh", "-x", checkout.launcher().toString(), "--version");
    String first = processes.run(auto, traced).err();
    String beside = first.replaceFirst("(?s).*\\+ beside=(/[^\n]+).*", "$1");

    Files.createDirectory(Path.of(beside + ".making"));

    assertThat(first).containsPattern("wanted='?/");
    assertThat(processes.run(auto, traced).err()).doesNotContainPattern("wanted='?/");
  }

  @Test
  void archiveIsMadeBesideTheJarAlthoughThisUserHasOne() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Map<String, String> make =
        with("EC2CLUSTER_ARCHIVE", "make", "XDG_CACHE_HOME", folder.resolve("cache").toString());
    String trace = processes.run(make, List.of("sh", "-x", checkout.launcher().toString())).err();
    Path cached = Path.of(trace.replaceFirst("(?s).*\\+ cached=(/[^\n]+).*", "$1"));
    Files.createDirectories(cached.resolveSibling(""));
    Files.move(checkout.archives().get(0), cached);

    run(checkout, make);

    assertThat(checkout.archives()).hasSize(1);
  }

  @Test
  void manyFirstRunsAtOnceMakeOneArchiveInTheBackground() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path cache = folder.resolve("cache");
    // Beside other tests the lowest priority takes minutes.
    Path tools = folder.resolve("tools");
    Checkout.script(tools.resolve("nice"), "#!/bin/sh\nshift 2\nexec \"$@\"\n");
    Map<String, String> first =
        with(
            "EC2CLUSTER_ARCHIVE",
            "auto",
            "XDG_CACHE_HOME",
            cache.toString(),
            "PATH",
            tools + ":" + PATH);

    List<Running> running = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      running.add(processes.start(first, List.of(checkout.launcher().toString(), "--version")));
    }
    List<ProcessResult> ended = new ArrayList<>();
    for (Running one : running) {
      ended.add(one.end());
    }
    while (!isMade(cache)) {
      Time.system().sleep(Duration.ofMillis(100));
    }

    assertThat(ended)
        .allSatisfy(one -> {
          assertThat(one.exitCode()).isZero();
          assertThat(one.out()).startsWith("ec2cluster ");
          assertThat(one.err()).isEmpty();
        });
    assertThat(Checkout.archivesIn(cache)).hasSize(1);
    assertThat(checkout.archives()).isEmpty();
  }

  @Test
  @Timeout(60)
  void failedTrainingIsRepeatedAfterAnHour() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path cache = folder.resolve("cache");
    Path java = javaThatRuns("exit 1");
    Map<String, String> auto =
        with(
            "EC2CLUSTER_ARCHIVE",
            "auto",
            "XDG_CACHE_HOME",
            cache.toString(),
            "JAVA_HOME",
            java.toString());
    List<String> traced = List.of("sh", "-x", checkout.launcher().toString(), "--version");
    String cached =
        processes.run(auto, traced).err().replaceFirst("(?s).*\\+ cached=(/[^\n]+).*", "$1");
    awaitTraining(cached);

    assertThat(processes.run(auto, traced).err()).doesNotContainPattern("wanted='?/");
    Files.setLastModifiedTime(Path.of(cached), FileTime.from(Instant.EPOCH));
    assertThat(processes.run(auto, traced).err()).containsPattern("wanted='?/");
    awaitTraining(cached);
  }

  private static void awaitTraining(String archive) throws InterruptedException {
    while (Path.of(archive).toFile().lastModified() == 0
        || Files.exists(Path.of(archive + ".making"))) {
      Time.system().sleep(Duration.ofMillis(20));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "redis, agent, true",
    "redis, backup now, true",
    "redis, restore, true",
    "etcd, etcd run, true",
    "redis, backup list, false",
    "postgres # or redis, agent, false"
  })
  void onlyWhatMovesSnapshotsGetsTheCompilerForAes(String engine, String command, boolean gets)
      throws Exception {
    Path file = Files.writeString(folder.resolve("c.yaml"), "engine: " + engine);
    Map<String, String> printing = with("JAVA_HOME", javaThatRuns("echo \"$@\"").toString());

    String options =
        run(Checkout.in(folder).withJar(), printing, (command + " --config " + file).split(" ", -1))
            .out();

    assertThat(options.contains("GHASH")).isEqualTo(gets);
    assertThat(options.contains("TieredStopAtLevel")).isNotEqualTo(gets);
  }

  private Path javaThatRuns(String script) throws IOException {
    Path home = folder.resolve("java");
    Checkout.script(home.resolve("bin/java"), "#!/bin/sh\n" + script + "\n");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");
    return home;
  }

  @Test
  void signalReachesTheCommand() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path started = folder.resolve("started");
    Path script =
        Checkout.script(
            folder.resolve("slow.sh"), "#!/bin/sh\n: >'" + started + "'\nexec sleep 60\n");
    Path configuration =
        Files.writeString(
            folder.resolve("config.yaml"),
            """
            cluster: maindb
            cloud: local
            local-dir: %1$s/cloud
            state-dir: %1$s/state
            dns: {zone: example.com, primary-name: primary.example.com}
            script: {primary: [%2$s], replica: [%2$s]}
            """
                .formatted(folder, script));
    Path metadata =
        Files.writeString(
            folder.resolve("node.json"),
            "{\"instance-id\": \"i-1\", \"local-ipv4\": \"10.0.0.1\", \"local-hostname\": \"h1\"}");
    Running running =
        processes.start(
            environment,
            List.of(
                checkout.launcher().toString(),
                "--config",
                configuration.toString(),
                "--metadata",
                metadata.toString(),
                "script",
                "init"));
    while (running.process().isAlive() && !Files.exists(started)) {
      Time.system().sleep(Duration.ofMillis(20));
    }

    running.signal("TERM");

    ProcessResult ended = running.end();
    assertThat(ended.exitCode()).isEqualTo(143);
    assertThat(ended.err())
        .contains("interrupted: run script.primary", "ec2cluster: interrupted: ")
        .doesNotContain("\tat ");
  }

  @Test
  void missingJavaIsNamedWithWhatToDo() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Map<String, String> nothing = ImmutableMap.of("PATH", folder.resolve("empty").toString());

    ProcessResult onPath = run(checkout, nothing, "--version");
    ProcessResult inHome = run(checkout, with("JAVA_HOME", "/no/java/here"), "--version");

    assertThat(onPath.exitCode()).isEqualTo(5);
    assertThat(onPath.err()).contains("no 'java' on the PATH", "25 or later", "JAVA_HOME");
    assertThat(inHome.exitCode()).isEqualTo(5);
    assertThat(inHome.err()).contains("JAVA_HOME is '/no/java/here'");
  }

  @Test
  void oldJavaIsRefusedWithItsVersion() throws Exception {
    Checkout checkout = Checkout.in(folder).withJar();
    Path old = folder.resolve("java-21");
    Checkout.script(old.resolve("bin/java"), "#!/bin/sh\nexit 99\n");
    Files.writeString(old.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"21.0.2\"\n");
    Path older = folder.resolve("java-8");
    Checkout.script(
        older.resolve("bin/java"), "#!/bin/sh\necho 'openjdk version \"1.8.0_402\"' >&2\n");

    ProcessResult previous = run(checkout, with("JAVA_HOME", old.toString()), "--version");
    ProcessResult eight = run(checkout, with("JAVA_HOME", older.toString()), "--version");

    assertThat(previous.exitCode()).isEqualTo(5);
    assertThat(previous.err()).contains("is Java 21.0.2: 25 or later is needed");
    assertThat(eight.exitCode()).isEqualTo(5);
    assertThat(eight.err()).contains("is Java 1.8.0_402: 25 or later is needed");
  }

  @Test
  void oldJavaOnThePathIsPassedOverForAnInstalledOne() throws Exception {
    assumeTrue(Path.of(System.getProperty("java.home")).startsWith("/usr/lib/jvm"));
    Path old = folder.resolve("java-21");
    Checkout.script(old.resolve("bin/java"), "#!/bin/sh\nexit 99\n");
    Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
    String path = old.resolve("bin") + ":" + System.getenv("PATH");

    ProcessResult ended =
        run(Checkout.in(folder).withJar(), with("JAVA_HOME", "", "PATH", path), "--version");

    assertThat(ended.exitCode()).as(ended.err()).isZero();
  }

  @Test
  void missingJarIsBuiltOnceOnFirstUseInCheckout() throws Exception {
    Checkout checkout = Checkout.in(folder).withSources();
    Path calls = folder.resolve("calls.txt");
    Map<String, String> withMaven =
        withMaven(
            """
            echo "$PWD $*" >>'%s'
            echo talk
            echo '[INFO] Building ec2cluster-core 1.0    [2/8]'
            for argument in "$@"; do
              case $argument in -Drunnable-jar.file=*) cp '%s' "${argument#*=}" ;; esac
            done
            """
                .formatted(calls, Shipped.jar()));
    // Left by a build that was killed.
    Files.createSymbolicLink(checkout.lock(), Path.of("999999999"));

    Running one = processes.start(withMaven, List.of(checkout.launcher().toString(), "--version"));
    Running two = processes.start(withMaven, List.of(checkout.launcher().toString(), "--version"));
    ProcessResult first = one.end();
    ProcessResult second = two.end();

    assertThat(List.of(first, second))
        .allSatisfy(ended -> {
          assertThat(ended.exitCode()).isZero();
          assertThat(ended.out()).startsWith("ec2cluster ").doesNotContain("talk");
        });
    assertThat(first.err() + second.err())
        .contains("first use in this checkout", "compiling ec2cluster-core\n");
    assertThat(Files.readAllLines(calls))
        .singleElement()
        .asString()
        .startsWith(checkout.root() + " -B ")
        .endsWith(" package");
    assertThat(checkout.jar().getParent())
        .isDirectoryNotContaining("glob:**/{build.lock,making-*}");
  }

  @Test
  void failingBuildIsExplained() throws Exception {
    Checkout checkout = Checkout.in(folder).withSources();
    Map<String, String> withMaven =
        withMaven("echo '[ERROR] Could not transfer: no network'\nexit 1\n");

    ProcessResult ended = run(checkout, withMaven, "--version");

    assertThat(ended.exitCode()).isEqualTo(5);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err()).contains("check the network and Maven's settings", "no network");
    assertThat(checkout.jar().getParent()).isEmptyDirectory();
  }

  @Test
  void brokenSourceIsNotBlamedOnTheNetwork() throws Exception {
    Map<String, String> withMaven =
        withMaven(
            "echo '[WARNING] Could not transfer metadata'\necho '[ERROR] cannot find symbol'\nexit 1\n");

    ProcessResult ended = run(Checkout.in(folder).withSources(), withMaven, "--version");

    assertThat(ended.err())
        .contains("cannot find symbol", "the build failed")
        .doesNotContain("network");
  }

  @Test
  void firstUseWithoutCompilerSaysWhatToInstall() throws Exception {
    Checkout checkout = Checkout.in(folder).withSources();
    Path runtime = folder.resolve("runtime");
    Checkout.script(runtime.resolve("bin/java"), "#!/bin/sh\nexit 99\n");
    Files.writeString(runtime.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");

    ProcessResult ended = run(checkout, with("JAVA_HOME", runtime.toString()), "--version");

    assertThat(ended.exitCode()).isEqualTo(5);
    assertThat(ended.err()).contains(runtime + " has no compiler: install a JDK 25 or later");
  }

  @Test
  void sourcesThatAreNewerThanTheJarAreNotIgnoredSilently() throws Exception {
    Checkout checkout = Checkout.in(folder).withSources().withJar();
    Files.setLastModifiedTime(checkout.source(), FileTime.from(Instant.now().plusSeconds(60)));

    ProcessResult ended = run(checkout, environment, "--version");

    assertThat(ended.exitCode()).isZero();
    assertThat(ended.out()).startsWith("ec2cluster ");
    assertThat(ended.err())
        .contains("sources have changed since " + checkout.jar())
        .hasLineCount(1);
  }

  @Test
  void installationWithoutJarSaysWhereItSearched() throws Exception {
    Checkout checkout = Checkout.in(folder);

    ProcessResult ended = run(checkout, environment, "--version");

    assertThat(ended.exitCode()).isEqualTo(5);
    assertThat(ended.err())
        .contains("no ec2cluster.jar", checkout.jar().toString(), "/usr/share/ec2cluster")
        .contains("put it beside " + checkout.launcher());
  }

  private static boolean isMade(Path cache) throws IOException {
    List<Path> archives = Checkout.archivesIn(cache);
    return !archives.isEmpty()
        && archives.stream().noneMatch(file -> file.toString().endsWith(".making"));
  }

  private ProcessResult run(Checkout checkout, Map<String, String> variables, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(checkout.launcher().toString()));
    command.addAll(List.of(arguments));
    return processes.run(variables, command);
  }

  /** The environment with a Maven that does what is given. */
  private Map<String, String> withMaven(String script) throws IOException {
    Path tools = folder.resolve("tools");
    Checkout.script(tools.resolve("mvn"), "#!/bin/sh\n" + script);
    return with("PATH", tools + ":" + PATH);
  }

  private Map<String, String> with(String... namesAndValues) {
    ImmutableMap.Builder<String, String> all = ImmutableMap.builder();
    all.putAll(environment);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      all.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return all.buildKeepingLast();
  }
}
