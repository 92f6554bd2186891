package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps a copy of a cluster from doing what the original does to other systems. */
public final class RestoredCopyIsolation {

  /**
   * Prints the statements that undo it, then switches off. A subscription also forgets its slot, or
   * dropping it would drop the original's (documentation, "DROP SUBSCRIPTION"). A user can have a
   * cron.job too, and reading that could run the user's code.
   */
  private static final String SWITCH_OFF =
      """
      SET session_replication_role = replica;
      SET default_transaction_read_only = off;
      SET synchronous_commit = local;
      CREATE TEMPORARY TABLE outward AS
        SELECT format('ALTER SUBSCRIPTION %I DISABLE; ALTER SUBSCRIPTION %1$I SET (slot_name = NONE)', subname) AS stop,
          format('the subscription %I (ALTER SUBSCRIPTION %1$I SET (slot_name = %L); ALTER SUBSCRIPTION %1$I ENABLE)', subname, subslotname) AS what
          FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND subslotname IS NOT NULL
        UNION ALL SELECT format('ALTER FOREIGN DATA WRAPPER %I NO HANDLER', fdwname),
          format('the foreign tables of %I (ALTER FOREIGN DATA WRAPPER %1$I HANDLER %s)', fdwname, fdwhandler::regproc)
          FROM pg_foreign_data_wrapper WHERE fdwhandler <> 0;
      SELECT EXISTS (SELECT FROM pg_class c JOIN pg_roles r ON r.oid = relowner, pg_extension
        WHERE c.oid = to_regclass('cron.job') AND rolsuper AND extname = 'pg_cron') AS has_jobs \\gset
      \\if :has_jobs
      INSERT INTO pg_temp.outward SELECT 'UPDATE cron.job SET active = false',
        format('the jobs of pg_cron (UPDATE cron.job SET active = true WHERE jobid IN (%s))', string_agg(jobid::text, ', '))
        FROM cron.job WHERE active HAVING count(*) > 0;
      \\endif
      SELECT format('in the database %I, %s', current_database(), what) FROM pg_temp.outward;
      SELECT stop FROM pg_temp.outward \\gexec
      """;

  private static final Pattern ARCHIVE =
      Pattern.compile("(?im)^[ \\t]*archive_(?:command|library|cleanup_command)\\b");

  private RestoredCopyIsolation() {}

  /** Changes every database of a running server, and notes how to undo each change. */
  public static void apply(Server copy, StepContext step) throws InterruptedException {
    String script = EveryDatabase.script(copy, SWITCH_OFF);
    for (List<String> row : copy.sql(EveryDatabase.TIMEOUT).rows(script)) {
      step.note("switched off, because this is a copy: " + String.join(" ", row));
    }
  }

  /** Takes the original's archive out of the settings that have come with stopped data. */
  public static void applyToSettings(Server node, Path data, StepContext step) {
    for (String name : List.of("postgresql.conf", "postgresql.auto.conf")) {
      Matcher archive = ARCHIVE.matcher(OwnedFiles.read(data.resolve(name)));
      if (archive.find()) {
        node.files().rewrite(data.resolve(name), archive.replaceAll("#$0"));
        step.note("switched off, because this is a copy: the original's archive in " + name);
      }
    }
  }
}
