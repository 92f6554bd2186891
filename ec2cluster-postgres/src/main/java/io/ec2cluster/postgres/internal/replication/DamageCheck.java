package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Reply;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Finds out whether a running server refuses every login, or all to one of the applications'
 * databases, because its files are damaged. A refusal that the replicas may share, such as for a
 * missing library, counts only if one of them admits a login.
 */
public final class DamageCheck {
  /**
   * Where the server's source opens the files of its data. A file without permission gives the same
   * SQL state as a missing privilege (source, {@code errcode_for_file_access}).
   */
  private static final Set<String> STORAGE = ImmutableSet.of("relmapper.c", "md.c", "slru.c");

  /** Where it loads libraries. A wrong name in a setting may be wrong on the replicas too. */
  private static final String LIBRARIES = "dfmgr.c";

  /** Has a row if the sessions of all roles load libraries. */
  private static final String PRELOADS =
      """
      SELECT 1 FROM pg_file_settings WHERE name = 'session_preload_libraries' AND setting <> ''
      UNION ALL SELECT 1 FROM pg_db_role_setting, unnest(setconfig) AS one
      WHERE setdatabase = 0 AND setrole = 0 AND one LIKE 'session_preload_libraries=%';
      """;

  private final Server server;

  public DamageCheck(Server server) {
    this.server = server;
  }

  /** The reason, if the server is damaged. */
  public Optional<String> find() throws InterruptedException {
    Optional<String> all = ofAllLogins();
    return all.isPresent() ? all : new LostDatabases(server).find();
  }

  /**
   * Two databases have to refuse the superuser, whom no limit keeps out. psql does not tell the SQL
   * state of a failed login, so the driver then asks for it. If the data directory was emptied,
   * psql cannot even be told where the server is.
   */
  private Optional<String> ofAllLogins() throws InterruptedException {
    if (Files.notExists(server.data().path().resolve("postmaster.pid"))
        || (server.sql().refusesLogin(ServerConnection.DATABASE)
            && server.sql().refusesLogin("template1"))) {
      return refusal()
          .filter(error -> showsDamage(error) || isOnlyHere(error))
          .map(ServerErrorMessage::getMessage);
    }
    // The superuser's sessions load no libraries, and all others do.
    return server.sql().probeIfUp(PRELOADS).flatMap(Reply::answer).orElse(List.of()).isEmpty()
        ? Optional.empty()
        : refusal().filter(this::isOnlyHere).map(ServerErrorMessage::getMessage);
  }

  /** How the server refuses the replication user, if it does. */
  private Optional<ServerErrorMessage> refusal() {
    try {
      ServerConnection.tryOpen(server.ownAddress(), server.settings().connectTimeout()).close();
      return Optional.empty();
    } catch (SQLException refused) {
      return Optional.ofNullable(
          refused instanceof PSQLException told ? told.getServerErrorMessage() : null);
    }
  }

  private boolean isOnlyHere(ServerErrorMessage error) {
    return !isOnPurpose(error) && server.otherPoolHosts().stream().anyMatch(this::admits);
  }

  /** Access rules and passwords (class 28), limits (53), and a start or a stop (57). */
  private static boolean isOnPurpose(ServerErrorMessage error) {
    return Stream.of("08", "28", "53", "57")
        .anyMatch(Strings.nullToEmpty(error.getSQLState())::startsWith);
  }

  private boolean admits(String host) {
    try {
      ServerConnection.tryOpen(server.address(host, server.layout().port()), Server.PROBE_TIMEOUT)
          .close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }

  /** Class XX is "internal error", and 58 "system error" (documentation, "Error Codes"). */
  private static boolean showsDamage(ServerErrorMessage error) {
    String state = Strings.nullToEmpty(error.getSQLState());
    String source = Strings.nullToEmpty(error.getFile());
    return ((state.startsWith("XX") || state.startsWith("58")) && !source.equals(LIBRARIES))
        || (state.equals("42501") && STORAGE.contains(source));
  }
}
