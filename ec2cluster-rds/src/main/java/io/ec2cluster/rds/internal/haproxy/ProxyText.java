package io.ec2cluster.rds.internal.haproxy;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.rds.internal.haproxy.HaproxySettings.HealthCheck;
import io.ec2cluster.rds.internal.haproxy.Proxy.Server;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of the file: a {@code resolvers} and a {@code listen} section. Endpoints are names whose
 * addresses change when RDS moves an instance, so HAProxy looks them up repeatedly ("Configuration
 * manual", 5.3). An endpoint without an address does not keep the others from serving ({@code
 * init-addr}).
 */
final class ProxyText {
  private static final String MARK =
      "# Written by ec2cluster for the readers of the RDS cluster '%s'";
  private static final String LEFT_OUT = "# Left out while connections end: ";
  private static final Pattern SERVER = Pattern.compile("\\s+server (\\S+) .*");

  /** Two failed checks find a server that is down for longer than a client waits. */
  private static final int FALL = 2;

  /**
   * PostgreSQL's SSLRequest, which a server answers with S or N (PostgreSQL documentation, "Message
   * Formats"). HAProxy's own check does not use TLS, and RDS for PostgreSQL refuses that from
   * version 15 on (RDS User Guide, "Requiring an SSL/TLS connection to a PostgreSQL DB instance").
   */
  private static final String POSTGRES_CHECK =
      """
      option tcp-check
          tcp-check connect
          tcp-check send-binary 0000000804D2162F
          tcp-check expect rbinary ^(53|4E)\
      """;

  private ProxyText() {}

  /** The text for a proxy. */
  static String of(Proxy proxy, HaproxySettings settings) {
    String name = "ec2cluster-rds-" + proxy.cluster();
    StringBuilder text = new StringBuilder();
    text.append(mark(proxy.cluster()))
        .append(" and overwritten by it:\n# change 'haproxy' in its configuration instead.\n");
    if (!proxy.leftOut().isEmpty()) {
      text.append(LEFT_OUT).append(String.join(" ", proxy.leftOut())).append('\n');
    }
    text.append(
        """

        resolvers %1$s
            parse-resolv-conf
            accepted_payload_size 8192
            hold valid 10s

        listen %1$s
            bind %2$s
            mode tcp
            %3$s
            option redispatch
            option clitcpka
            option srvtcpka
            balance leastconn
            retries 3
            timeout connect 10s
            timeout client %4$dms
            timeout server %4$dms
            default-server check inter %5$dms fall %6$d resolvers %1$s init-addr last,libc,none
        """
            .formatted(
                name,
                settings.bind().orElseGet(() -> "127.0.0.1:" + port(proxy)),
                check(proxy.engine(), settings),
                settings.idleTimeout().toMillis(),
                settings.checkInterval().toMillis(),
                FALL));
    proxy.readers().forEach(reader -> text.append(line(reader)).append('\n'));
    proxy.master().ifPresent(master -> text.append(line(master)).append(" backup\n"));
    return text.toString();
  }

  /** The beginning of every text for a cluster. */
  static String mark(String cluster) {
    return MARK.formatted(cluster);
  }

  /** The servers in a text. */
  static Set<String> servers(String text) {
    return Splitter.on('\n')
        .splitToStream(text)
        .map(SERVER::matcher)
        .filter(Matcher::matches)
        .map(found -> found.group(1))
        .collect(ImmutableSet.toImmutableSet());
  }

  /**
   * The part of a text that HAProxy uses. This excludes the note about replicas that are left out.
   */
  static String effective(String text) {
    return Splitter.on('\n')
        .splitToStream(text)
        .filter(line -> !line.startsWith(LEFT_OUT))
        .collect(Collectors.joining("\n"));
  }

  /** The replicas that a text leaves out. */
  static Set<String> leftOut(String text) {
    return Splitter.on('\n')
        .splitToStream(text)
        .filter(line -> line.startsWith(LEFT_OUT))
        .flatMap(line -> Splitter.on(' ').splitToStream(line.substring(LEFT_OUT.length())))
        .collect(ImmutableSet.toImmutableSet());
  }

  private static int port(Proxy proxy) {
    return proxy.master().orElseGet(() -> proxy.readers().get(0)).port();
  }

  private static String line(Server server) {
    return "    server %s %s:%d".formatted(server.id(), server.host(), server.port());
  }

  /** Oracle, SQL Server and Db2 accept bare connections as a check, without any limit. */
  private static String check(String engine, HaproxySettings settings) {
    if (engine.startsWith("mysql") || engine.startsWith("mariadb")) {
      return MySqlCheck.lines(settings.checkUser().orElse("haproxy"));
    }
    return engine.startsWith("postgres") && settings.check() == HealthCheck.ENGINE
        ? POSTGRES_CHECK
        : "option tcp-check";
  }
}
