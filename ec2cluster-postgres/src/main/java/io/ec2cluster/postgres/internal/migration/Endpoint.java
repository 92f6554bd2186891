package io.ec2cluster.postgres.internal.migration;

import com.google.common.base.CharMatcher;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.net.PercentEscaper;
import io.ec2cluster.UsageException;
import io.ec2cluster.api.Primary;
import io.ec2cluster.config.Secret;
import io.ec2cluster.postgres.internal.connection.Keepalives;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.Conninfo;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's address and a login for it.
 *
 * @param host its name or address, an IPv6 address without brackets
 * @param port its port
 * @param user the role that logs in
 * @param password the role's password, if it needs one
 * @param tls the parameters {@code sslmode} and {@code sslrootcert}, as far as they are given
 */
record Endpoint(
    String host, int port, String user, Optional<Secret> password, Map<String, String> tls) {
  private static final int DEFAULT_PORT = 5432;
  private static final int HIGHEST_PORT = 65535;
  private static final String CONNECT_SECONDS = "10";
  private static final PercentEscaper ESCAPER = new PercentEscaper("-._", false);
  private static final Set<String> SSL_MODES =
      Set.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  /** {@link URI} finds no host in a name with an underscore, which libpq accepts. */
  private static final Pattern AUTHORITY =
      Pattern.compile("(?<user>[^@]++)@(?<host>\\[[^]]++]|[\\w.-]++)(?::(?<port>\\d{1,5})?)?");

  Endpoint {
    tls = ImmutableSortedMap.copyOf(tls);
  }

  /** Reads a URL. No message repeats it, because a user may have put a password into it. */
  static Endpoint parse(String url, Optional<Secret> password) {
    if (!Conninfo.isUri(url)) {
      throw wrong("no URL", "For another ec2cluster cluster, give its primary name alone");
    }
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException malformed) {
      throw wrong("a malformed URL", "Write special characters as %XX");
    }
    Matcher authority = AUTHORITY.matcher(Strings.nullToEmpty(uri.getRawAuthority()));
    if (!authority.matches() || port(authority) > HIGHEST_PORT) {
      throw wrong("no user, no single host, or a wrong port", "Correct the URL");
    }
    if (authority.group("user").contains(":")) {
      throw wrong(
          "a password in the URL, where every user of this machine can read it",
          "Use --password-file or --password");
    }

    return new Endpoint(
        CharMatcher.anyOf("[]").trimFrom(authority.group("host")),
        port(authority),
        decoded(authority.group("user")),
        password,
        parameters(Strings.nullToEmpty(uri.getRawQuery())));
  }

  private static int port(Matcher authority) {
    String port = authority.group("port");
    return port == null ? DEFAULT_PORT : Integer.parseInt(port);
  }

  private static String decoded(String part) {
    return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /** The database to move, if the text is a URL that {@link #parse} accepts and names one. */
  static Optional<String> findDatabase(String from) {
    return Optional.of(from)
        .filter(Conninfo::isUri)
        .map(url -> URI.create(url).getPath())
        .filter(path -> path.length() > 1)
        .map(path -> path.substring(1))
        .filter(name -> !name.equals(ServerConnection.DATABASE));
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : Splitter.on('&').omitEmptyStrings().split(query)) {
      List<String> parts = Splitter.on('=').limit(2).splitToList(pair);
      String value = parts.size() < 2 ? "" : decoded(parts.get(1));
      boolean known =
          switch (parts.get(0)) {
            case "sslmode" -> SSL_MODES.contains(value);
            case "sslrootcert" -> value.startsWith("/");
            default -> false;
          };
      if (!known) {
        throw wrong(
            "an unknown parameter or value",
            "It takes only libpq's sslmode, and sslrootcert with an absolute path");
      }
      parameters.put(parts.get(0), value);
    }
    return parameters;
  }

  private static UsageException wrong(String found, String remedy) {
    return new UsageException(
        "--from: found %s, expected postgresql://USER@HOST:PORT. %s".formatted(found, remedy));
  }

  /** The same login on another server. */
  Endpoint at(Primary primary) {
    return new Endpoint(primary.host(), primary.port(), user, password, tls);
  }

  /** The login as libpq's password file. */
  PassFile passFile() {
    return new PassFile(
        false, password.map(secret -> new PassFile.Login(user, secret)).stream().toList());
  }

  Endpoint withoutPassword() {
    return new Endpoint(host, port, user, Optional.empty(), tls);
  }

  Endpoint withPassword(Secret other) {
    return new Endpoint(host, port, user, Optional.of(other), tls);
  }

  /** The URL of a database, without the password. It is ASCII, so it suits any locale. */
  String url(String database) {
    return url(database, Map.of());
  }

  /** The same with more of libpq's parameters. */
  String url(String database, Map<String, String> more) {
    Map<String, String> parameters = new Conninfo(tls).with(more).parameters();
    String query =
        Joiner.on('&')
            .withKeyValueSeparator('=')
            .join(Maps.transformValues(parameters, ESCAPER::escape));
    return "postgresql://%s@%s/%s%s"
        .formatted(escaped(user), this, escaped(database), query.isEmpty() ? "" : "?" + query);
  }

  static String escaped(String part) {
    return ESCAPER.escape(part);
  }

  /** The connection string of a subscription, with the password. */
  Conninfo conninfo(String database) {
    Conninfo plain =
        new Conninfo(tls)
            .with("host", host)
            .with("port", String.valueOf(port))
            .with("user", user)
            .with("dbname", database)
            .with("connect_timeout", CONNECT_SECONDS)
            // wal_receiver_timeout does not cover the first copy of a table.
            .with(Keepalives.WHILE_RECEIVING)
            // Values travel as text, which the subscriber reads in its own encoding and currency.
            .with(
                "options",
                SessionOptions.of(SessionOptions.OLDEST)
                    .without(List.of("client_encoding", "lc_monetary"))
                    .parameter());
    return password.map(secret -> plain.with("password", secret.reveal())).orElse(plain);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
