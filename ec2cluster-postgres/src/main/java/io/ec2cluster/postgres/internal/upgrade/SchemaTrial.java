package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives empty data of the new version the running server's roles and schemas, as {@code pg_upgrade}
 * will. Its {@code --check} does not, so a view of a removed column or a role with a removed
 * setting would show only once the primary has stopped.
 */
record SchemaTrial(PgUpgrade trial) {
  /** Only with --clean does the dump have the settings of the databases that initdb makes. */
  private static final List<String> DUMP =
      List.of(
          "--file=schema.sql",
          "--binary-upgrade",
          "--schema-only",
          "--quote-all-identifiers",
          "--clean",
          "--if-exists",
          "--no-tablespaces",
          "--no-subscriptions",
          "--no-sync",
          "--lock-wait-timeout=30000");

  /**
   * The superuser cannot drop itself. The script ends its server even if this process is killed.
   */
  private static final String RESTORE =
      """
      sed -i '1,/^ALTER ROLE /{/^DROP ROLE /d}' schema.sql
      trap '"$0"/pg_ctl stop -s -D new -m immediate' EXIT
      "$0"/pg_ctl start -s -w -D new -l log -o "$2 -b -F -p 5432 -k $1 --listen_addresses=" || { tail -n 5 log >&2; exit 1; }
      "$0"/psql -Xq -v ON_ERROR_STOP=1 -h "$1" -p 5432 -d postgres -o /dev/null -f schema.sql
      """;

  private static final Pattern ERROR = Pattern.compile("psql:schema\\.sql:(\\d++): ERROR: ++(.*)");

  /** Prints the dump's headings above a line. The statement itself may hold a password. */
  private static final String HEADINGS =
      """
      NR > line { exit }
      /^-- Database .* dump$/ { database = "database " substr($0, 13, length($0) - 17) ", " }
      /^-- (Name: |Roles|Role memberships|User Config )/ { object = substr($0, 4) }
      END { print database object }
      """;

  void require() throws InterruptedException {
    Server next = trial.next();
    ServerPrograms programs = next.programs();
    programs.require(
        inFolder(next.sql().client("pg_dumpall", ServerConnection.DATABASE, DUMP)),
        "dumping the schema");
    try (TemporaryFolder temporary = new TemporaryFolder(next)) {
      List<String> script =
          List.of(
              "/bin/sh",
              "-c",
              RESTORE,
              next.layout().binDirectory().toString(),
              temporary.path().toString(),
              trial.serverOptions(temporary, "new", trial.smallSettings().ofNew()));
      Command restore = inFolder(programs.as(script).withoutInherited("PG").withWholeOutput());
      CommandResult result = programs.run(restore);
      Matcher error = ERROR.matcher(result.errors());
      if (!result.succeeded() && error.find()) {
        throw new RefusedException(
            "PostgreSQL %d does not take the schema: %s (%s). Change or drop that"
                .formatted(next.layout().version(), error.group(2), placeOf(error.group(1))));
      }
      ServerPrograms.require(restore, "trying the schema", result);
    }
  }

  private String placeOf(String line) throws InterruptedException {
    ServerPrograms programs = trial.next().programs();
    List<String> search = List.of("awk", "-v", "line=" + line, HEADINGS, "schema.sql");
    return programs.run(inFolder(programs.as(search))).output().strip();
  }

  private Command inFolder(Command command) {
    return command
        .withEnvironment(trial.sessions())
        .withEnvironment(Map.of("LC_ALL", "C"))
        .in(trial.folder())
        .within(PgUpgrade.TIMEOUT);
  }
}
