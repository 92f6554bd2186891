package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The server settings by which a confirmed commit can be lost (documentation, "Write Ahead Log",
 * "Settings"). They are named and left alone, because each has its uses.
 */
public final class DurabilitySettings {
  private static final String COMMIT = "synchronous_commit";
  private static final List<String> CRASH_SAFETY = List.of("fsync", "full_page_writes");
  private static final List<String> ARCHIVING =
      List.of("archive_mode", "archive_command", "archive_library");

  /**
   * With these a commit waits for a replica's disk (source, {@code synchronous_commit_options}).
   */
  private static final Set<String> WAITING = Set.of("on", "true", "yes", "1", "remote_apply");

  /** What ALTER ROLE and ALTER DATABASE have set, which every user may read. One a line. */
  private static final String DEFAULTS =
      """
      SELECT string_agg(split_part(setting, '=', 2) || '=' || CASE
          WHEN setrole = 0 AND setdatabase <> 0 THEN format('DATABASE %I', datname)
          ELSE 'ROLE ' || coalesce(quote_ident(rolname), 'ALL')
            || coalesce(' IN DATABASE ' || quote_ident(datname), '') END, chr(10) ORDER BY setrole, setdatabase)
      FROM pg_catalog.pg_db_role_setting CROSS JOIN unnest(setconfig) AS setting
        LEFT JOIN pg_catalog.pg_roles ON pg_roles.oid = setrole
        LEFT JOIN pg_catalog.pg_database ON pg_database.oid = setdatabase
      WHERE lower(split_part(setting, '=', 1)) = 'synchronous_commit'
      """;

  /** Every user sees these columns. */
  private static final String REPLICAS =
      "SELECT count(*) FROM pg_catalog.pg_stat_replication WHERE pid <> pg_backend_pid() AND "
          + ConnectedReplicas.IS_REPLICA;

  private static final String KEEPS_STREAMING =
      "with Postgres %d, a frozen primary that wakes up during a takeover can confirm commits that are then lost, because its replicas reconnect to it: move to Postgres 13 or newer";

  private final Server server;
  private final ClusterSettings cluster;

  public DurabilitySettings(Server server) {
    this.server = server;
    this.cluster = server.context().settings();
  }

  /** Why a takeover can lose a commit that has waited for a replica; empty if it cannot. */
  public static Optional<String> gapOf(int version) {
    return version < StandbyConfig.RELOADS_CONNINFO
        ? Optional.of(KEEPS_STREAMING.formatted(version))
        : Optional.empty();
  }

  /** The warnings for {@code postgres.settings}. */
  public static List<String> warnings(Map<String, String> settings, ClusterSettings cluster) {
    List<String> found = new ArrayList<>(weakening(settings, cluster));
    if (cluster.synchronousReplicas() > 0 && settings.containsKey(SynchronousStandbys.SETTING)) {
      found.add(
          SynchronousStandbys.SETTING
              + " is ignored, because synchronous.replicas sets it: remove it");
    }
    if (settings.containsKey(SynchronizedStandbySlots.SETTING)) {
      found.add(
          SynchronizedStandbySlots.SETTING + " is ignored, because ec2cluster keeps it: remove it");
    }
    return found.stream().map(text -> "postgres.settings: " + text).toList();
  }

  /** What is wrong with the values that a server's files or the server itself have. */
  public static List<String> weakening(Map<String, String> values, ClusterSettings cluster) {
    return Stream.concat(commit(values, cluster).stream(), crashSafety(values).stream()).toList();
  }

  private static Optional<String> commit(Map<String, String> values, ClusterSettings cluster) {
    return Optional.ofNullable(values.get(COMMIT))
        .filter(value -> cluster.synchronousReplicas() > 0 && !waits(value))
        .map(value -> doesNotWait(value) + ": set it to on");
  }

  private static List<String> crashSafety(Map<String, String> values) {
    return CRASH_SAFETY.stream()
        .filter(name -> isOff(values.getOrDefault(name, "on")))
        .map(name ->
            name + " is off, so a power loss can destroy data and confirmed commits: set it to on")
        .toList();
  }

  private static boolean waits(String value) {
    return WAITING.contains(Ascii.toLowerCase(value));
  }

  /** Any unambiguous prefix will do (documentation, "Parameter Names and Values"). */
  static boolean isOff(String value) {
    String word = Ascii.toLowerCase(value);
    return !word.isEmpty()
        && !word.equals("o")
        && Stream.of("off", "false", "no", "0").anyMatch(whole -> whole.startsWith(word));
  }

