package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what the next switch may leave behind, and only the user can judge. */
final class SwitchWarnings {
  /** Neither pg_dump nor a publication takes their rows. */
  private static final String UNMARKED =
      """
      SELECT name, has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')
      FROM rel WHERE relkind = 'r' AND of_extension AND pg_relation_size(oid) > 0
        AND NOT EXISTS (SELECT FROM pg_extension WHERE rel.oid = ANY (extconfig)) ORDER BY 1
      """;

  private static final String CONTENT =
      "SELECT sum(hashtextextended(ROW(t.*)::text COLLATE \"C\", 0)) FROM ONLY %s t";

  private final Sides sides;
  private final Problems found = new Problems();

  SwitchWarnings(Sides sides) {
    this.sides = sides;
  }

  List<String> all() throws InterruptedException {
    if (!sides.migration().isSwitched()) {
      found.inquire(() -> new KeptPasswords(sides).check(new Problems(), found));
    }
    for (Migration.Copy copy : sides.migration().copies()) {
      // Before the switch these rows are one of the Differences.
      if (sides.migration().isSwitched() && sides.migration().baseline(copy).isPresent()) {
        found.inquire(() -> findUnmovedRows(copy.database()).ifPresent(found::add));
      }
    }
    return found.all();
  }

  /** For a new copy. It includes the differences, so that the user can mend them early. */
  List<String> of(String database) throws InterruptedException {
    ApplicationDifferences.find(sides, List.of(database), found)
        .forEach(one -> found.add(one.text()));
    return found.all();
  }

  /** The follower has what the extension's script has put there. */
  Optional<String> findUnmovedRows(String database) throws InterruptedException {
    List<String> differing = new ArrayList<>();
    for (List<String> row : sides.writer().rows(database, Table.WITH + UNMARKED)) {
      if (!row.get(1).equals("t")) {
        differing.add(row.get(0) + " (not readable)");
      } else if (hasOtherRows(database, row.get(0))) {
        differing.add(row.get(0));
      }
    }
    return differing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%stables of extensions have rows that are not moved: %s. If they are yours, add them again after the switch"
                .formatted(Problems.in(database), Problems.listed(differing)));
  }

  private boolean hasOtherRows(String database, String table) throws InterruptedException {
    String query = CONTENT.formatted(table);
    List<List<String>> content = sides.writer().rows(database, query, Site.LONG);
    return !content.get(0).get(0).isEmpty()
        && (sides.follower().value(database, "SELECT to_regclass(" + literal(table) + ")").isEmpty()
            || !sides.follower().rows(database, query, Site.LONG).equals(content));
  }
}
