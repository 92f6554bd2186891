package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.FailoverSlots;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The slots that a former primary kept for its replicas and for migrations. On a standby nobody
 * reads them, but they still hold back the log (documentation, "Replication Slots"). Slots with
 * other names may belong to a backup tool and are kept.
 */
public final class FormerPrimarySlots {
  private static final String ORIGINALS =
      """
      SELECT slot_name FROM pg_replication_slots
      WHERE failover AND NOT synced AND NOT active AND current_setting('sync_replication_slots')::bool;
      """;

  /**
   * A migration copies again after a change of primary, and never returns to its slots. Those of
   * tables that were being copied are its own if no other subscription reads their database.
   */
  private static final String OF_MIGRATIONS =
      """
      WITH slot AS (
        SELECT *, slot_name ~ '%s' AS ours, slot_name ~ '^pg_[0-9]+_sync_' AS of_table
        FROM pg_replication_slots WHERE slot_type = 'logical')
      SELECT slot_name FROM slot WHERE pg_is_in_recovery() AND NOT active AND (ours OR of_table AND database IN (
        SELECT database FROM slot GROUP BY database HAVING bool_or(ours) AND bool_and(ours OR of_table)));
      """
          .formatted(SlotName.MIGRATION_PATTERN);

  private static final String OF_PRIMARY =
      "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots WHERE failover";

  /**
   * A copy lasts only if the primary's slot needs no older catalog rows than this server has kept
   * for some slot (source, {@code GetOldestSafeDecodingTransactionId}). Without the temporary slot,
   * that would be so only after the reader has read on. The function fails while the server's own
   * worker runs, which then makes the copies.
   */
  private static final String REPLACE =
      """
      SELECT pg_copy_logical_replication_slot(slot_name, 'ec2cluster_horizon', true, 'pgoutput')
      FROM (SELECT slot_name FROM pg_replication_slots WHERE slot_name = ANY (%1$s) AND invalidation_reason IS NULL
        ORDER BY age(catalog_xmin) DESC LIMIT 1) oldest;
      SELECT pg_drop_replication_slot(name) FROM unnest(%1$s) name;
      DO $$ BEGIN FOR attempt IN 1..30 LOOP
        BEGIN PERFORM pg_sync_replication_slots(); EXCEPTION WHEN OTHERS THEN NULL; END;
        EXIT WHEN %1$s <@ ARRAY(SELECT slot_name::text FROM pg_replication_slots WHERE NOT temporary);
        PERFORM pg_sleep(0.1);
      END LOOP; END $$;
      """;

  private final Server server;
  private final Supplier<Assignment> assignment;

  public FormerPrimarySlots(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public Step step() {
    return Step.named("drop the slots of a former primary")
        .description("Let this replica keep no WAL for those who follow the primary")
        .doneIf(() -> slots().isEmpty())
        .action(this::drop);
  }

  private void drop(StepContext step) throws InterruptedException {
    replaceByCopies(failedOver(), step);
    List<String> slots = slots();
    if (!slots.isEmpty()) {
      server
          .sql()
          .rows(
              "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT"
                  + " active AND slot_name IN ('"
                  + String.join("', '", slots)
                  + "');");
      step.note(
          "dropped the slots that this node had while it was the primary: "
              + String.join(", ", slots));
    }
  }

  private void replaceByCopies(List<String> slots, StepContext step) throws InterruptedException {
    if (slots.isEmpty()) {
      return;
    }
    try {
      server.sql().rows(REPLACE.formatted(SqlQuoting.array(slots)));
    } catch (EnvironmentException outdated) {
      step.note(
          "this node gets the failover slots when their readers read on: " + outdated.getMessage());
    }
  }

  private List<String> slots() throws InterruptedException {
    return Stream.of(ofReplicas(), failedOver(), names(OF_MIGRATIONS))
        .flatMap(List::stream)
        .toList();
  }

  /** The first column of an answer; nothing if there is none. */
  private List<String> names(String question) throws InterruptedException {
    return server.sql().probe(question).answer().orElse(List.of()).stream()
        .map(row -> row.get(0))
        .toList();
  }

  /**
   * Logical slots that the new primary has taken over. While one of them is here, no slot is
   * synchronised (source, {@code synchronize_one_slot}).
   */
  private List<String> failedOver() throws InterruptedException {
    if (!FailoverSlots.existIn(server.layout().version())) {
      return List.of();
    }
    List<String> own = names(ORIGINALS);
    if (own.isEmpty()) {
      return List.of();
    }
    try (ServerConnection connection = server.tryOpen(assignment.get().primary())) {
      List<String> there = Splitter.on(' ').splitToList(connection.tryRow(OF_PRIMARY).get(0));
      return own.stream().filter(there::contains).toList();
    } catch (SQLException unknown) {
      // The slot here may be the only one.
      return List.of();
    }
  }

  private List<String> ofReplicas() throws InterruptedException {
    List<String> found =
        names(
            "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT"
                + " active AND NOT temporary;");
    if (found.stream().allMatch(slot -> SlotName.instanceOf(slot).isPresent())) {
      return found;
    }
    List<String> members = members();
    return found.stream()
        .filter(slot -> SlotName.instanceOf(slot).isPresent() || members.contains(slot))
        .toList();
  }

  /**
   * Instance ids that do not have EC2's form are known from the primary's record and the replica
   * pool.
   */
  private List<String> members() {
    Assignment now = assignment.get();
    return Stream.concat(
            Stream.of(now.primary().instanceId(), server.instanceId()), server.poolIds().stream())
        .map(SlotName::of)
        .toList();
  }
}
