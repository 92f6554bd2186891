package io.ec2cluster.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.groupingBy;

import io.ec2cluster.ring.Entry.TestClass;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs test classes of all modules side by side, the longest first. */
final class Lanes {
  /** Two cores bear three clusters, because a cluster waits about half of the time. */
  static final int COUNT = 3;

  /** Classes that take fewer seconds share a process, and with it the stand-ins of AWS. */
  private static final int SHARING = 20;

  private static final int SHOWN_LINES = 150;

  private final Durations durations;
  private final List<String> options;
  private final PrintStream out;

  /** The processes of the tests get {@code options} for Java. */
  Lanes(Durations durations, List<String> options, PrintStream out) {
    this.durations = durations;
    this.options = List.copyOf(options);
    this.out = out;
  }

  /** Returns a result for each class, and notes the seconds of those that pass. */
  List<Result> run(List<TestClass> classes) throws InterruptedException {
    List<Callable<List<Result>>> jobs = new ArrayList<>();
    batches(classes).forEach(batch -> jobs.add(() -> runInOneProcess(batch)));
    List<Result> results = new ArrayList<>();
    try (ExecutorService lanes = Executors.newFixedThreadPool(COUNT)) {
      for (Future<List<Result>> job : lanes.invokeAll(jobs)) {
        if (job.state() != Future.State.SUCCESS) {
          throw new IllegalStateException("tests could not be run", job.exceptionNow());
        }
        results.addAll(job.resultNow());
      }
    }
    return results;
  }

  private List<List<TestClass>> batches(List<TestClass> classes) {
    return classes.stream()
        .collect(
            groupingBy(
                test -> durations.of(test) < SHARING ? test.module() + test.kind() : test.name()))
        .values()
        .stream()
        .sorted(comparingInt(batch -> -batch.stream().mapToInt(durations::of).sum()))
        .toList();
  }

  private List<Result> runInOneProcess(List<TestClass> batch)
      throws IOException, InterruptedException {
    TestClass first = batch.getFirst();
    Path reports = Files.createDirectories(first.module().resolve("target/ring-reports"));
    Path log = reports.resolve(first.name() + ".txt");
    Path file = Files.writeString(reports.resolve(first.name() + ".results"), "");
    List<String> arguments = new ArrayList<>(List.of(file.toString()));
    batch.forEach(test -> arguments.add(test.name()));
    Process worker =
        new MavenModule(first.module())
            .java(first.kind(), options, Worker.class, arguments)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    worker.getOutputStream().close();
    worker.waitFor();

    List<Result> results = new ArrayList<>();
    Files.readAllLines(file).forEach(line -> results.add(Result.parse(line)));
    batch.stream().skip(results.size()).forEach(test -> results.add(Result.missing(test.name())));
    report(batch, results, log);
    return results;
  }

  private synchronized void report(List<TestClass> batch, List<Result> results, Path log)
      throws IOException {
    for (int index = 0; index < batch.size(); index++) {
      Result result = results.get(index);
      out.printf(
          "%-6s %4d s  %s: Tests run: %d, Failures: %d, Skipped: %d%n",
          result.isSuccess() ? "ok" : "FAILED",
          result.seconds(),
          result.name(),
          result.passed() + result.failed() + result.skipped(),
          result.failed(),
          result.skipped());
      if (result.isSuccess()) {
        durations.note(batch.get(index), result.seconds(), result.skipped() == 0);
      }
    }
    if (!results.stream().allMatch(Result::isSuccess)) {
      // A server's output need not be text.
      List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
      int first = lines.stream().takeWhile(line -> !line.startsWith("Failures (")).toList().size();
      out.println("From " + log + ":");
      lines.stream()
          .skip(first < lines.size() ? first : Math.max(0, first - SHOWN_LINES))
          .limit(SHOWN_LINES)
          .forEach(line -> out.printf("  %.400s%n", line));
    }
  }
}
