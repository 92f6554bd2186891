package io.ec2cluster.postgres.internal.pooler;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import com.google.common.base.Splitter;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.replication.ConnectedReplicas;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the primary whom it lets in. This node's own server will not do: it may lag or be down, and
 * have other lines in its pg_hba.conf.
 */
final class PoolerAccessQuery {
  /** The replication user can read the same from a copy of the data. */
  private static final String GRANTS =
      """
      GRANT SELECT ON pg_authid, pg_hba_file_rules TO %1$s;
      GRANT EXECUTE ON FUNCTION pg_hba_file_rules() TO %1$s;
      """;

  /** A catalog changes only when a transaction ends, which shows in the snapshot. */
  private static final String ACTIVITY =
      """
      SELECT txid_current_snapshot(), pg_conf_load_time(), (SELECT count(*) FROM pg_stat_get_backend_idset()),
        (SELECT count(*) FROM pg_authid WHERE rolvaliduntil < now())
      """;

  /** The view shows the file on the disk. With a faulty line the server keeps its earlier rules. */
  private static final String STATE =
      """
      SELECT pg_is_in_recovery(), (extract(epoch FROM pg_conf_load_time()) * 1000)::bigint,
        (SELECT json_agg(json_build_array(line_number, type, database, user_name, address, netmask,
            CASE WHEN options IS NULL THEN auth_method END))
          FROM pg_hba_file_rules HAVING bool_and(type IS NOT NULL)),
        sha256(textsend(concat(
          (SELECT array_agg((a, rolvaliduntil < now())) FROM pg_authid a),
          (SELECT array_agg(m) FROM pg_auth_members m),
          (SELECT array_agg(s) FROM pg_db_role_setting s),
          (SELECT array_agg((datname, datdba, datacl, datallowconn, datconnlimit)) FROM pg_database)))),
        current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true)::int, 0),
        1 + greatest((SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary),
          (SELECT count(*) FROM pg_stat_replication WHERE %s)),
        (SELECT count(usesysid) FROM pg_stat_activity WHERE datid IS NOT NULL AND application_name <> 'ec2cluster')
      """
          .formatted(ConnectedReplicas.IS_REPLICA);

  /**
   * Matches names as check_role and check_db in PostgreSQL's hba.c do; a superuser is no member of
   * every group there. The members' roles get the console in place of their database. Names that
   * PgBouncer reserves or cannot spell are left out. The method password fails, because the pooler
   * never learns a password. An overlong verifier counts as none: PgBouncer would stop reading its
   * users there (loader.c).
   */
  private static final String ACCESS =
      """
      WITH RECURSIVE rule AS (
        SELECT place, r->>0 AS line, replace(r->>1, 'nogssenc', '') AS type, r->2 AS databases, r->3 AS users,
          r->>4 AS address, coalesce(r->>5, '') AS mask, r->>6 AS method
        FROM json_array_elements(%1$s::json) WITH ORDINALITY AS rules (r, place)
        WHERE r->>1 IN ('host', 'hostssl', 'hostnossl', 'hostnogssenc')
      ), login AS (
        SELECT oid AS id, rolname::text AS name, rolname::text = ANY (%2$s) AS ours,
          CASE WHEN rolvaliduntil < now() OR octet_length(rolpassword) > 400 THEN '' ELSE coalesce(rolpassword, '') END AS verifier
        FROM pg_authid WHERE rolcanlogin AND (rolconnlimit <> 0 OR rolsuper) AND rolname <> 'pgbouncer'
          AND concat(rolname, rolpassword) !~ '[[:cntrl:]]'
      ), db AS (
        SELECT oid AS id, datname::text AS name, NOT datallowconn OR datconnlimit = 0 AS closed FROM pg_database
        WHERE datname NOT IN ('template0', 'template1', 'pgbouncer', 'replication') AND datname !~ '[[:cntrl:]|]'
      ), within (id, role) AS (
        SELECT id, id FROM login
        UNION SELECT id, roleid FROM within JOIN pg_auth_members ON member = role
      ), grouped AS (
        SELECT id, array_agg(pg_get_userbyid(role)::text) AS groups FROM within GROUP BY id
      ), named AS (
        SELECT * FROM rule, login JOIN grouped USING (id)
        WHERE EXISTS (SELECT FROM json_array_elements_text(users) n WHERE CASE
          WHEN n ~ '^[+]' THEN substr(n, 2) = ANY (groups)
          WHEN n ~ '^/' AND %3$s THEN name ~ substr(n, 2)
          ELSE n IN ('all', name) END)
      ), matched AS (
        SELECT place, concat_ws(E'\\t', line, type, address, mask,
            CASE WHEN method IN ('trust', 'reject') THEN method
              WHEN method IS NULL OR method NOT IN ('scram-sha-256', 'md5') THEN 'unsupported'
              WHEN verifier LIKE 'SCRAM%%' THEN 'scram-sha-256'
              WHEN verifier <> '' AND method <> 'scram-sha-256' THEN 'md5' ELSE 'reject' END,
            CASE WHEN ours THEN 'pgbouncer' ELSE db.name END) AS head,
          string_agg(u.name, E'\\t' ORDER BY u.name) AS users
        FROM named u, db
        WHERE (NOT ours OR db.name = 'postgres') AND has_database_privilege(u.id, db.id, 'CONNECT')
          AND EXISTS (SELECT FROM json_array_elements_text(databases) n WHERE CASE
            WHEN n = 'sameuser' THEN db.name = u.name
            WHEN n IN ('samerole', 'samegroup') THEN db.name = ANY (groups)
            WHEN n ~ '^/' AND %3$s THEN db.name ~ substr(n, 2)
            ELSE n IN ('all', db.name) END)
        GROUP BY 1, 2
      )
      SELECT (SELECT string_agg(head || E'\\t' || users, E'\\n' ORDER BY place, head) FROM matched),
        (SELECT string_agg(name || E'\\t' || verifier, E'\\n') FROM login),
        (SELECT string_agg(name, E'\\n' ORDER BY name) FROM db),
        (SELECT string_agg(name, E'\\n') FROM db WHERE closed),
        (SELECT concat(sha256(textsend(concat(array_agg(s ORDER BY s))))) FROM pg_db_role_setting s)
          || (SELECT string_agg(concat(E'\\n', oid, ' ', textsend(rolname::text)), '') FROM pg_authid)
      """;

