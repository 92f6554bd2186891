package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.Sets;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares a table on both servers while it is being written.
 *
 * <p>Each row has a hash of its values and one of its key, and the servers sum up the hashes in
 * 65,536 buckets. The two snapshots are moments apart, so a bucket also differs if one of its rows
 * has just changed. But that hits other buckets in each round, while a row that is wrong, missing
 * or left over spoils the same bucket every time. The key's hash does so even if a missing row
 * keeps changing. So the table is equal once every bucket has been equal in some round.
 */
final class Comparison {
  /** The rounds without a newly cleared bucket after which the rest counts as different. */
  private static final int PATIENCE = 5;

  /** The hash function is that of hash partitions, which stays the same between versions. */
  private static final String QUERY =
      """
      SELECT hash & 65535, count(*), sum(hash) FROM (
        SELECT unnest(ARRAY[hashtextextended(ROW(%s)::text COLLATE "C", 0)%s]) AS hash FROM ONLY %s t
      ) hashes GROUP BY 1
      """;

  /**
   * Even planning a query calls functions in the table's indexes (source, {@code
   * RelationGetIndexExpressions}). So a superuser reads as the owner, in a function that no RESET
   * ROLE can leave. An owner need not have the rights to read its own table.
   */
  private static final String AS_OWNER =
      """
      CREATE FUNCTION pg_temp.buckets() RETURNS TABLE (bucket bigint, hashes bigint, total numeric)
        LANGUAGE sql SECURITY DEFINER AS %s;
      """;

  private static final String TO_OWNER =
      """
      SELECT format(concat('ALTER FUNCTION pg_temp.buckets OWNER TO %1$s;',
          CASE WHEN NOT has_schema_privilege(relowner, relnamespace, 'USAGE') THEN 'GRANT USAGE ON SCHEMA %2$s TO %1$s;' END,
          CASE WHEN NOT has_table_privilege(relowner, oid, 'SELECT') THEN 'GRANT SELECT ON %3$s TO %1$s;' END),
        relowner::regrole, relnamespace::regnamespace, oid::regclass)
      FROM pg_class WHERE current_setting('is_superuser')::boolean AND oid =
      """;

  private final Site writer;
  private final Site follower;
  private final String database;
  private final Action catchUp;

  /**
   * Creates it.
   *
   * @param catchUp returns when the follower has all that was committed before
   */
  Comparison(Site writer, Site follower, String database, Action catchUp) {
    this.writer = writer;
    this.follower = follower;
    this.database = database;
    this.catchUp = catchUp;
  }

  List<String> differingTables(StepContext step) throws InterruptedException {
    List<Table> tables = Table.all(writer, database);
    List<String> differing = new ArrayList<>();
    for (int index = 0; index < tables.size(); index++) {
      Table table = tables.get(index);
      step.progress(
          "%s: table %d of %d, %s".formatted(database, index + 1, tables.size(), table.name()));
      if (!isEqual(table, step)) {
        differing.add(table.name());
      }
    }
    return differing;
  }

  private boolean isEqual(Table table, StepContext step) throws InterruptedException {
    Set<String> suspects = differingBuckets(table, step);
    int fruitless = 0;
    while (!suspects.isEmpty() && fruitless < PATIENCE) {
      fruitless = suspects.retainAll(differingBuckets(table, step)) ? 0 : fruitless + 1;
    }
    return suspects.isEmpty();
  }

  private Set<String> differingBuckets(Table table, StepContext step) throws InterruptedException {
    String key =
        table.key().isEmpty()
            ? ""
            : ", hashtextextended(ROW(%s)::text COLLATE \"C\", 1)".formatted(table.key());
    String query = QUERY.formatted(table.columns(), key, table.name());
    Optional<String> onWriter = findSetUp(writer, table, query);
    Optional<String> onFollower = findSetUp(follower, table, query);
    catchUp.run(step);
    Background<List<List<String>>> ofWriter =
        Background.start(() -> buckets(writer, onWriter, query));
    try {
      Set<List<String>> ofFollower = new HashSet<>(buckets(follower, onFollower, query));
      return Sets.symmetricDifference(ofFollower, new HashSet<>(ofWriter.await(Site.LONG))).stream()
          .map(row -> row.get(0))
          .collect(Collectors.toCollection(HashSet::new));
    } catch (SQLException unexpected) {
      throw new IllegalStateException("a site has let the driver's exception through", unexpected);
    } finally {
      ofWriter.cancel();
    }
  }

  /** Empty where the user is no superuser. */
  private Optional<String> findSetUp(Site site, Table table, String query)
      throws InterruptedException {
    return site
        .column(database, TO_OWNER + SqlQuoting.literal(table.name()) + "::regclass")
        .stream()
        .findFirst()
        .map(toOwner -> AS_OWNER.formatted(SqlQuoting.literal(query)) + toOwner + "\n");
  }

  private List<List<String>> buckets(Site site, Optional<String> setUp, String query)
      throws InterruptedException {
    return setUp.isPresent()
        ? site.rowsAfter(database, setUp.get(), "SELECT * FROM pg_temp.buckets()")
        : site.rows(database, query, Site.LONG);
  }
}
