package io.ec2cluster.ring;

import static java.util.stream.Collectors.toSet;

import io.ec2cluster.ring.Entry.Check;
import io.ec2cluster.ring.Entry.TestClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * What {@code .ci/run} asks, at the top of the repository. The property {@code checks} names its
 * checks, and the tests get every property that begins with {@code ec2cluster.}.
 *
 * <pre>
 * choose WHAT...      prints the name and the tags of each entry
 * test WHAT...        runs the classes among the entries
 * note CHECK SECONDS  notes the time of a check that has passed
 * next FILE...        moves the turn on; the files have changed since the last move
 * list                prints the fixed part and the slices of a lap
 * </pre>
 *
 * <p>WHAT is {@code fixed}, {@code slice}, {@code ring}, or a name, which needs no package.
 */
final class Main {
  private static final Path TURN = Path.of(".ci/turn");
  private static final Path SECONDS = Path.of(".ci/seconds");
  private static final Path FIXED = Path.of(".ci/fixed");

  private final Durations durations = Durations.read(SECONDS);
  private final Turn turn = Turn.read(TURN);
  private final Ring ring;

  private Main() throws IOException, InterruptedException {
    List<Entry> entries = new ArrayList<>();
    for (MavenModule module : MavenModule.below(Path.of("").toAbsolutePath())) {
      entries.addAll(module.longTests());
    }
    for (String check : System.getProperty("checks", "").split(" ", -1)) {
      entries.add(new Check(check));
    }
    Set<String> named =
        Files.readAllLines(FIXED).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .collect(toSet());
    ring = new Ring(entries, named, durations);
  }

  static void main(String[] args) throws IOException, InterruptedException {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    try {
      System.exit(new Main().run(args[0], List.of(args).subList(1, args.length)) ? 0 : 1);
    } catch (IllegalArgumentException refused) {
      System.err.println("run: " + refused.getMessage());
      System.exit(2);
    }
  }

  private boolean run(String command, List<String> words) throws IOException, InterruptedException {
    switch (command) {
      case "choose" -> chosen(words).forEach(Main::describe);
      case "test" -> {
        return test(chosen(words));
      }
      case "note" -> {
        durations.note(new Check(words.getFirst()), Integer.parseInt(words.getLast()), true);
        durations.write(SECONDS, ring.all());
      }
      case "next" -> moveOn(words);
      case "list" -> list();
      default -> throw new IllegalArgumentException("found the command '" + command + "'");
    }
    return true;
  }

  private List<Entry> chosen(List<String> words) {
    return words.stream().flatMap(word -> chosen(word).stream()).distinct().toList();
  }

  private List<Entry> chosen(String word) {
    return switch (word) {
      case "fixed" -> ring.fixed();
      case "slice" -> ring.slice(turn);
      case "ring" -> ring.takingTurns();
      default -> named(word);
    };
  }

  private List<Entry> named(String name) {
    List<Entry> found =
        ring.all().stream().filter(entry -> ("." + entry.name()).endsWith("." + name)).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "found '%s': expected fixed, slice, ring, or a name that '.ci/run list' shows"
              .formatted(name));
    }
    return found;
  }

  private static void describe(Entry entry) {
    Set<String> tags = entry instanceof TestClass test ? test.tags() : Set.of();
    System.out.println(entry.name() + " " + String.join(" ", new TreeSet<>(tags)));
  }

  private boolean test(List<Entry> entries) throws IOException, InterruptedException {
    List<String> options =
        System.getProperties().stringPropertyNames().stream()
            .filter(name -> name.startsWith("ec2cluster."))
            .map(name -> "-D" + name + "=" + System.getProperty(name))
            .toList();
    List<TestClass> classes =
        entries.stream().filter(TestClass.class::isInstance).map(TestClass.class::cast).toList();
    List<Result> results = new Lanes(durations, options, System.out).run(classes);
    // All cases of a class take much longer than the sample that a turn runs.
    if (!Boolean.getBoolean("ec2cluster.test.exhaustive")) {
      durations.write(SECONDS, ring.all());
    }
    System.out.printf(
        "Tests run: %d, Failures: %d, Skipped: %d%n",
        sum(results, result -> result.passed() + result.failed() + result.skipped()),
        sum(results, Result::failed),
        sum(results, Result::skipped));
    List<Result> failed = results.stream().filter(result -> !result.isSuccess()).toList();
    failed.forEach(result -> System.out.println("FAILED: " + result.name()));
    return failed.isEmpty();
  }

  private static long sum(List<Result> results, ToLongFunction<Result> count) {
    return results.stream().mapToLong(count).sum();
  }

  private void moveOn(List<String> changedFiles) throws IOException {
    Set<String> changed =
        ring.all().stream()
            .map(Entry::name)
            .filter(name -> {
              String source = (TestClass.PACKAGE + name).replace('.', '/') + ".java";
              return changedFiles.stream().anyMatch(file -> file.endsWith(source));
            })
            .collect(toSet());
    Turn next = ring.after(turn, changed);
    next.write(TURN, Instant.now());
    print("the slice, in lap " + next.lap(), ring.slice(next));
  }

  private void list() {
    print("the fixed part", ring.fixed());
    List<Turn> lap = ring.lap(turn.lap());
    for (int index = 0; index < lap.size(); index++) {
      print("slice " + (index + 1), ring.slice(lap.get(index)));
    }
    System.out.printf(
        "A lap has %d slices. %d of %d entries have never passed, so their time is a guess.%n",
        lap.size(),
        ring.all().stream().filter(entry -> !durations.isMeasured(entry)).count(),
        ring.all().size());
  }

  private void print(String title, List<Entry> entries) {
    System.out.printf("%s: %d min%n", title, Math.ceilDiv(ring.load(entries), 60 * Lanes.COUNT));
    for (Entry entry : entries) {
      System.out.printf(
          "  %5d s%s %s%n",
          durations.of(entry), durations.isMeasured(entry) ? " " : "?", entry.name());
    }
  }
}
