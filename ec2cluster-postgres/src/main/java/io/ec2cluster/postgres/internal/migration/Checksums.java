package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.Sets;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.StepContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Compares ranges on both servers while they are being written.
 *
 * <p>First the servers sum up the rows' hashes in groups, which the key determines. Their snapshots
 * are moments apart, so a group also differs if one of its rows has just changed.
 *
 * <p>The rows of those groups are then summed up in 65,536 buckets, once by the hash of their
 * values and once by that of their key. A change hits other buckets in each round, while a row that
 * is wrong, missing or left over spoils the same bucket every time. The key's hash does so even if
 * a missing row keeps changing. So a range is equal once every bucket has been equal in some round.
 */
final class Checksums {
  /** The rounds without a newly cleared bucket after which the rest counts as different. */
  private static final int PATIENCE = 5;

  private static final int PAGES_PER_GROUP = 4;
  private static final int MOST_GROUPS = 65536;

  private static final String GROUPS =
      "SELECT %d, %s, count(*) || ' ' || sum(%s) FROM ONLY %s t WHERE %s GROUP BY 2";

  private static final String BUCKETS =
      """
      SELECT %d, hash & 65535, count(*) || ' ' || sum(hash) FROM (
        SELECT unnest(ARRAY[%s, %s]) AS hash FROM ONLY %s t WHERE %s AND get_bit(B'%s', (%s)::int) = 1
      ) hashes GROUP BY 2
      """;

  private final TableReader writer;
  private final TableReader follower;
  private final Action catchUp;
  private final ExecutorService threads;

  /**
   * Creates it for one thread.
   *
   * @param catchUp returns when the follower has all that was committed before
   */
  Checksums(TableReader writer, TableReader follower, Action catchUp, ExecutorService threads) {
    this.writer = writer;
    this.follower = follower;
    this.catchUp = catchUp;
    this.threads = threads;
  }

  List<KeyRange> differing(List<KeyRange> ranges, StepContext step) throws InterruptedException {
    Map<Integer, String> queries = new TreeMap<>();
    for (int index = 0; index < ranges.size(); index++) {
      queries.put(index, byGroup(index, ranges.get(index)));
    }
    Map<Integer, Set<Integer>> groups = differences(ranges, queries);
    if (groups.isEmpty()) {
      return List.of();
    }
    queries.clear();
    groups.forEach((index, some) -> queries.put(index, byBucket(index, ranges.get(index), some)));
    catchUp.run(step);
    Map<Integer, Set<Integer>> suspects = differences(ranges, queries);
    int fruitless = 0;
    while (!suspects.isEmpty() && fruitless < PATIENCE) {
      queries.keySet().retainAll(suspects.keySet());
      catchUp.run(step);
      fruitless = narrow(suspects, differences(ranges, queries)) ? 0 : fruitless + 1;
    }
    return suspects.keySet().stream().map(ranges::get).toList();
  }

  /** Returns whether a bucket was cleared. */
  private static boolean narrow(
      Map<Integer, Set<Integer>> suspects, Map<Integer, Set<Integer>> again) {
    boolean cleared = false;
    for (Map.Entry<Integer, Set<Integer>> entry : suspects.entrySet()) {
      cleared |= entry.getValue().retainAll(again.getOrDefault(entry.getKey(), Set.of()));
    }
    suspects.values().removeIf(Set::isEmpty);
    return cleared;
  }

  private static String byGroup(int index, KeyRange range) {
    return GROUPS.formatted(
        index, group(range), range.table().rowHash(), range.table().name(), range.condition());
  }

  private static String byBucket(int index, KeyRange range, Set<Integer> groups) {
    StringBuilder bits = new StringBuilder("0".repeat(groupCount(range)));
    groups.forEach(group -> bits.setCharAt(group, '1'));
    HashedTable table = range.table();
    return BUCKETS.formatted(
        index,
        table.rowHash(),
        table.keyHash(),
        table.name(),
        range.condition(),
        bits,
        group(range));
  }

  /** Uses other bits than the buckets do. */
  private static String group(KeyRange range) {
    return "(%s >> 32) & %d".formatted(range.table().keyHash(), groupCount(range) - 1);
  }

  private static int groupCount(KeyRange range) {
    return Integer.highestOneBit((int) Math.min(MOST_GROUPS, range.pages() / PAGES_PER_GROUP + 1));
  }

  /** The groups or buckets that differ, by the index of their range. */
  private Map<Integer, Set<Integer>> differences(
      List<KeyRange> ranges, Map<Integer, String> queries) throws InterruptedException {
    Future<Set<TableReader.Row>> ofWriter = threads.submit(() -> sums(writer, ranges, queries));
    try {
      return Sets.symmetricDifference(
              sums(follower, ranges, queries), DaemonThreads.resultOf(ofWriter))
          .stream()
          .collect(
              Collectors.groupingBy(
                  TableReader.Row::query,
                  TreeMap::new,
                  Collectors.mapping(
                      TableReader.Row::place, Collectors.toCollection(HashSet::new))));
    } finally {
      ofWriter.cancel(true);
    }
  }

  private static Set<TableReader.Row> sums(
      TableReader reader, List<KeyRange> ranges, Map<Integer, String> queries)
      throws InterruptedException {
    return new HashSet<>(
        reader.read(
            queries.entrySet().stream()
                .map(query -> reader.asOwner(ranges.get(query.getKey()).table(), query.getValue()))
                .toList()));
  }
}
