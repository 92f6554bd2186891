package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the extensions that a replica's databases have, and whose files its machine lacks. One that
 * the primary lacks too does not count, because the cluster already does without it.
 */
public final class MissingExtensions {
  /**
   * An extension needs its control file, and the libraries of its functions. The server looks for a
   * library as the documentation of "Dynamic Loading" says; from version 18 on it also searches the
   * path for a name that begins with $libdir.
   */
  private static final String QUESTION =
      """
      SELECT extname FROM pg_extension AS e
      WHERE extname NOT IN (SELECT name FROM pg_available_extensions()) OR EXISTS (
        SELECT FROM (
          SELECT DISTINCT probin FROM pg_depend JOIN pg_proc AS p ON objid = p.oid
          WHERE classid = 'pg_proc'::regclass AND refclassid = 'pg_extension'::regclass
            AND refobjid = e.oid AND deptype = 'e'
            AND prolang = (SELECT oid FROM pg_language WHERE lanname = 'c')) AS needed
        WHERE NOT EXISTS (
          SELECT FROM (
            SELECT probin UNION ALL
            SELECT folder || '/' || replace(probin, '$libdir/', '')
            FROM unnest(string_to_array(current_setting('dynamic_library_path'), ':')) AS folder
          ) AS places (place), unnest(ARRAY['', '.so', '.dylib']) AS suffix, pg_config
          WHERE name = 'PKGLIBDIR'
            AND NOT (pg_stat_file(replace(place, '$libdir', setting) || suffix, true)).isdir));
      """;

  private static final String OF_PRIMARY =
      "SELECT string_agg(name, '/') FROM pg_available_extensions()";

  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /**
   * A package may be installed at any moment, and the node is out of service until that is seen.
   */
  private static final Duration WHILE_MISSING = Duration.ofSeconds(5);

  /** With many databases, the pause is so many times as long as the search. */
  private static final int PAUSE_FACTOR = 20;

  /** By data directory. For the whole process, because an agent makes its nodes anew. */
  private static final Map<Path, Search> LAST = new ConcurrentHashMap<>();

  /**
   * The result of a search.
   *
   * @param pid the postmaster that was asked
   * @param excused those of the missing extensions that the primary lacked when it last answered
   * @param next when the search is to be repeated
   */
  private record Search(long pid, Set<String> missing, Set<String> excused, long next) {
    Search dueAt(long later) {
      return new Search(pid, missing, excused, later);
    }
  }

  private final Server server;

  public MissingExtensions(Server server) {
    this.server = server;
  }

  /**
   * What a running replica lacks, and what to do.
   *
   * @param fresh whether to search now. Otherwise only the first call waits for a search
   */
  public Optional<String> find(boolean fresh) throws InterruptedException {
    Optional<PostmasterPidFile> up =
        server.processes().postmaster().filter(PostmasterPidFile::isUp);
    if (up.isEmpty() || server.data().preparedRole() != Role.REPLICA) {
      return Optional.empty();
    }
    long pid = up.get().pid();
    Search known = LAST.get(server.data().path());
    if (fresh || known == null || known.pid() != pid) {
      return describe(search(pid));
    }
    long now = server.context().time().nanos();
    if (now - known.next() >= 0
        && LAST.replace(
            server.data().path(), known, known.dueAt(now + EveryDatabase.TIMEOUT.toNanos()))) {
      DaemonThreads.start("extensions", () -> search(pid));
    }
    return describe(known);
  }

  private static Optional<String> describe(Search search) {
    Set<String> lacked = Sets.difference(search.missing(), search.excused());
    return lacked.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it lacks the files of extensions that the databases have (%s): install their packages on that node"
                .formatted(String.join(", ", lacked)));
  }

  private Search search(long pid) throws InterruptedException {
    long begun = server.context().time().nanos();
    Search before =
        LAST.getOrDefault(server.data().path(), new Search(pid, Set.of(), Set.of(), begun));
    Set<String> missing = inAllDatabases(before.missing());
    Set<String> excused =
        missing.isEmpty()
            ? Set.of()
            : availableOnPrimary()
                .<Set<String>>map(available -> Sets.difference(missing, available).immutableCopy())
                .orElse(before.excused());
    long end = server.context().time().nanos();
    Duration pause =
        Comparators.max(
            excused.containsAll(missing) ? INTERVAL : WHILE_MISSING,
            Duration.ofNanos(end - begun).multipliedBy(PAUSE_FACTOR));
    Search found = new Search(pid, missing, excused, end + pause.toNanos());
    LAST.put(server.data().path(), found);
    return found;
  }

  /** What was missing before stays so while a database cannot be asked. */
  private Set<String> inAllDatabases(Set<String> before) throws InterruptedException {
    List<String> scripts;
    try {
      scripts = EveryDatabase.scripts(server.sql(), QUESTION);
    } catch (EnvironmentException unasked) {
      return before;
    }
    Optional<Set<String>> all = ask(String.join("", scripts));
    if (all.isPresent()) {
      return all.get();
    }
    Set<String> missing = new TreeSet<>();
    for (String script : scripts) {
      missing.addAll(ask(script).orElse(before));
    }
    return ImmutableSortedSet.copyOf(missing);
  }

  private Optional<Set<String>> ask(String script) throws InterruptedException {
    return server
        .sql()
        .ask(script)
        .answer()
        .map(rows -> ImmutableSortedSet.copyOf(rows.stream().map(List::getFirst).toList()));
  }

  /** No extension has a slash in its name (source, {@code check_valid_extension_name}). */
  private Optional<Set<String>> availableOnPrimary() throws InterruptedException {
    Optional<ServerState.Sender> primary =
        ServerState.reply(server).answer().flatMap(ServerState::sender);
    if (primary.isEmpty()) {
      return Optional.empty();
    }
    try (ServerConnection connection =
        ServerConnection.tryOpen(
            server.address(primary.get().host(), primary.get().port()),
            ServerProbe.PROBE_TIMEOUT)) {
      return Optional.of(
          Set.copyOf(Splitter.on('/').splitToList(connection.tryRow(OF_PRIMARY).getFirst())));
    } catch (SQLException | EnvironmentException unasked) {
      return Optional.empty();
    }
  }
}
