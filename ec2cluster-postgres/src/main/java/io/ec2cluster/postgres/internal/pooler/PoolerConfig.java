package io.ec2cluster.postgres.internal.pooler;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.connection.TlsOptions;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.Reply;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The settings of the built-in PgBouncer (PgBouncer's documentation, "Configuration"). */
final class PoolerConfig {
  static final String POOL_SIZE = "default_pool_size";
  static final String MOST_CLIENTS = "max_client_conn";
  static final int CLIENTS = 10_000;

  /** 1.21 has them too, but does not notice that DISCARD ALL drops them (PgBouncer's changelog). */
  static final int FIRST_WITH_PREPARED_STATEMENTS = 1022;

  private static final String SSLMODE = "server_tls_sslmode";

  /**
   * After a refused login PgBouncer turns all clients away until it tries again, by default for 15
   * s. Some drivers send extra_float_digits, whose default is exact from Postgres 12 on. Without
   * the reset after each transaction, the next client would inherit the session's settings, role,
   * temporary tables, cursors and locks, and prepared statements that a change of a table has made
   * unusable.
   */
  private static final String FIXED =
      """
      pool_mode = transaction
      server_reset_query = DISCARD ALL
      server_reset_query_always = 1
      auth_type = hba
      listen_backlog = 1024
      server_connect_timeout = 5
      server_login_retry = 0.2
      ignore_startup_parameters = extra_float_digits
      tcp_keepidle = 60
      tcp_keepintvl = 10
      log_connections = 0
      log_disconnections = 0
      log_stats = 0
      """;

  /** The server's TLS settings, and a hash of each file, by which a renewal shows. */
  private static final String TLS =
      """
      SELECT name, CASE WHEN file AND setting !~ '^/' THEN current_setting('data_directory') || '/' ELSE '' END || setting,
        CASE WHEN file THEN sha256(pg_read_binary_file(setting, 0, 1000000, true)) END
      FROM (SELECT name, current_setting(name, true) AS setting, name ~ '_file$' AS file
        FROM unnest('{ssl_cert_file,ssl_key_file,ssl_ciphers,ssl_min_protocol_version}'::text[]) AS name) s
      WHERE current_setting('ssl')::boolean AND setting <> '';
      """;

  private final Server server;
  private final PoolerFiles files;
  private final Supplier<Path> libpqAuthorities = Suppliers.memoize(this::findLibpqAuthorities);

  PoolerConfig(Server server) {
    this.server = server;
    this.files = new PoolerFiles(server);
  }

  /** The beginning of {@link #main}, which PgBouncer reads only when it starts. */
  String atStart() {
    return "[pgbouncer]\n"
        + line("listen_addr", String.join(",", server.serverSettings().listenAddresses()))
        + line("listen_port", server.settings().poolerPort());
  }

  String main(int version) {
    return atStart()
        + FIXED
        + line(MOST_CLIENTS, CLIENTS)
        + line(POOL_SIZE, server.settings().poolerSize())
        + (version >= FIRST_WITH_PREPARED_STATEMENTS ? line("max_prepared_statements", 200) : "")
        + line("admin_users", String.join(",", server.login().roles()))
        + line("auth_file", files.path(PoolerFiles.USERS))
        + line("auth_hba_file", files.path(PoolerFiles.HBA))
        + line("unix_socket_dir", files.folder())
        + line("pidfile", files.path(PoolerFiles.PID))
        + (files.hasUnit() ? "" : line("logfile", files.path(PoolerFiles.LOG)))
        + "%%include %s\n%%include %s\n%%include %s\n[databases]\n%%include %s\n"
            .formatted(
                files.path(PoolerFiles.SIZE),
                files.path(PoolerFiles.TLS),
                files.path(PoolerFiles.FOREIGN_TLS),
                files.path(PoolerFiles.DATABASES));
  }

  /** The settings that change while it runs. They override those of {@link #main}. */
  static String of(PoolerLabel label, PoolLimits limits) {
    StringBuilder text = new StringBuilder(line(POOL_SIZE, label.size()));
    new TreeMap<>(limits.settings()).forEach((name, value) -> text.append(line(name, value)));
    return text + line(PoolerLabel.SETTING, label.text());
  }

  /** TLS as this node's server has it; empty while that does not answer. */
  Optional<String> tls() throws InterruptedException {
    return server.sql().probeIfUp(TLS).flatMap(Reply::answer).map(this::tls);
  }

  private String tls(List<List<String>> rows) {
    StringBuilder text =
        new StringBuilder(line("client_tls_sslmode", rows.isEmpty() ? "disable" : "allow"));
    for (List<String> row : rows) {
      text.append(
          row.get(0).equals("ssl_min_protocol_version")
              ? line("client_tls_protocols", row.get(1).equals("TLSv1.3") ? "tlsv1.3" : "secure")
              : line(row.get(0).replace("ssl_", "client_tls_"), row.get(1)));
      text.append(row.get(2).isEmpty() ? "" : "; " + row.get(2) + "\n");
    }
    return text + serverTls(server.tls(), rows.isEmpty() ? "disable" : "prefer");
  }

  /** What overrides {@link #tls()} while the pooler leads to another cluster. */
  String foreignTls() {
    return serverTls(new TlsPolicy(server).toOtherCluster(), "prefer");
  }

  private String serverTls(TlsOptions options, String defaultMode) {
    StringBuilder text = new StringBuilder();
    if (options.verifies()) {
      Path authorities = options.sslrootcert().orElseGet(libpqAuthorities);
      text.append(line("server_tls_ca_file", authorities));
      text.append(line("; changed", authorities.toFile().lastModified()));
    }
    return text + line(SSLMODE, options.sslmode().orElse(defaultMode));
  }

  /** Compares two results of {@link #tls()}; true if there was none before. */
  static boolean keepsSslmode(String before, String now) {
    return before.isEmpty() || before.endsWith(now.substring(now.lastIndexOf(SSLMODE)));
  }

  /** The file by which a replica verifies its primary (libpq's documentation, "SSL Support"). */
  private Path findLibpqAuthorities() {
    Command user = Command.of(List.of("getent", "passwd", server.layout().user()));
    String entry =
        Interruptible.ask(() ->
                server.programs().require(user, "finding the home folder of the server's user"))
            .output();
    return Path.of(Splitter.on(':').splitToList(entry).get(5), ".postgresql", "root.crt");
  }

  private static String line(String name, Object value) {
    return name + " = " + value + "\n";
  }
}
