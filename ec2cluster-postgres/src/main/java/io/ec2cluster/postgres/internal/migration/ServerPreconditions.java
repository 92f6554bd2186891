package io.ec2cluster.postgres.internal.migration;

import java.util.List;

/** What a migration needs of the two servers as a whole. */
final class ServerPreconditions {
  private static final int OLDEST = 12;

  /** The default of max_sync_workers_per_subscription. Each has a worker, a sender and a slot. */
  private static final int FOR_FIRST_COPY = 2;

  /**
   * A condition on pg_replication_slots: the slot of a migration, or of a table that is being
   * copied.
   */
  static final String OUR_SLOT =
      "(starts_with(slot_name, '" + Migration.PREFIX + "') OR slot_name ~ '^pg_[0-9]+_sync_')";

  private static final String OTHER_SLOTS =
      "count(*) FROM pg_replication_slots WHERE NOT " + OUR_SLOT;
  private static final String OTHER_SENDERS =
      "count(*) FROM pg_stat_replication WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = pid AND "
          + OUR_SLOT
          + ")";
  private static final String OTHER_SUBSCRIPTIONS =
      "count(*) FROM pg_subscription WHERE NOT starts_with(subname, '" + Migration.PREFIX + "')";

  private final Site source;
  private final Site target;
  private final Problems problems;

  ServerPreconditions(Sides sides, Problems problems) {
    this.source = sides.source();
    this.target = sides.target();
    this.problems = problems;
  }

  /** The databases that move if none is named. */
  static List<String> databases(Site source) throws InterruptedException {
    return source.column(
        Site.MAINTENANCE,
        "SELECT datname FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1', 'rdsadmin') ORDER BY 1");
  }

  /** Without these, the other checks make no sense. */
  void checkKind() throws InterruptedException {
    int version = source.version();
    if (version < OLDEST || version > target.version()) {
      problems.add(
          "the source has Postgres %d and this cluster %d".formatted(version, target.version()),
          "The source needs at least %d, and this cluster at least the source's version"
              .formatted(OLDEST));
    }
    if (source.holds("pg_is_in_recovery()")) {
      problems.add("the source is a replica", "Give --from the address of its primary");
    }
    if (source.system().equals(target.system())) {
      problems.add(
          "the source has the system identifier of this cluster, so it is this cluster or a physical copy",
          "Run the command on the primary of a newly founded cluster");
    }
  }

  void checkFence() throws InterruptedException {
    if (!source.holds("pg_has_role('pg_signal_backend', 'USAGE')")) {
      problems.add(
          "the source's user cannot end other sessions",
          "Run GRANT pg_signal_backend TO " + user());
      problems
          .script()
          .add(
              Site.MAINTENANCE,
              "The switch ends the clients' sessions",
              List.of("GRANT pg_signal_backend TO " + user()));
    }
    new StandbyCatchUp(source).checkVisible(problems);
  }

  void checkMaintenanceDatabase() throws InterruptedException {
    problems.add(
        "the source's database 'postgres' cannot be moved, and has tables",
        source.column(Site.MAINTENANCE, Table.WITH + "SELECT name FROM tab ORDER BY 1"),
        "Rename it and create an empty one, or leave it behind by naming the others with 'ec2cluster migrate start --database'");
  }

  void checkReplication(int databases) throws InterruptedException {
    boolean replicates =
        source.holds(
            "EXISTS (SELECT FROM pg_roles WHERE rolname = current_user AND (rolsuper OR rolreplication) OR rolname = 'rds_replication' AND pg_has_role(oid, 'USAGE'))");
    if (!replicates) {
      problems.add(
          "the source's user cannot replicate",
          "Run ALTER ROLE %1$s REPLICATION, or on RDS GRANT rds_replication TO %1$s"
              .formatted(user()));
      problems
          .script()
          .add(
              Site.MAINTENANCE,
              "The user has to replicate. Outside RDS, a superuser may have to run this",
              List.of(
                  source.holds("to_regrole('rds_replication') IS NULL")
                      ? "ALTER ROLE " + user() + " REPLICATION"
                      : "GRANT rds_replication TO " + user()));
    }
    checkPublisher(source, databases + FOR_FIRST_COPY);
    checkSubscriber(target, databases + FOR_FIRST_COPY);
  }

  void checkWayBack(int databases) throws InterruptedException {
    if (!source.isSuperuser()) {
      problems.add(
          "the source's user is no superuser, so the source cannot subscribe to this cluster",
          "Use a superuser, or leave --reverse out");
    }
    checkPublisher(target, databases);
    checkSubscriber(source, databases);
  }

  /** The limits are those of the documentation, "Logical Replication", "Configuration Settings". */
  private void checkPublisher(Site site, int needed) throws InterruptedException {
    if (!site.holds("current_setting('wal_level') = 'logical'")) {
      problems.add(
          site.name() + " does not have wal_level = logical",
          "Set it there and restart; on RDS the parameter is rds.logical_replication");
    }
    if (site.holds("strpos(current_setting('synchronous_standby_names'), '*') > 0")) {
      problems.add(
          site.name()
              + " has * in synchronous_standby_names, so a subscription could hold up its commits, or confirm them in place of a replica",
          "List the replicas by name there");
    }
    checkAtLeast(site, "max_replication_slots", needed + site.number(OTHER_SLOTS));
    checkAtLeast(site, "max_wal_senders", needed + site.number(OTHER_SENDERS));
  }

  private void checkSubscriber(Site site, int own) throws InterruptedException {
    int needed = own + site.number(OTHER_SUBSCRIPTIONS);
    checkAtLeast(site, "max_logical_replication_workers", needed);
    checkAtLeast(site, "max_worker_processes", needed + 1);
    boolean hasOwnLimit =
        site.holds("current_setting('max_active_replication_origins', true) IS NOT NULL");
    checkAtLeast(
        site, hasOwnLimit ? "max_active_replication_origins" : "max_replication_slots", needed);
  }

  private void checkAtLeast(Site site, String setting, int needed) throws InterruptedException {
    int found = site.number("current_setting('" + setting + "')");
    if (found < needed) {
      problems.add(
          "%s has %s = %d".formatted(site.name(), setting, found),
          "Raise it to %d or more, and restart".formatted(needed));
    }
  }

  private String user() throws InterruptedException {
    return source.value(Site.MAINTENANCE, "SELECT quote_ident(current_user)");
  }
}
