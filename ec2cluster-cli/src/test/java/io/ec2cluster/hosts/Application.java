package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * An application that writes numbered rows with its own user, and the judge of what it was told.
 */
final class Application implements AutoCloseable {
  static final String PASSWORD_FILE = "/root/app.password";

  /** On a host that has this file, the clients of Redis use TLS. */
  static final String AUTHORITY = "/root/authority.pem";

  /** How long after it wakes a machine may accept writes, as the README says. */
  private static final Duration WATCHDOG = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final Host home;
  private final String password;
  private final String name;
  private final Duration pause;
  private final Queue<Row> rows = new ConcurrentLinkedQueue<>();
  private final Map<String, String> failures = new ConcurrentHashMap<>();
  private final AtomicInteger failuresByName = new AtomicInteger();
  private final List<Host> writers = new ArrayList<>();
  private Predicate<Row> beforeWatchdog = row -> false;

  /**
   * A write that was acknowledged. The times are those of {@link System#nanoTime}, which all hosts
   * share.
   *
   * @param target the name or address that it was sent to
   * @param server the address that took it
   * @param history the server's timeline or replication id
   */
  record Row(
      String target, String server, String history, long number, long sent, long acknowledgedAt) {
    private static Row of(String line) {
      List<String> words = Splitter.on(' ').splitToList(line);
      return new Row(
          words.get(0),
          words.get(1),
          words.get(2),
          Long.parseLong(words.get(3)),
          Long.parseLong(words.get(4)),
          Long.parseLong(words.get(5)));
    }
  }

  /** Starts it on a host. It writes by name, and also tries each node's address. */
  Application(Cluster cluster, Host home, String password) {
    this(cluster, home, password, cluster.primaryName(), Duration.ofMillis(100));
    List<String> targets = new ArrayList<>(List.of(name));
    cluster.nodes().forEach(node -> targets.add(node.address()));
    write(home, targets);
  }

  private Application(Cluster cluster, Host home, String password, String name, Duration pause) {
    this.cluster = cluster;
    this.home = home;
    this.password = password;
    this.name = name;
    this.pause = pause;
    home.writeSecret(PASSWORD_FILE, password);
    if (name.equals(cluster.primaryName())) {
      cluster.vpc().awaitName(name);
    }
    Await.until(() -> request(name, cluster.engine().preparation));
  }

  /** Starts one that writes only to a proxy on its own host, and often enough to time a break. */
  static Application behindProxy(Cluster cluster, Host home, String password) {
    Application application =
        new Application(cluster, home, password, "127.0.0.1", Duration.ofMillis(20));
    application.write(home, List.of(application.name));
    return application;
  }

  /** The same without a proxy: it keeps a session on each node, and tries them all. */
  static Application direct(Cluster cluster, Host home, String password, Host primary) {
    Application application =
        new Application(cluster, home, password, primary.address(), Duration.ofMillis(20));
    application.write(home, cluster.nodes().stream().map(Host::address).toList());
    return application;
  }

  /** Also writes on a node itself, as a client on its side of a cut does, until it reboots. */
  void writeBeside(Host node) {
    node.writeSecret(PASSWORD_FILE, password);
    write(node, List.of(node.address()));
  }

  /** The same, unless it writes there already. */
  void keepWritingBeside(Host node) {
    if (!node.attempt("test -e /run/application.pid").succeeded()) {
      writeBeside(node);
    }
  }

  private void write(Host host, List<String> targets) {
    writers.add(host);
    host.write("/root/application.py", Shell.resource("application.py"));
    Process process =
        host.start(
            "echo $$ >>/run/application.pid; exec python3 /root/application.py %s app %s %d %d %s"
                .formatted(
                    cluster.engine().id,
                    PASSWORD_FILE,
                    writers.size() * 1_000_000_000L,
                    pause.toMillis(),
                    String.join(" ", targets)));
    new Thread(() -> process.inputReader(UTF_8).lines().forEach(this::note)).start();
  }

  private void note(String line) {
    if (line.matches("\\S+ \\S+ \\S+ \\d+ \\d+ \\d+")) {
      rows.add(Row.of(line));
    } else {
      failures.put(line.replaceFirst("^# (\\S+) .*", "$1"), line);
      if (line.startsWith("# " + name + " ")) {
        failuresByName.incrementAndGet();
      }
    }
  }

  Host home() {
    return home;
  }

  /** Sends one request from its host, and returns the answer. */
  String request(String server, String request) {
    return home.run(cluster.engine().request(PASSWORD_FILE, server, request));
  }

  /** How often a write or a login by name has failed so far. */
  int failuresByName() {
    return failuresByName.get();
  }

  /** The writes that were acknowledged so far. */
  List<Row> rows() {
    return List.copyOf(rows);
  }

  /** Waits until a write by name, begun from now on, is acknowledged by this node. */
  void awaitWriteTo(Host node) {
    long now = System.nanoTime();
    Await.until(() ->
        assertThat(
                rows.stream()
                    .filter(row -> row.target().equals(cluster.primaryName()))
                    .anyMatch(row -> row.sent() > now && row.server().equals(node.address())))
            .as("a write by name to %s; the last failures: %s", node, failures.values())
            .isTrue());
  }

  /** Waits for a write that is begun from now on, and returns the longest break since a moment. */
  Duration longestBreakSince(long moment) {
    long now = System.nanoTime();
    Await.until(
        () -> assertThat(Iterables.getLast(rows).sent()).as("%s", failures).isGreaterThan(now));
    List<Row> all = rows();
    return Duration.ofNanos(
        IntStream.range(1, all.size())
            .filter(number -> all.get(number).acknowledgedAt() > moment)
            .mapToLong(
                number -> all.get(number).acknowledgedAt() - all.get(number - 1).acknowledgedAt())
            .max()
            .orElseThrow());
  }

  /** Those of these writes that a node lacks. */
  List<Row> missingOn(Host node, List<Row> written) {
    Set<String> there = request(node.address(), cluster.engine().reading).lines().collect(toSet());
    return written.stream().filter(row -> !there.contains(Long.toString(row.number()))).toList();
  }

  /**
   * Notes that a frozen machine has woken up between two moments. Its server and its watchdog run
   * again at the same instant, so a client on it can still write (docs/reference/guarantees.md).
   */
  void wokeUp(Host node, long earliest, long latest) {
    beforeWatchdog =
        beforeWatchdog.or(row ->
            row.server().equals(node.address())
                && row.acknowledgedAt() > earliest
                && row.acknowledgedAt() - latest < WATCHDOG.toNanos());
  }

  /** Fails if a server acknowledged a write that was sent after its successor's first one. */
  void assertNeverTwoWriters() {
    Collection<List<Row>> terms =
        rows.stream()
            .filter(beforeWatchdog.negate())
            .collect(groupingBy(row -> row.server() + " " + row.history()))
            .values();
    for (List<Row> one : terms) {
      for (List<Row> other : terms) {
        if (!one.get(0).server().equals(other.get(0).server()) && !after(other, one).isEmpty()) {
          assertThat(after(one, other))
              .as("acknowledged beside %s", other.get(0).server())
              .isEmpty();
        }
      }
    }
  }

  private static List<Row> after(List<Row> term, List<Row> other) {
    long first = other.stream().mapToLong(Row::acknowledgedAt).min().orElseThrow();
    return term.stream().filter(row -> row.sent() > first).toList();
  }

  @Override
  public void close() {
    for (Host host : writers) {
      var _ = host.attempt("kill $(cat /run/application.pid) || true; : >/run/application.pid");
    }
  }
}
