package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets the agent of a source of ours lift the fence of a switch that has died, even if the new
 * cluster is gone. The lease is one row on the source. The agent deletes it when it reopens, and
 * the command makes it permanent before it decides, so only one of the two happens. Unlike the
 * orders it is logged, because a replica inherits the fence.
 *
 * <p>If the new cluster's primary dies just then, its successor cannot tell whether clients were
 * let in. So it completes the switch, which is safe if it has every row and the fence has never
 * been lifted. The lease proves the latter.
 */
final class FenceLease {
  static final String NAME = "fence";
  private static final String TABLE = OrderTable.SCHEMA + "." + NAME;

  /** Time for a command that is alive to call the switch off itself. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The key of the record that names a lease behind whose fence the last row has arrived. */
  static final String DRAINED = "switch.drained";

  private static final String PERMANENT =
      "UPDATE " + TABLE + " SET holder = NULL, expires = 'infinity'";

  private static final String GRANT =
      """
      CREATE TABLE %1$s AS SELECT pg_backend_pid() AS holder, now() + interval '%2$d s' AS expires, %3$s::text[] AS opening,
        %4$s::text AS attempt, false AS inherited;
      ALTER TABLE %1$s REPLICA IDENTITY FULL, ENABLE ROW LEVEL SECURITY
      """;

  /**
   * The agent's part. The session of a killed command ends at once; that of a dead node lingers.
   */
  static final String LIFT_IF_ABANDONED =
      """
      SET TRANSACTION READ WRITE; SET LOCAL synchronous_commit = local;
      DO $$ DECLARE statements text[]; statement text; BEGIN
        DELETE FROM %s WHERE expires < now() OR holder NOT IN (SELECT pid FROM pg_stat_activity) RETURNING opening INTO statements;
        IF FOUND THEN
          FOREACH statement IN ARRAY statements LOOP EXECUTE statement; END LOOP;
          DELETE FROM %2$s;
          INSERT INTO %2$s VALUES (0, 'RESUME', '', '', '', 0, now() + interval '1 min', false, '');
        END IF;
      EXCEPTION WHEN undefined_table OR invalid_schema_name THEN NULL;
      END $$
      """
          .formatted(TABLE, OrderTable.TABLE);

  private final Site source;
  private final Migration fencing;

  FenceLease(Site source, Migration fencing) {
    this.source = source;
    this.fencing = fencing;
  }

  /** On the way back the writer has the record, from which its agent knows enough. */
  private boolean applies() {
    return fencing.sourceCluster().isPresent() && !fencing.isSwitched();
  }

  /** Comes before the fence, and needs the schema of the {@link OrderTable}. */
  void acquire(Duration deadline) throws InterruptedException {
    if (applies()) {
      source.execute(
          Site.MAINTENANCE,
          GRANT.formatted(
              TABLE,
              deadline.plus(GRACE).toSeconds(),
              SqlQuoting.array(fencing.copies().stream().map(this::opening).toList()),
              literal(attempt())));
    }
  }

  private String attempt() {
    return fencing.name() + " " + fencing.revision();
  }

  /** What to record once the new cluster has everything; empty if there is no lease. */
  Optional<Migration> drained() {
    return applies() ? Optional.of(fencing.with(DRAINED, attempt())) : Optional.empty();
  }

  private String opening(Migration.Copy copy) {
    Fence fence = new Fence(source, copy.database());
    return fencing.method() == Migration.Method.OFFLINE
        ? fence.reopening(fencing.access(copy))
        : fence.opening(fencing.access(copy));
  }

  /** Returns only if the fence has stood all the time, and no agent of the source will lift it. */
  void makePermanent(TimeLimit limit, StepContext step) throws InterruptedException {
    if (applies()) {
      if (source.rows(Site.MAINTENANCE, PERMANENT + " RETURNING 1").isEmpty()) {
        throw new RefusedException(
            "the source's agent has reopened it, because this command was late or had lost its session: repeat the command");
      }
      new StandbyCatchUp(source).awaitCommitted(limit, step);
    }
  }

  /** The same for a successor in the new cluster. Returns false if the switch was called off. */
  boolean inherit(TimeLimit limit, StepContext step) throws InterruptedException {
    boolean stands =
        !onDrained(PERMANENT + ", inherited = true WHERE attempt = %s RETURNING 1").isEmpty();
    if (stands) {
      new StandbyCatchUp(source).awaitCommitted(limit, step);
    }
    return stands;
  }

  /** Keeps a successor from completing the switch. Returns false if one has begun to. */
  boolean callOff() throws InterruptedException {
    return !onDrained(
            "UPDATE "
                + TABLE
                + " SET attempt = CASE WHEN inherited THEN attempt END WHERE attempt = %s RETURNING inherited")
        .contains("t");
  }

  private List<String> onDrained(String statement) throws InterruptedException {
    Optional<String> attempt = fencing.find(DRAINED);
    return attempt.isPresent()
            && source
                .column(Site.MAINTENANCE, AgentOrders.TRUSTED.formatted(OrderTable.SCHEMA))
                .contains(NAME)
        ? source.column(Site.MAINTENANCE, statement.formatted(literal(attempt.get())))
        : List.of();
  }

  /** Keeps the agent from altering the databases at the same time as the caller. */
  void release() throws InterruptedException {
    if (applies()) {
      source.execute(Site.MAINTENANCE, "DROP TABLE IF EXISTS " + TABLE);
    }
  }
}