  private static String doesNotWait(String value) {
    return "%s is %s, so commits do not wait for a replica's disk in spite of synchronous.replicas"
        .formatted(COMMIT, value);
  }

  /** Asks a member. A physical replication connection gets no role's or database's defaults. */
  public List<Maintenance.Caveat> of(Member member) {
    List<Maintenance.Caveat> found = new ArrayList<>();
    boolean primary = true;
    try {

      Map<String, String> values = new HashMap<>();
      int version;
      try (ReplicationConnection connection =
          ReplicationConnection.tryOpen(server.address(member), Server.PROBE_TIMEOUT)) {
        version = Integer.parseInt(connection.majorVersion());
        primary = !connection.inRecovery().orElse(false);
        for (String name :
            Iterables.concat(
                CRASH_SAFETY,
                primary ? ARCHIVING : List.<String>of(),
                List.of(COMMIT, SynchronousStandbys.SETTING))) {
          connection.setting(name).ifPresent(value -> values.put(name, value));
        }
      }
      boolean loses = primary;
      commit(values, cluster).ifPresent(text -> found.add(new Maintenance.Caveat(text, loses)));
      crashSafety(values).forEach(text -> found.add(new Maintenance.Caveat(text, false)));
      String standbys = values.getOrDefault(SynchronousStandbys.SETTING, "");
      if (!primary && cluster.synchronousReplicas() == 0 && !standbys.isEmpty()) {
        found.add(
            new Maintenance.Caveat(
                "%s is '%s', so after a takeover commits would hang until those replicas connect: remove it, and use the setting 'synchronous'"
                    .formatted(SynchronousStandbys.SETTING, standbys),
                false));
      }
      if (primary && keepsAllWal(values)) {
        found.add(
            new Maintenance.Caveat(
                "archive_mode is on without an archive_command, so WAL piles up until the disk is full: set backup.to, or turn archive_mode off and restart",
                false));
      }
      if (primary && cluster.synchronousReplicas() > 0) {
        found.addAll(ofPrimary(member, standbys, version));
      }
    } catch (SQLException | EnvironmentException | UsageException unasked) {
      // A standby cluster makes no commits, and has its source's passwords.
      if (cluster.synchronousReplicas() > 0 && StandbySignal.find(server).isEmpty()) {
        found.add(
            new Maintenance.Caveat(
                "whether its settings let commits wait is not known: " + unasked.getMessage(),
                primary));
      }
    }
    return found;
  }

  /** So it is after {@code backup.to} was removed, until a restart (documentation, "Archiving"). */
  private static boolean keepsAllWal(Map<String, String> values) {
    return !isOff(values.getOrDefault("archive_mode", "off"))
        && values.getOrDefault("archive_command", "").isEmpty()
        && values.getOrDefault("archive_library", "").isEmpty();
  }

  private List<Maintenance.Caveat> ofPrimary(Member primary, String standbys, int version)
      throws SQLException {
    List<Maintenance.Caveat> found = new ArrayList<>();
    try (ServerConnection connection = server.tryProbe(primary)) {
      for (String line : connection.tryRow(DEFAULTS).get(0).lines().toList()) {
        List<String> parts = Splitter.on('=').limit(2).splitToList(line);
        if (parts.size() == 2 && !waits(parts.get(0))) {
          found.add(
              losing(
                  "%s: run ALTER %s RESET %s"
                      .formatted(doesNotWait(parts.get(0)), parts.get(1), COMMIT)));
        }
      }
      int replicas = Integer.parseInt(connection.tryRow(REPLICAS).get(0));
      boolean alone = !cluster.synchronous().strict() && replicas == 0;
      if (standbys.isEmpty() ? !alone : !isOurs(standbys)) {
        found.add(
            losing(
                "%s is '%s', so commits do not wait as synchronous.replicas says: if that lasts, run 'ec2cluster reload' there"
                    .formatted(SynchronousStandbys.SETTING, standbys)));
      }
      if (replicas > 1) {
        gapOf(version).ifPresent(gap -> found.add(new Maintenance.Caveat(gap, false)));
      }
    }
    return found;
  }

  private static Maintenance.Caveat losing(String text) {
    return new Maintenance.Caveat(text, true);
  }

  /** Whether {@link SynchronousStandbys#value} could have made this list. */
  private boolean isOurs(String standbys) {
    Set<String> names = SynchronousStandbys.namedBy(standbys);
    return !names.contains("*")
        && SynchronousStandbys.value(names, cluster.synchronousReplicas()).equals(standbys);
  }
}