  /** The primary is asked, because its version may change while the agent runs. */
  private static final String HAS_PATTERNS = "current_setting('server_version_num')::int >= 160000";

  private static final Splitter LINES = Splitter.on('\n').omitEmptyStrings();
  private static final Splitter FIELDS = Splitter.on('\t');
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final Server server;

  /**
   * What is cheap to ask, and changes whenever the access does.
   *
   * @param loaded when the server last read its files, in milliseconds
   * @param rules empty if the file has a fault
   * @param catalogs a hash of roles and databases
   */
  record State(long loaded, String rules, String catalogs, ConnectionBudget budget) {}

  PoolerAccessQuery(Server server) {
    this.server = server;
  }

  /** On the primary: lets the members ask. */
  void grant() throws InterruptedException {
    server.sql().administer(GRANTS.formatted(identifier(server.settings().replicationUser())));
  }

  ServerConnection connect(Member primary) throws SQLException {
    return ServerConnection.tryOpenEvenIfFull(server.address(primary), TIMEOUT);
  }

  /** A connection that also answers {@link #activity}. */
  ServerConnection watch(Member primary) throws SQLException {
    ServerConnection connection = connect(primary);
    try {
      // The planner overrates the JSON arrays, and compiling would take far longer than running.
      connection.run("SET jit = off; PREPARE activity AS " + ACTIVITY);
    } catch (SQLException failure) {
      connection.close();
      throw failure;
    }
    return connection;
  }

  /** Cheaper still than {@link #state}, and the same for as long as the primary is idle. */
  List<String> activity(ServerConnection primary) throws SQLException {
    return primary.tryRow("EXECUTE activity");
  }

  /** Empty if that server is a replica by now. */
  Optional<State> state(ServerConnection primary) throws SQLException {
    return Optional.of(primary.tryRow(STATE))
        .filter(row -> row.get(0).equals("f"))
        .map(row ->
            new State(
                Long.parseLong(row.get(1)),
                row.get(2),
                row.get(3),
                new ConnectionBudget(
                    Integer.parseInt(row.get(4)),
                    Integer.parseInt(row.get(5)),
                    Integer.parseInt(row.get(6)))));
  }

  /** Applies the rules of a {@link State} to the present roles and databases. */
  PoolerAccess access(ServerConnection primary, String rules) throws SQLException {
    List<String> row =
        primary.tryRow(
            ACCESS.formatted(
                literal(rules), SqlQuoting.array(server.login().roles()), HAS_PATTERNS));
    return new PoolerAccess(
        LINES
            .splitToStream(row.get(0))
            .map(FIELDS::splitToList)
            .map(PoolerAccessQuery::rule)
            .toList(),
        LINES.withKeyValueSeparator(FIELDS).split(row.get(1)),
        LINES.splitToList(row.get(2)),
        Set.copyOf(LINES.splitToList(row.get(3))),
        Set.copyOf(LINES.splitToList(row.get(4))));
  }

  private static AccessRule rule(List<String> fields) {
    return new AccessRule(
        Integer.parseInt(fields.get(0)),
        fields.get(1),
        Network.parse(fields.get(2), fields.get(3)),
        fields.get(4),
        fields.get(5),
        fields.subList(6, fields.size()));
  }
}
