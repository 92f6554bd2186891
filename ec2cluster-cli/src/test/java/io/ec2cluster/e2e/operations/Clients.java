package io.ec2cluster.e2e.operations;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The judge: at each machine, whatever the names say, one client writes numbered rows and another
 * tries the logins that were taken away.
 */
final class Clients implements AutoCloseable {
  /** See {@link Writer#history}. */
  static final String HISTORY =
      """
      'version ' || current_setting('server_version_num')
        || ', timeline ' || left(pg_walfile_name(pg_current_wal_lsn()), 8)
      """;

  private static final String INSERT = "INSERT INTO written VALUES (?) RETURNING " + HISTORY;
  private static final String READ_ONLY_SQL_TRANSACTION = "25006";
  private static final Duration BETWEEN_COMMITS = Duration.ofMillis(50);
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);
  private static final Duration BETWEEN_LOGINS = Duration.ofSeconds(2);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong ids = new AtomicLong();
  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final Set<String> lockedOut = ConcurrentHashMap.newKeySet();
  private final Queue<String> admitted = new ConcurrentLinkedQueue<>();
  private final List<Predicate<Commit>> mayBeLost = new ArrayList<>();
  private final List<Predicate<Commit>> ignored = new ArrayList<>();
  private volatile boolean closed;

  /** A row that a server has confirmed. */
  record Commit(long id, Writer writer, Instant sent, Instant confirmed) {}

  /** A server from its promotion on. If it is promoted again, it has another history. */
  record Writer(Machine machine, String history) {}

  /** Sends the two clients to a machine. */
  void watch(Machine machine) {
    threads.execute(() -> {
      while (pause(BETWEEN_ATTEMPTS)) {
        write(machine);
      }
    });
    threads.execute(() -> {
      while (pause(BETWEEN_LOGINS)) {
        tryLockedOutUsers(machine);
      }
    });
  }

  private void write(Machine machine) {
    try (Connection connection = Application.connect(machine, Application.USER, 3);
        PreparedStatement insert = connection.prepareStatement(INSERT)) {
      boolean writable;
      do {
        writable = commit(machine, insert);
      } while (pause(writable ? BETWEEN_COMMITS : BETWEEN_ATTEMPTS));
    } catch (SQLException down) {
      // Only what is confirmed counts.
    }
  }

  private boolean commit(Machine machine, PreparedStatement insert) throws SQLException {
    long id = ids.incrementAndGet();
    insert.setLong(1, id);
    Instant sent = Instant.now();
    try (ResultSet row = insert.executeQuery()) {
      row.next();
      commits.add(new Commit(id, new Writer(machine, row.getString(1)), sent, Instant.now()));
      return true;
    } catch (SQLException failure) {
      if (READ_ONLY_SQL_TRANSACTION.equals(failure.getSQLState())) {
        return false;
      }
      throw failure;
    }
  }

  private void tryLockedOutUsers(Machine machine) {
    for (String user : lockedOut) {
      if (!machine.site.isStandby && logsIn(machine, user)) {
        admitted.add("%s on %s at %s".formatted(user, machine, Instant.now()));
      }
    }
  }

  static boolean logsIn(Machine machine, String user) {
    try {
      Application.connect(machine, user, 3).close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }

  private boolean pause(Duration pause) {
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    return !closed;
  }

  /** From now on no server may admit this user. */
  void lockOut(String user) {
    lockedOut.add(user);
  }

  /** The operator has accepted the loss of these commits. */
  void acceptLoss(Predicate<Commit> which) {
    mayBeLost.add(which);
  }

  /**
   * These commits lie within a stated limit: they may be lost, and confirmed by a second writer.
   */
  void ignore(Predicate<Commit> which) {
    ignored.add(which);
  }

  /** The servers that have confirmed a commit up to now. */
  Set<Writer> writers() {
    return commits.stream().map(Commit::writer).collect(toSet());
  }

  boolean hasConfirmedSince(Site site, Instant time) {
    return commits.stream()
        .anyMatch(
            commit -> commit.writer().machine().site.equals(site) && commit.sent().isAfter(time));
  }

  private List<Commit> judged() {
    return commits.stream()
        .filter(commit -> ignored.stream().noneMatch(limit -> limit.test(commit)))
        .toList();
  }

  /** No server has confirmed a commit that was sent after its successor had confirmed one. */
  void assertOneWriter() {
    Map<Writer, List<Commit>> byWriter =
        judged().stream().collect(groupingBy(Commit::writer, LinkedHashMap::new, toList()));
    List<List<Commit>> inTurn = List.copyOf(byWriter.values());
    for (int turn = 1; turn < inTurn.size(); turn++) {
      Commit first = inTurn.get(turn).getFirst();
      assertThat(inTurn.get(turn - 1).getLast())
          .matches(last -> !last.sent().isAfter(first.confirmed()), "sent before " + first);
    }
  }

  void assertNobodyCameBack(List<Machine> machines) {
    machines.forEach(this::tryLockedOutUsers);
    assertThat(admitted).as("logins of users who are locked out").isEmpty();
  }

  /** Asserts that a server has each commit that was confirmed before this time. */
  void assertHasAll(Machine machine, Instant time) {
    Set<Long> present =
        Splitter.on(',')
            .omitEmptyStrings()
            .splitToStream(
                Application.ask(
                    machine, "SELECT coalesce(string_agg(id::text, ','), '') FROM written"))
            .map(Long::valueOf)
            .collect(toSet());
    List<Commit> lost =
        judged().stream()
            .filter(commit -> commit.confirmed().isBefore(time) && !present.contains(commit.id()))
            .filter(commit -> mayBeLost.stream().noneMatch(accepted -> accepted.test(commit)))
            .toList();
    if (!lost.isEmpty()) {
      throw new AssertionError(
          "%s lacks %d confirmed commits, from %s to %s"
              .formatted(machine, lost.size(), lost.getFirst(), lost.getLast()));
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.close();
    Journal.note("%d commits were confirmed, by %s", commits.size(), writers());
  }
}
