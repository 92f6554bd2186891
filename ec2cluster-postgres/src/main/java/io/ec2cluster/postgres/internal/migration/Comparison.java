package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.config.DataSize;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the tables of one database while writes go on. Large tables are divided and small ones
 * bundled, so that the jobs have equal shares and the sessions do not grow with the tables.
 */
final class Comparison {
  private static final int BATCHES = 16;
  private static final long FEWEST_PAGES = 1024;
  private static final long MOST_PAGES = 32768;
  private static final long PAGE_BYTES = 8192;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Sides sides;
  private final Migration.Copy copy;
  private final Optional<ComparisonRecord> record;
  private final int jobs;
  private final Supplier<TimeLimit> lag;

  /** Creates it. Without a record, everything is compared and only differences are kept. */
  private Comparison(
      Sides sides,
      Migration.Copy copy,
      Optional<ComparisonRecord> record,
      int jobs,
      Supplier<TimeLimit> lag) {
    this.sides = sides;
    this.copy = copy;
    this.record = record;
    this.jobs = jobs;
    this.lag = lag;
  }

  /**
   * Compares what is not known to be equal in each database, and records the tables that differ.
   *
   * @param lag bounds each wait for the follower
   */
  static Problems ofAll(Sides sides, int jobs, Supplier<TimeLimit> lag, StepContext step)
      throws InterruptedException {
    Problems problems = new Problems();
    for (Migration.Copy copy : sides.migration().copies()) {
      List<String> tables =
          new Comparison(
                  sides, copy, ComparisonRecord.find(sides.follower(), copy.database()), jobs, lag)
              .differingTables(step);
      sides.record(sides.migration().withDifference(copy, tables));
      if (!tables.isEmpty()) {
        problems.add(
            SwitchObstacles.differs(copy, Problems.listed(tables)),
            new SwitchObstacles(sides).remedy());
      }
    }
    return problems;
  }

  private List<String> differingTables(StepContext step) throws InterruptedException {
    catchUp(step);
    List<HashedTable> tables = HashedTable.all(sides.writer(), copy.database());
    long pages =
        Math.max(
            FEWEST_PAGES,
            Math.min(MOST_PAGES, tables.stream().mapToLong(HashedTable::pages).sum() / BATCHES));
    Map<HashedTable, List<KeyRange>> begun = resume(tables);
    try (TableReader writer = TableReader.open(sides.writer(), copy.database());
        TableReader follower = TableReader.open(sides.follower(), copy.database())) {
      List<KeyRange> ranges =
          new ArrayList<>(
              planned(
                  KeyRange.divide(
                      tables.stream().filter(table -> !begun.containsKey(table)).toList(),
                      pages,
                      writer)));
      begun.values().forEach(ranges::addAll);
      if (!begun.isEmpty()) {
        step.note(
            Problems.in(copy.database())
                + (ranges.isEmpty()
                    ? "the last comparison still holds"
                    : "the last comparison holds for all but " + size(KeyRange.pagesOf(ranges))));
      }
      List<KeyRange> differing = new Pass(writer, follower, ranges, pages, step).run();
      List<KeyRange> unsure =
          differing.stream()
              .filter(KeyRange::dependsOnCollation)
              .map(range -> KeyRange.whole(range.table()))
              .distinct()
              .toList();
      differing.removeIf(KeyRange::dependsOnCollation);
      differing.addAll(new Pass(writer, follower, planned(unsure), pages, step).run());
      return differing.stream().map(range -> range.table().name()).distinct().sorted().toList();
    }
  }

  private Map<HashedTable, List<KeyRange>> resume(List<HashedTable> tables)
      throws InterruptedException {
    if (record.isEmpty()) {
      return Map.of();
    }
    record.get().watch();
    record.get().forgetWritten();
    return record.get().remaining(tables);
  }

  private List<KeyRange> planned(List<KeyRange> ranges) throws InterruptedException {
    if (record.isPresent()) {
      record.get().plan(ranges);
    }
    return ranges;
  }

  /** The jobs take turns, because there is only one marker. */
  private synchronized void catchUp(StepContext step) throws InterruptedException {
    sides.publication(sides.writer(), copy).awaitArrival(sides.follower(), lag.get(), step);
  }

  private static String size(long pages) {
    return new DataSize(pages * PAGE_BYTES).rounded();
  }

  /** The work of the jobs on some ranges. */
  private final class Pass {
    private final TableReader writer;
    private final TableReader follower;
    private final StepContext step;
    private final Queue<List<KeyRange>> batches = new ConcurrentLinkedQueue<>();
    private final long total;
    private final AtomicLong done = new AtomicLong();

    Pass(
        TableReader writer,
        TableReader follower,
        List<KeyRange> ranges,
        long pages,
        StepContext step) {
      this.writer = writer;
      this.follower = follower;
      this.step = step;
      this.total = KeyRange.pagesOf(ranges);
      List<KeyRange> batch = new ArrayList<>();
      long filled = 0;
      for (KeyRange range : ranges) {
        if (batches.isEmpty() || filled + range.pages() > pages) {
          batch = new ArrayList<>();
          batches.add(batch);
          filled = 0;
        }
        batch.add(range);
        filled += range.pages();
      }
    }

    /** Returns the ranges that differ. The first failure ends all jobs. */
    List<KeyRange> run() throws InterruptedException {
      ExecutorService threads = Executors.newCachedThreadPool();
      try {
        CompletionService<List<KeyRange>> results = new ExecutorCompletionService<>(threads);
        int started =
            Stream.generate(() -> results.submit(() -> work(threads)))
                .limit(Math.min(jobs, batches.size()))
                .toList()
                .size();
        List<KeyRange> differing = new ArrayList<>();
        for (int job = 0; job < started; job++) {
          differing.addAll(DaemonThreads.resultOf(results.take()));
        }
        return differing;
      } finally {
        threads.shutdownNow();
        threads.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
    }

    private List<KeyRange> work(ExecutorService threads) throws InterruptedException {
      List<KeyRange> differing = new ArrayList<>();
      try (TableReader ownWriter = writer.another();
          TableReader ownFollower = follower.another()) {
        Checksums checksums =
            new Checksums(ownWriter, ownFollower, Comparison.this::catchUp, threads);
        for (List<KeyRange> batch = batches.poll(); batch != null; batch = batches.poll()) {
          differing.addAll(checksums.differing(batch, step));
          if (record.isPresent()) {
            record
                .get()
                .markEqual(batch.stream().filter(range -> !differing.contains(range)).toList());
          }
          step.progress(
              "%s: %s of %s are compared"
                  .formatted(
                      copy.database(), size(done.addAndGet(KeyRange.pagesOf(batch))), size(total)));
        }
      }
      return differing;
    }
  }
}
