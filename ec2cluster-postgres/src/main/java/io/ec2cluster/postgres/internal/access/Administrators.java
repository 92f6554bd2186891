package io.ec2cluster.postgres.internal.access;

import com.google.common.collect.Maps;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives the users with {@code admin: true} their rights, and takes them from those that have lost
 * the key. The members of one role are the administrators, so the server itself says who was one.
 */
final class Administrators {
  private static final String GROUP = "ec2cluster_admin";

  /**
   * Lists the statements that are still needed, in their order. An administrator can become each
   * user whose data it works on, so one that leads to the operating system or to other roles'
   * passwords is left out.
   */
  private static final String CHANGES =
      """
      WITH admin AS (SELECT * FROM pg_roles WHERE rolname = ANY (ARRAY[%2$s]::name[])),
      team AS (SELECT oid FROM pg_roles WHERE rolname = '%1$s'),
      member AS (
        SELECT * FROM pg_roles
        WHERE oid IN (SELECT member FROM pg_auth_members WHERE roleid IN (TABLE team))),
      held AS (
        SELECT rolname FROM pg_roles
        WHERE oid IN (SELECT roleid FROM pg_auth_members WHERE member IN (TABLE team))),
      needed AS (
        SELECT rolname FROM pg_roles r
        WHERE EXISTS (TABLE admin)
          AND rolname = ANY (ARRAY['pg_monitor', 'pg_signal_backend', %3$s]::name[])
          AND NOT %6$s
          AND NOT EXISTS (SELECT FROM pg_roles other WHERE pg_has_role(r.oid, other.oid, 'MEMBER')
            AND (other.oid IN (SELECT oid FROM admin)
              OR other.rolcreaterole AND other.oid NOT IN (SELECT oid FROM member))))
      SELECT statement FROM (
        SELECT 1, 'CREATE ROLE %1$s;' WHERE EXISTS (TABLE admin) AND NOT EXISTS (TABLE team)
        UNION ALL
        SELECT 2, format('ALTER ROLE %%1$I NOCREATEDB NOCREATEROLE; REVOKE %1$s FROM %%1$I;', rolname)
        FROM member WHERE oid NOT IN (SELECT oid FROM admin)
        UNION ALL
        SELECT 3, format('REVOKE %%I FROM %1$s;', rolname) FROM (TABLE held EXCEPT TABLE needed) r
        UNION ALL
        SELECT 4, format('GRANT %%I TO %1$s;', rolname) FROM (TABLE needed EXCEPT TABLE held) r
        UNION ALL
        SELECT 5, format('GRANT %1$s TO %%1$I; ALTER ROLE %%1$I CREATEDB %4$s;', rolname) FROM admin
        WHERE oid NOT IN (SELECT oid FROM member) OR NOT rolcreatedb OR rolcreaterole <> %5$s
      ) AS change (place, statement) ORDER BY place;
      """;

  /** Those who are about to lose the rights, with their own members, such as an alternate. */
  private static final String FORMER =
      """
      WITH former AS (SELECT member FROM pg_auth_members WHERE roleid = to_regrole('%s')
        AND pg_get_userbyid(member) <> ALL (ARRAY[%s]::name[]))
      SELECT rolname FROM pg_roles r WHERE NOT rolsuper
        AND EXISTS (SELECT FROM former WHERE pg_has_role(r.oid, member, 'MEMBER'));
      """;

  /** Otherwise it could not give a database to a user that it has created. */
  private static final String WITH_USERS =
      "CREATEROLE; ALTER ROLE %1$I SET createrole_self_grant = ''set, inherit''";

  private final Server server;

  Administrators(Server server) {
    this.server = server;
  }

  /** The statements that bring the rights in line with the settings. */
  List<String> changes() throws InterruptedException {
    Map<String, PostgresSettings.User> users = server.settings().users();
    Stream<String> owners =
        server.settings().databases().values().stream()
            .flatMap(database -> database.owner().stream());
    boolean createsUsers = server.layout().version() >= RolesWithShellAccess.SAFE_CREATEROLE;
    String question =
        CHANGES.formatted(
            GROUP,
            literals(admins()),
            literals(Stream.concat(users.keySet().stream(), owners)),
            createsUsers ? WITH_USERS : "NOCREATEROLE",
            createsUsers,
            RolesWithShellAccess.condition(server.layout().version()));
    return server.sql().rows(question).stream().map(row -> String.join("\t", row)).toList();
  }

  /** No role has the empty name. */
  private static String literals(Stream<String> names) {
    return Stream.concat(Stream.of(""), names)
        .map(SqlQuoting::literal)
        .collect(Collectors.joining(", "));
  }

  Step step() {
    return Step.named("set the administrators' rights")
        .description("Let the users with admin: true, and no others, be members of " + GROUP)
        .doneIf(() -> server.processes().postmaster().isPresent() && changes().isEmpty())
        .action(this::apply);
  }

  private void apply(StepContext step) throws InterruptedException {
    List<String> changes = changes();
    if (!server.settings().manage()) {
      step.notDone("the administrators need: " + String.join(" ", changes));
      return;
    }
    List<String> former =
        server.sql().rows(FORMER.formatted(GROUP, literals(admins()))).stream()
            .map(row -> row.get(0))
            .toList();
    server.sql().administer("BEGIN;\n" + String.join("\n", changes) + "\nCOMMIT;");
    step.note("changed the administrators' rights: " + String.join(" ", changes));
    new UserSessions(server).endEverywhere(former, step);
  }

  private Stream<String> admins() {
    return Maps.filterValues(server.settings().users(), PostgresSettings.User::admin)
        .keySet()
        .stream();
  }
}
