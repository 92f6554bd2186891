package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The slots of readers that are no members, such as Debezium or {@code pg_receivewal}. Replicas do
 * not have them, except for the logical ones that Postgres synchronises from version 17 on
 * (documentation, "Replication Slot Synchronization").
 */
public final class ForeignSlots {

  /**
   * Any role may ask this. A slot without a position was never used, or is lost already. Columns
   * that not every version has are read from JSON.
   */
  private static final String QUESTION =
      """
      SELECT true, string_agg(concat_ws(':', slot_name, slot_type,
          pg_size_pretty(greatest(pg_last_wal_replay_lsn() - restart_lsn, 0)),
          (current_setting('hot_standby_feedback')::bool
            AND coalesce(slot.xmin, catalog_xmin) IS NOT NULL)::text), ',' ORDER BY slot_name)
      FROM pg_replication_slots AS slot, to_jsonb(slot) AS later
      WHERE NOT temporary AND restart_lsn IS NOT NULL AND later ->> 'wal_status' IS DISTINCT FROM 'lost'
        AND %s;
      """;

  private static final String OF_PRIMARY = QUESTION.formatted("NOT pg_is_in_recovery()");

  /**
   * A copy is temporary until the slot's reader has passed the point at which the replica began to
   * keep it, and a promotion drops it then (documentation, "Logical Replication Failover").
   */
  private static final String COPIES =
      """
      SELECT coalesce(string_agg(slot_name, ' '), '') FROM pg_replication_slots
      WHERE synced AND NOT temporary AND invalidation_reason IS NULL
        AND current_setting('sync_replication_slots')::bool
      """;

  private static final String FAILOVER =
      """
      SELECT coalesce(string_agg(slot_name, ' '), '') FROM pg_replication_slots
      WHERE failover AND NOT temporary AND invalidation_reason IS NULL
      """;

  private static final String UNREAD_ON_REPLICA =
      QUESTION.formatted(
          "pg_is_in_recovery() AND NOT active AND later ->> 'synced' IS DISTINCT FROM 'true'");

  private final Server server;

  private record Row(String name, boolean logical, String keptWal, boolean holdsVacuum) {
    static Row parse(String text) {
      List<String> fields = Splitter.on(':').splitToList(text);
      return new Row(
          fields.get(0),
          fields.get(1).equals("logical"),
          fields.get(2),
          Boolean.parseBoolean(fields.get(3)));
    }
  }

  public ForeignSlots(Server server) {
    this.server = server;
  }

  /** Those of this node, if it is the primary. */
  public List<Maintenance.Slot> here() throws InterruptedException {
    return server.sql().probeOrFail(OF_PRIMARY).stream()
        .flatMap(this::foreign)
        .map(ForeignSlots::slot)
        .toList();
  }

  /** The same of a member. */
  public List<Maintenance.Slot> of(Member primary) {
    return foreign(ask(primary, OF_PRIMARY)).map(ForeignSlots::slot).toList();
  }

  /** The names of the slots that a replica has ready for its promotion; none if it is silent. */
  public Set<String> copiesOn(Member replica) {
    return names(replica, COPIES);
  }

  /** The names of the slots that are meant to outlast a primary; none if it is silent. */
  public Set<String> failoverSlotsOf(Member primary) {
    return names(primary, FAILOVER);
  }

  private Set<String> names(Member member, String question) {
    if (!new SynchronizedStandbySlots(server).areKept()) {
      return Set.of();
    }
    try {
      return ImmutableSet.copyOf(
          Splitter.on(' ').omitEmptyStrings().split(ask(member, question).get(0)));
    } catch (EnvironmentException unanswered) {
      return Set.of();
    }
  }

  /**
   * Those that nobody reads on a replica. They are not dropped, because a handover back to that
   * node gives their readers what they have missed.
   */
  public List<String> unread(ServerConnection replica) throws SQLException {
    return foreign(replica.tryRow(UNREAD_ON_REPLICA)).map(ForeignSlots::warning).toList();
  }

  private List<String> ask(Member member, String question) {
    try (ServerConnection connection = server.tryProbe(member)) {
      return connection.tryRow(question);
    } catch (SQLException failure) {
      throw new EnvironmentException(
          "asking %s for its slots failed: %s".formatted(member, failure.getMessage()), failure);
    }
  }

  private Stream<Row> foreign(List<String> answer) {
    List<Row> rows =
        Splitter.on(',')
            .omitEmptyStrings()
            .splitToStream(answer.get(1))
            .map(Row::parse)
            .filter(row -> row.logical() || SlotName.instanceOf(row.name()).isEmpty())
            .toList();
    Set<String> members = rows.stream().allMatch(Row::logical) ? Set.of() : ofOtherIds();
    return rows.stream().filter(row -> !members.contains(row.name()));
  }

  /** The slots of members whose ids do not have EC2's form. A cluster on EC2 has none. */
  private Set<String> ofOtherIds() {
    if (SlotName.instanceOf(SlotName.of(server.instanceId())).isPresent()) {
      return Set.of();
    }
    return Stream.concat(
            server.context().cloud().members(server.context().cluster()).keySet().stream(),
            server.poolIds().stream())
        .map(SlotName::of)
        .collect(Collectors.toSet());
  }

  private static Maintenance.Slot slot(Row row) {
    if (row.name().matches(SlotName.MIGRATION_PATTERN)) {
      return new Maintenance.Slot(
          row.name(),
          "a migration loses its slot %s: it then needs 'ec2cluster migrate start' with --copy-again, or after its switch has no way back"
              .formatted(row.name()));
    }
    return new Maintenance.Slot(
        row.name(),
        "the %s replication slot %s stays on the old primary: its reader loses its place, and needs a new slot"
            .formatted(row.logical() ? "logical" : "physical", row.name()));
  }

  /** A standby's feedback includes its slots (source, {@code XLogWalRcvSendHSFeedback}). */
  private static String warning(Row row) {
    return "nobody reads the replication slot %1$s, which keeps %2$s of WAL%3$s: unless its reader comes back to this replica, run SELECT pg_drop_replication_slot('%1$s') there"
        .formatted(
            row.name(),
            row.keptWal(),
            row.holdsVacuum() ? " and holds back the primary's vacuum" : "");
  }
}
