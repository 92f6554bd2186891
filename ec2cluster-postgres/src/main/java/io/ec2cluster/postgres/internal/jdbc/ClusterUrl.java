package io.ec2cluster.postgres.internal.jdbc;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.common.BaseDataSource;

/** A URL of the driver with its properties. It may hold a password, so no message quotes it. */
public final class ClusterUrl {
  /** Enough to claim a URL, so that a typo after it gets a message. */
  public static final String SCHEME = "jdbc:ec2cluster:";

  static final String DRIVER = "io.ec2cluster.postgres.Driver";

  /** The SQL state of a connection that could not be made. */
  static final String UNABLE_TO_CONNECT = "08001";

  private static final Pattern FORM =
      Pattern.compile(SCHEME + "postgresql://([^/?@=]+)/([^/?@]*)(?:\\?(.*))?");
  private static final Pattern BEGINNING = Pattern.compile("jdbc:(ec2cluster:)?[\\w-]*:?/*");
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");
  private static final String PASSWORD = "password";
  private static final String TARGET = "targetServerType";
  private static final String LOGIN_TIMEOUT = "loginTimeout";
  private static final String SOCKET_FACTORY = "socketFactory";

  /** What pgjdbc's URL lacks, including its other ways to name a server (Driver.parseURL). */
  private static final Set<String> OURS =
      Set.of(
          TARGET, LOGIN_TIMEOUT, ClusterNameVerifier.PROPERTY, "host", "port", "PGHOST", "PGPORT");

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration NO_TIMEOUT = Duration.ofDays(365);

  private final String agents;
  private final String asWritten;
  private final String databaseAndQuery;
  private final Properties forPgjdbc = new Properties();
  private final Properties given;
  private final Properties all;
  private final Target target;
  private final Duration loginTimeout;

  /** The values of {@code targetServerType}. */
  enum Target {
    PRIMARY,
    PREFER_PRIMARY,
    PREFER_SECONDARY,
    SECONDARY
  }

  private ClusterUrl(String agents, String database, String query, Properties info)
      throws SQLException {
    this.given = PgjdbcSettings.withDefaults(info);
    this.asWritten = database + "?" + query;
    this.all = read("localhost", asWritten, given);
    String kept =
        Stream.of(query.split("&", -1))
            .filter(parameter -> !OURS.contains(parameter.split("=", 2)[0]))
            .collect(Collectors.joining("&"));
    this.agents = agents;
    this.databaseAndQuery = database + (kept.isEmpty() ? "" : "?" + kept);
    this.target = parseTarget(all.getProperty(TARGET, "primary"));
    this.loginTimeout = parseTimeout(all.getProperty(LOGIN_TIMEOUT));
    info.stringPropertyNames().forEach(key -> forPgjdbc.setProperty(key, info.getProperty(key)));
    forPgjdbc.setProperty(TARGET, "any");
    forPgjdbc.setProperty(LOGIN_TIMEOUT, "0");
    String verifier = all.getProperty(ClusterNameVerifier.PROPERTY);
    if (verifier != null) {
      forPgjdbc.setProperty(ClusterNameVerifier.PROPERTY, verifier);
    }
    if (TrackedSockets.isVisibleToPgjdbc()) {
      forPgjdbc.setProperty(
          SOCKET_FACTORY, all.getProperty(SOCKET_FACTORY, TrackedSockets.Factory.class.getName()));
      ClusterNameVerifier.install(forPgjdbc, hosts());
    }
  }

  /**
   * As pgjdbc reads them: the URL goes before the properties, and those before the password file.
   */
  private static Properties read(String server, String rest, Properties info) throws SQLException {
    Properties read =
        org.postgresql.Driver.parseURL("jdbc:postgresql://" + server + "/" + rest, info);
    if (read == null) {
      throw invalid("pgjdbc cannot read the URL's database or parameters: write a % there as %25");
    }
    return read;
  }

  /** Reads a URL, which has to begin with {@link #SCHEME}. */
  public static ClusterUrl parse(String url, @Nullable Properties info) throws SQLException {
    Matcher form = FORM.matcher(url.strip());
    if (!form.matches()) {
      throw invalid(
          "found %s: expected jdbc:ec2cluster:postgresql://HOST[:AGENT-PORT],.../DATABASE?PARAMETERS"
              .formatted(flawOf(url)));
    }
    String query = form.group(3) == null ? "" : form.group(3);
    return new ClusterUrl(form.group(1), form.group(2), query, new Properties(info));
  }

