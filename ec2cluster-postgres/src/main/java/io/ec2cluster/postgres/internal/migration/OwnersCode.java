package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.postgres.internal.format.SqlQuoting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The functions of users that the definitions of tables can reach. pg_restore would run them as the
 * superuser, so they are SECURITY DEFINER while it works. That is no sandbox, because they still
 * run in the superuser's session. What cannot be confined so is refused. For subscriptions there is
 * the {@link WorkerRole}.
 */
final class OwnersCode {
  /**
   * Has two tables. {@code called} are the functions on which a definition depends. {@code
   * unbounded} are the checks that call a function with which they could do more than their owner,
   * such as query_to_xml or pg_read_file. No dependency is recorded for the server's own functions,
   * and indexes and generated columns can call only immutable ones.
   */
  private static final String WITH =
      """
      WITH called AS (
        SELECT p.oid FROM pg_depend d
          LEFT JOIN pg_operator o ON refclassid = 'pg_operator'::regclass AND o.oid = refobjid
          JOIN pg_proc p ON p.oid = CASE WHEN refclassid = 'pg_proc'::regclass THEN refobjid ELSE oprcode::oid END
        WHERE classid IN ('pg_constraint'::regclass, 'pg_class'::regclass, 'pg_cast'::regclass, 'pg_type'::regclass)
          OR classid = 'pg_attrdef'::regclass AND objid IN (SELECT f.oid FROM pg_attrdef f
            JOIN pg_attribute a ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated <> '')),
      unbounded AS (
        SELECT DISTINCT format('%s in the check %I', p.oid::regprocedure, conname) AS title, contypid <> 0 AS of_domain, rolsuper AS trusted
        FROM pg_constraint c LEFT JOIN pg_class t ON t.oid = conrelid LEFT JOIN pg_type y ON y.oid = contypid
          JOIN pg_roles r ON r.oid = coalesce(relowner, typowner),
          regexp_matches(conbin::text, 'funcid ([0-9]+)', 'g') id
          JOIN pg_proc p ON p.oid = id[1]::oid JOIN pg_language l ON l.oid = prolang
        WHERE (p.oid < 16384 OR NOT lanpltrusted) AND NOT prosecdef
          AND (proname ~ '_to_xml' OR NOT has_function_privilege(r.oid, p.oid, 'EXECUTE')
            OR provolatile = 'v' AND proname !~ '^(random.*|clock_timestamp|timeofday|pg_sleep|gen_random_.*|uuid.*)$'))
      """;

  /**
   * A query in a text, or a superuser's function, can call anything without a dependency. Then all
   * functions of users count.
   */
  private static final String REACHED =
      WITH
          + """
          SELECT format('%s of %I', p.oid::regprocedure, rolname), p.tableoid || ' ' || p.oid, p.oid::regprocedure::text
          FROM pg_proc p JOIN pg_roles r ON r.oid = proowner
          WHERE NOT rolsuper AND NOT prosecdef AND prokind = 'f' AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted)
            AND (p.oid IN (TABLE called) OR EXISTS (TABLE unbounded) OR EXISTS (
              SELECT FROM pg_proc q JOIN pg_roles s ON s.oid = q.proowner JOIN pg_language l ON l.oid = q.prolang
              WHERE q.oid IN (TABLE called) AND q.oid >= 16384 AND s.rolsuper AND lanname NOT IN ('c', 'internal')
                AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = q.tableoid AND objid = q.oid AND deptype = 'e')))
          ORDER BY 1
          """;

  private static final String UNBOUNDED =
      WITH + "SELECT title, of_domain::text, trusted::text FROM unbounded ORDER BY 1";

  private static final String ALTER =
      """
      DECLARE name text;
      BEGIN
        FOR name IN SELECT oid::regprocedure FROM pg_proc WHERE oid >= 16384 AND oid::regprocedure::text = ANY (%s) LOOP
          EXECUTE 'ALTER FUNCTION ' || name || ' SECURITY %s';
        END LOOP;
      END
      """;

  private final Site target;
  private final String database;
  private final List<String> descriptions;
  private final List<List<String>> unbounded;
  private final Map<String, String> namesByObject;

  private OwnersCode(
      Site target, String database, List<List<String>> functions, List<List<String>> unbounded) {
    this.target = target;
    this.database = database;
    this.descriptions =
        Stream.concat(unbounded.stream(), functions.stream()).map(row -> row.get(0)).toList();
    this.unbounded = unbounded;
    this.namesByObject =
        functions.stream().collect(Collectors.toMap(row -> row.get(1), row -> row.get(2)));
  }

  static OwnersCode of(Sides sides, String database) throws InterruptedException {
    return new OwnersCode(
        sides.target(),
        database,
        sides.source().rows(database, REACHED),
        sides.source().rows(database, UNBOUNDED));
  }

  boolean isEmpty() {
    return descriptions.isEmpty();
  }

  boolean has(DumpEntry entry) {
    return namesByObject.containsKey(entry.object());
  }

  /**
   * Names the checks of ordinary roles that pg_restore would run with all rights. That of a domain
   * can run for a constant in the schema, that of a table only for rows.
   */
  void check(boolean restoresRows, Problems problems) {
    problems.add(
        Problems.in(database) + "checks call functions that the copy would run as the superuser",
        unbounded.stream()
            .filter(
                row -> row.get(2).equals("false") && (restoresRows || row.get(1).equals("true")))
            .map(row -> row.get(0))
            .toList(),
        "On the source, drop each check, or move its expression into a function of its owner");
  }

  /** Lets those that this cluster has so far run as their owners. */
  void confine() throws InterruptedException {
    alter("DEFINER");
  }

  void release() throws InterruptedException {
    alter("INVOKER");
  }

  private void alter(String security) throws InterruptedException {
    if (!namesByObject.isEmpty() && target.has(database)) {
      target.execute(
          database,
          "DO " + literal(ALTER.formatted(SqlQuoting.array(namesByObject.values()), security)));
    }
  }

  Optional<String> findWarning() {
    return isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problems.in(database)
                + "constraints, indexes or generated columns call functions, which the copy partly runs in a superuser's session: "
                + Problems.listed(descriptions)
                + ". Go on only if you trust their owners");
  }
}
