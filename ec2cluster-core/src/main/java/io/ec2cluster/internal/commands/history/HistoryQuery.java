package io.ec2cluster.internal.commands.history;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The command {@code history}. */
public final class HistoryQuery {
  public static final String OPERATION = "history";

  /** One long command would push the results of all others off the screen. */
  private static final int WIDEST = 50;

  /**
   * What the command answers.
   *
   * @param entries the newest first
   */
  public record Changes(List<HistoryEntry> entries) {}

  private HistoryQuery() {}

  public static Query<NoSettings> of(EngineModule engine) {
    return new Query<>(
        OPERATION,
        "Show who has changed what and when, and for how long writes have stopped",
        NoSettings.class,
        (context, options) -> answer(context, engine));
  }

  private static Query.Answer answer(OperationContext context, EngineModule engine) {
    if (!History.isKept(context, engine)) {
      throw new UsageException(
          "no history is kept, because the configuration uses no DynamoDB table: set 'coordination: {provider: dynamodb}' on every node, run 'ec2cluster coordination create', and let the nodes read and write it");
    }
    Optional<String> cluster = History.findCluster(context, engine);
    List<HistoryEntry> entries = History.of(context, engine, cluster).list();
    String none =
        "no change has been recorded yet%s\n"
            .formatted(cluster.map(" for the cluster '%s'"::formatted).orElse(""));
    return new Query.Answer(new Changes(entries), entries.isEmpty() ? none : text(entries), 0);
  }

  private static String text(List<HistoryEntry> entries) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WHEN", "WHO", "NODE", "WHAT", "WITHOUT WRITES", "RESULT"));
    for (HistoryEntry entry : entries) {
      rows.add(
          List.of(
              entry.at().toString(),
              entry.who(),
              entry.node().orElse("-"),
              SafeText.plain(entry.what(), WIDEST),
              entry.withoutWrites().orElse("-"),
              entry.ending() + entry.cause().map(". Cause: "::concat).orElse("")));
    }
    return TextTable.of(rows);
  }
}
