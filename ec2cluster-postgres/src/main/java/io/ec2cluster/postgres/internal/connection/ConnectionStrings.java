package io.ec2cluster.postgres.internal.connection;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.PercentEscaper;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.spi.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The strings of docs/applications/connecting.md for one cluster. They name the user and the
 * database if the configuration has only one, and never have a password.
 */
public final class ConnectionStrings {
  private static final int POSTGRES_PORT = 5432;
  private static final int AGENT_PORT = 8008;

  /** Leaves only what libpq, pgjdbc and a shell all take literally; pgjdbc reads + as a space. */
  private static final PercentEscaper ESCAPER = new PercentEscaper("-._", false);

  private final OperationContext context;
  private final Optional<String> user;
  private final String database;

  public ConnectionStrings(OperationContext context) {
    PostgresSettings settings = context.settings(PostgresSettings.class);
    this.context = context;
    this.user = findOnly(settings.users().keySet());
    this.database = findOnly(settings.databases().keySet()).orElse("DATABASE");
  }

  /** The URL for libpq of one host, which may have a port. */
  public String ofHost(String host) {
    return libpq(host, List.of());
  }

  /**
   * The URLs that list the members' names, by their client. The primary name comes first, so that a
   * connection normally depends on no replica: libpq gives up at a server that refuses the login,
   * as one without a free connection does.
   */
  public Map<String, String> ofMembers(List<String> members, int port) {
    List<String> names =
        Stream.concat(Stream.of(context.names().primary().text()), members.stream()).toList();
    String servers = hosts(names, port, POSTGRES_PORT);
    String agents = hosts(names, context.settings().agent().address().getPort(), AGENT_PORT);
    String url = libpq(servers, List.of("target_session_attrs=read-write&connect_timeout=2"));
    return ImmutableMap.of(
        "Writers with libpq",
        url + "&keepalives_idle=2&keepalives_interval=1&tcp_user_timeout=5000",
        "Writers with pgx",
        url,
        "Writers with pgjdbc",
        jdbc(
            "jdbc:postgresql://" + servers,
            List.of(
                "targetServerType=primary&hostRecheckSeconds=0&connectTimeout=2&socketTimeout=5")),
        "Writers with our JDBC driver",
        jdbc("jdbc:ec2cluster:postgresql://" + agents, List.of()));
  }

  private String libpq(String hosts, List<String> parameters) {
    return "postgresql://" + user.orElse("USER") + "@" + hosts + databaseWith(parameters);
  }

  /** A placeholder would override the user that the application gives its pool. */
  private String jdbc(String beginning, List<String> parameters) {
    List<String> all = new ArrayList<>(parameters);
    user.ifPresent(name -> all.add("user=" + name));
    return beginning + databaseWith(all);
  }

  private String databaseWith(List<String> parameters) {
    List<String> all = new ArrayList<>(parameters);
    if (context.settings().certificates().isPresent()) {
      all.add(0, "sslmode=require");
    }
    return "/" + database + (all.isEmpty() ? "" : "?" + String.join("&", all));
  }

  private static Optional<String> findOnly(Set<String> names) {
    return names.size() == 1 ? names.stream().findAny().map(ESCAPER::escape) : Optional.empty();
  }

  private static String hosts(List<String> names, int port, int byDefault) {
    return names.stream()
        .map(name -> port == byDefault ? name : name + ":" + port)
        .collect(Collectors.joining(","));
  }
}