  private static String flawOf(String url) {
    Matcher beginning = BEGINNING.matcher(url);
    String found = beginning.lookingAt() ? beginning.group() : "";
    if (!found.equals(SCHEME + "postgresql://")) {
      return "a URL that begins with '" + found + "'";
    }
    String path = url.substring(found.length()).split("\\?", 2)[0];
    if (path.contains("@")) {
      return "an @ in the URL, which takes user and password as parameters";
    }
    return path.contains("/")
        ? "a further / or a stray character in the URL"
        : "no /DATABASE after the URL's hosts";
  }

  private static Target parseTarget(String value) throws SQLException {
    return switch (value) {
      case "primary", "master" -> Target.PRIMARY;
      case "preferPrimary", "any" -> Target.PREFER_PRIMARY;
      case "preferSecondary", "preferSlave" -> Target.PREFER_SECONDARY;
      case "secondary", "slave" -> Target.SECONDARY;
      default ->
          throw invalid(
              "found targetServerType=%s: expected primary, preferPrimary, preferSecondary or secondary"
                  .formatted(value));
    };
  }

  private static Duration parseTimeout(@Nullable String value) throws SQLException {
    if (value == null) {
      int seconds = DriverManager.getLoginTimeout();
      return seconds > 0 ? Duration.ofSeconds(seconds) : DEFAULT_TIMEOUT;
    }
    if (!value.matches("\\d{1,9}(\\.\\d+)?")) {
      throw invalid(
          "found loginTimeout=" + value + ": expected seconds, such as 30, or 0 for no limit");
    }
    long millis = (long) Math.ceil(Double.parseDouble(value) * 1000);
    return millis == 0 ? NO_TIMEOUT : Duration.ofMillis(millis);
  }

  static SQLException invalid(String message) {
    return new SQLNonTransientConnectionException(message, UNABLE_TO_CONNECT);
  }

  String agents() {
    return agents;
  }

  Target target() {
    return target;
  }

  /** Whether its connections speak the protocol of replication, which refuses usual statements. */
  boolean isForReplication() {
    return PGProperty.REPLICATION.isPresent(all);
  }

  Duration loginTimeout() {
    return loginTimeout;
  }

  /** pgjdbc's URL for a server. */
  String urlOf(Server server) {
    return "jdbc:postgresql://" + server.address() + "/" + databaseAndQuery;
  }

  /** pgjdbc's properties for a server. A password file may name it, or one of the URL's hosts. */
  Properties propertiesOf(Server server) throws SQLException {
    Properties properties = new Properties(forPgjdbc);
    Stream<String> named = hosts().stream().map(host -> host + ":" + server.port());
    for (String address : Stream.concat(Stream.of(server.address()), named).toList()) {
      String password = read(address, databaseAndQuery, given).getProperty(PASSWORD);
      if (password != null) {
        properties.setProperty(PASSWORD, password);
        break;
      }
    }
    return properties;
  }

  Executor loginExecutor() throws SQLException {
    return PgjdbcSettings.loginExecutor(all);
  }

  /**
   * Sets only what the URL says. pgjdbc's own setUrl adds its defaults, of which port 5432 and
   * targetServerType=any would be wrong here.
   */
  public void copyTo(BaseDataSource source) throws SQLException {
    // With a password, even an empty one, pgjdbc takes none from the password file.
    Properties present = new Properties();
    present.setProperty(PASSWORD, "");
    Properties written = read("localhost", asWritten, present);
    written.remove(PASSWORD, "");
    for (PGProperty property : PGProperty.values()) {
      source.setProperty(property, written.getProperty(property.getName()));
    }
    source.setServerNames(hosts().toArray(String[]::new));
    source.setPortNumbers(
        portsOfAgents()
            .mapToInt(port -> port.find() ? Integer.parseInt(port.group(1)) : 0)
            .toArray());
  }

  private List<String> hosts() {
    return portsOfAgents().map(port -> port.replaceFirst("")).toList();
  }

  private Stream<Matcher> portsOfAgents() {
    return Stream.of(agents.split(",", -1)).map(String::strip).map(PORT::matcher);
  }
}
