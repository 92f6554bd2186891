package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.postgres.internal.server.EveryDatabase;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the indexes in which a later version would look for other keys than the present one has
 * stored. {@code pg_upgrade} takes them over without a word. The rules come from the sections
 * "Migration" of the release notes of 12 to 19.
 *
 * <p>The upgrade is refused, because a rebuild takes as long as the table is large: during the
 * upgrade all clients would wait for it, and afterwards they would get wrong answers meanwhile.
 */
record MisreadIndexes(Server server, int to) {
  /** Before version 15 the column is missing, and each database uses the C library. */
  private static final String OTHER_PROVIDER =
      "coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') <> 'c'";

  private static final String TEXT_SEARCH = "\\w*to_tsvector|\\w*to_tsquery|ts_lexize|ts_headline";

  private static final String TRIGRAMS = "show_trgm|\\w*similarity\\w*";

  /**
   * Each index with the text of its expressions and of the functions that they call. The index of a
   * partition goes with that of its table.
   */
  private static final String INDEXES =
      """
      SELECT format('%%s in the database %%I', indexrelid::regclass, datname)
      FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_database d ON datname = current_database(),
        LATERAL (SELECT ARRAY(SELECT opcname::text FROM pg_opclass WHERE oid = ANY (indclass)) AS classes,
          CASE WHEN indexprs IS NULL AND indpred IS NULL THEN '' ELSE concat_ws(' ',
            pg_get_expr(indexprs, indrelid), pg_get_expr(indpred, indrelid),
            (SELECT string_agg(pg_get_functiondef(refobjid), ' ') FROM pg_depend
              WHERE classid = 'pg_class'::regclass AND objid = indexrelid AND refclassid = 'pg_proc'::regclass))
          END AS code) AS made
      WHERE indexrelid >= 16384 AND indisvalid AND NOT relispartition AND relpersistence <> 't' AND (%s) ORDER BY 1;
      """;

  private static final String STORED_VECTORS =
      """
      SELECT format('%%s.%%I in the database %%I', attrelid::regclass, attname, datname)
      FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_database d ON datname = current_database()
      WHERE atttypid = 'tsvector'::regtype AND relkind IN ('r', 'm', 'p') AND NOT relispartition AND %s ORDER BY 1;
      """
          .formatted(OTHER_PROVIDER);

  private static final int FOLDS_LTREE = 180002;

  /** Refuses the upgrade if there is such an index. */
  void require() throws InterruptedException {
    List<String> rules = rules();
    List<String> found =
        rules.isEmpty() ? List.of() : find(INDEXES.formatted(String.join(" OR ", rules)));
    if (!found.isEmpty()) {
      throw new RefusedException(
          "PostgreSQL %d would miss rows in these indexes, because it computes their keys in another way: %s. Nothing was changed. Save what pg_get_indexdef() says of each, drop them, upgrade, and create them again. 'ec2cluster migrate' builds them anew while the old version serves"
              .formatted(to, listed(found)));
    }
  }

  /** An index of such a column agrees with the column. Only its owner knows how to compute that. */
  Optional<String> warning() throws InterruptedException {
    List<String> found = changesTextSearch() ? find(STORED_VECTORS) : List.of();
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "warning: PostgreSQL %d may split text outside ASCII into other words. After the upgrade, compute the stored values of these columns again: %s"
                .formatted(to, listed(found)));
  }

  /** SQL conditions for a row of {@link #INDEXES}. */
  private List<String> rules() {
    List<String> rules = new ArrayList<>();
    if (passes(12)) {
      // The result is no longer indented.
      rules.add(calls("xpath"));
    }
    if (passes(14)) {
      // Discarded words are parsed in another way.
      rules.add(calls("to_tsquery|websearch_to_tsquery"));
    }
    if (changesTextSearch()) {
      rules.add(
          "%s AND (classes && '{gin_trgm_ops,gist_trgm_ops}' OR %s OR (indexprs IS NOT NULL AND 0 = ANY (indkey) AND 'tsvector_ops' = ANY (classes)))"
              .formatted(OTHER_PROVIDER, calls(TEXT_SEARCH + "|" + TRIGRAMS)));
    }
    if (to >= 18) {
      // 18.2 folds the case of labels by the database's locale (source, ltree_crc32_sz).
      rules.add(
          "current_setting('server_version_num')::int < %d AND classes && '{gist_ltree_ops,gist__ltree_ops}' AND (%s OR (pg_encoding_max_length(encoding) > 1 AND datctype NOT IN ('C', 'POSIX')))"
              .formatted(FOLDS_LTREE, OTHER_PROVIDER));
    }
    if (passes(19)) {
      // fuzzystrmatch treats letters outside ASCII in another way.
      rules.add(calls("(text_)?soundex|d?metaphone(_alt)?|difference"));
    }
    return rules;
  }

  /** 18 takes lower case from the database's locale provider, and 19 also what a letter is. */
  private boolean changesTextSearch() {
    return passes(18) || passes(19);
  }

  private boolean passes(int version) {
    return server.layout().version() < version && version <= to;
  }

  private static String calls(String functions) {
    return "code ~* E'%s'".formatted(("\\m(" + functions + ")\"?\\s*\\(").replace("\\", "\\\\"));
  }

  private List<String> find(String query) throws InterruptedException {
    return server.sql(EveryDatabase.TIMEOUT).rows(EveryDatabase.script(server, query)).stream()
        .map(row -> String.join(" ", row))
        .toList();
  }

  private static String listed(List<String> names) {
    return names.stream().map(SafeText::printable).collect(Collectors.joining(", "));
  }
}
