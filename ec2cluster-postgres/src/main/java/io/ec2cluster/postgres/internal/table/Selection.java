package io.ec2cluster.postgres.internal.table;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which of the staged rows come back, before any table is written, and counts the outcomes.
 * It knows rows only by their numbers, so the superuser can work across the tables of all owners.
 *
 * <p>{@code links} says which row refers to which; the parent 0 stands for one that exists nowhere.
 * {@code left_out} has the rows that stay away, each with the number of its outcome.
 */
final class Selection {
  /** How a statement begins that adds links. A child cannot exist without a binding parent. */
  static final String LINK = "INSERT INTO ec2cluster_work.links (outcome, binding, parent, child)";

  /**
   * Hands marks down from parents to children, level by level. A recursive query would keep every
   * row in memory. The plan has to use the indexes, or each level would read all links.
   */
  private static final String HAND_DOWN =
      """
      SET LOCAL enable_seqscan = off; SET LOCAL enable_hashjoin = off; SET LOCAL enable_mergejoin = off;
      DO $$ DECLARE level int := 0; BEGIN LOOP
        INSERT INTO ec2cluster_work.%1$s SELECT child, link.outcome, level + 1
          FROM ec2cluster_work.%1$s, LATERAL (SELECT * FROM ec2cluster_work.links WHERE parent = id AND binding OFFSET 0) link
          WHERE depth = level ON CONFLICT DO NOTHING;
        EXIT WHEN NOT FOUND;
        level := level + 1;
      END LOOP; END $$;
      SET LOCAL enable_seqscan = on; SET LOCAL enable_hashjoin = on; SET LOCAL enable_mergejoin = on;
      ANALYZE ec2cluster_work.%1$s;
      """;

  private static final String TOTALS =
      """
      SELECT outcome, sum(amount) AS amount FROM (
        TABLE ec2cluster_work.counted UNION ALL SELECT outcome, count(*) FROM ec2cluster_work.left_out GROUP BY 1) parts GROUP BY 1
      """;

  /** The numbers of the rows that should come back and cannot, with the reason for each. */
  static final String SKIPPED =
      "(SELECT id, reason FROM ec2cluster_work.left_out JOIN ec2cluster_work.reasons USING (outcome)) skipped";

  /** A note, of which the number of rows is the middle. */
  private record Outcome(String before, String after, boolean evenIfNone) {}

  private final Sandbox sandbox;
  private final StringBuilder reasons = new StringBuilder("(NULL, NULL)");
  private final List<Outcome> outcomes = new ArrayList<>();
  private final Set<Integer> skips = new HashSet<>();

  Selection(Sandbox sandbox) {
    this.sandbox = sandbox;
    sandbox.privateTable("links", "outcome int, binding boolean, parent bigint, child bigint");
    sandbox.privateTable("counted", "outcome int, amount bigint");
    for (String marks : List.of("reached", "left_out")) {
      sandbox.privateTable(marks, "id bigint PRIMARY KEY, outcome int, depth int DEFAULT 0");
      sandbox.asSuperuser("CREATE INDEX ON ec2cluster_work.%s (depth);".formatted(marks));
    }
    sandbox.asSuperuser("INSERT INTO ec2cluster_work.left_out (id, outcome) VALUES (0, 0);");
  }

  void admit(String role) {
    sandbox.grant(
        "SELECT, INSERT",
        "ec2cluster_work.links, ec2cluster_work.counted, ec2cluster_work.left_out",
        role);
  }

  /** The condition that the staged row with this alias has not been left out. */
  static String isChosen(String row) {
    return "NOT EXISTS (SELECT FROM ec2cluster_work.left_out WHERE left_out.id = %s.ec2cluster_id)"
        .formatted(row);
  }

  /** Returns the number of a new outcome. */
  int outcome(String before, String after, boolean evenIfNone) {
    outcomes.add(new Outcome(before, after, evenIfNone));
    return outcomes.size();
  }

  /** Returns the number of a new outcome for rows that should come back, and cannot. */
  int skip(Table table, String why) {
    int outcome =
        outcome("skipped: ", " rows of %s, because %s".formatted(table.name(), why), false);
    skips.add(outcome);
    reasons.append(", (%d, %s)".formatted(outcome, literal(why)));
    return outcome;
  }

  /** The statement that leaves out the rows whose numbers a query gives. */
  static String leaveOut(int outcome, String query) {
    return "INSERT INTO ec2cluster_work.left_out (id, outcome) SELECT *, %d FROM (%s) found ON CONFLICT DO NOTHING"
        .formatted(outcome, query);
  }

  /** The statement that counts what follows FROM. */
  static String count(int outcome, String rows) {
    return "INSERT INTO ec2cluster_work.counted SELECT %d, count(*) FROM %s"
        .formatted(outcome, rows);
  }

  /** Comes once all links are there. */
  void indexLinks() {
    sandbox.asSuperuser(
        "CREATE INDEX ON ec2cluster_work.links (parent); CREATE INDEX ON ec2cluster_work.links (child); ANALYZE ec2cluster_work.links;");
  }

  /** Fills {@code reached} with the rows of these queries, and all that hang on them. */
  void reachFrom(List<String> queries) {
    queries.forEach(
        query -> sandbox.asSuperuser("INSERT INTO ec2cluster_work.reached (id) " + query + ";"));
    sandbox.asSuperuser(HAND_DOWN.formatted("reached"));
  }

  /** Leaves out every row that cannot exist without one that is left out. */
  void leaveOutOrphans() {
    sandbox.asSuperuser(HAND_DOWN.formatted("left_out"));
  }

  /** Comes after the last {@link #skip}, and before {@link #SKIPPED} is used. */
  void close() {
    sandbox.privateTable("reasons", "outcome int, reason text");
    sandbox.asSuperuser("INSERT INTO ec2cluster_work.reasons VALUES " + reasons + ";");
  }

  /** Comes after the last {@link #count}. */
  void print() {
    sandbox.asSuperuser(Database.print(TOTALS));
  }

  /** Reports what the transaction has printed. Skipped rows are missing from the result. */
  void report(List<Database.Row> printed, StepContext step) {
    var totals =
        printed.stream()
            .collect(Collectors.toMap(row -> row.number("outcome"), row -> row.number("amount")));
    for (int place = 0; place < outcomes.size(); place++) {
      Outcome outcome = outcomes.get(place);
      long amount = totals.getOrDefault(place + 1L, 0L);
      String line = outcome.before() + amount + outcome.after();
      if (amount > 0 && skips.contains(place + 1)) {
        step.notDone(line);
      } else if (amount > 0 || outcome.evenIfNone()) {
        step.note(line);
      }
    }
  }
}
