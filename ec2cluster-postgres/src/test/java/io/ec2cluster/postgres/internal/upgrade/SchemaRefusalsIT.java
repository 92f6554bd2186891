package io.ec2cluster.postgres.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What in a schema keeps an upgrade from beginning. These checks need no later programs. */
class SchemaRefusalsIT {
  private static final String SCHEMA =
      """
      CREATE EXTENSION pg_trgm; CREATE EXTENSION ltree; CREATE EXTENSION fuzzystrmatch;
      CREATE TABLE t (name text, words tsvector, path ltree);
      CREATE FUNCTION inner_one(text) RETURNS tsvector IMMUTABLE LANGUAGE sql AS $$SELECT to_tsvector('simple', $1)$$;
      CREATE FUNCTION outer_one(text) RETURNS tsvector IMMUTABLE LANGUAGE sql AS 'SELECT public.inner_one($1)';
      CREATE FUNCTION counted(text) RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT length(TO_TSVECTOR('simple', $1))$$;
      CREATE INDEX i_search ON t USING gin (to_tsvector('simple', name));
      CREATE INDEX i_wrapped ON t USING gin (outer_one(name));
      CREATE INDEX i_counted ON t (counted(name));
      CREATE INDEX i_partial ON t (name) WHERE words @@ to_tsquery('simple', 'a');
      CREATE INDEX i_trigrams ON t USING gist (name gist_trgm_ops);
      CREATE INDEX i_tree ON t USING gist (path);
      CREATE INDEX i_sound ON t (soundex(name));
      CREATE INDEX i_plain ON t (lower(name), path);
      CREATE INDEX i_stored ON t USING gin (words);
      """;

  private final TestCluster cluster = new TestCluster();
  private final Node node =
      cluster.node(
          11,
          settings -> settings.settings(Map.of("fsync", "off", "max_locks_per_transaction", "10")));

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  private Server started() {
    var _ = cluster.init(node).orThrow();
    return cluster.server(node);
  }

  @Test
  void indexesAreNamedByTheVersionsBetweenAndByTheirDatabasesLocale() throws InterruptedException {
    Server server = started();
    int version = server.layout().version();
    assumeTrue(version >= 15 && version < 18, "needs a locale provider, and a version before 18");
    cluster.sql(node, "CREATE DATABASE icu TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en'");
    cluster.sql(node, "CREATE DATABASE c TEMPLATE template0 LOCALE 'C'");
    for (String database : new String[] {"icu", "c", "postgres"}) {
      server.sql().administerIn(database, "SET search_path = public;\n" + SCHEMA);
    }

    new MisreadIndexes(server, 17).require();
    assertThat(new MisreadIndexes(server, 17).warning()).isEmpty();
    assertThat(named(new MisreadIndexes(server, 18)))
        .containsOnly(
            "i_search icu",
            "i_wrapped icu",
            "i_counted icu",
            "i_partial icu",
            "i_trigrams icu",
            "i_tree icu",
            "i_tree postgres");
    assertThat(named(new MisreadIndexes(server, 19)))
        .hasSize(10)
        .contains("i_sound icu", "i_sound c", "i_sound postgres");
    assertThat(new MisreadIndexes(server, 18).warning().orElseThrow())
        .endsWith(": public.t.words in the database icu");
  }

  private static Stream<String> named(MisreadIndexes indexes) throws InterruptedException {
    try {
      indexes.require();
      return Stream.empty();
    } catch (RefusedException refused) {
      return Pattern.compile("i_\\w+ in the database \\w+")
          .matcher(String.valueOf(refused.getMessage()))
          .results()
          .map(MatchResult::group)
          .map(found -> found.replace(" in the database", ""));
    }
  }

  @Test
  void aDumpThatWouldFillTheTableOfLocksIsRefusedWithASettingThatIsEnough()
      throws InterruptedException {
    Server server = started();
    LockTable.of(server).requireRoomForDump();
    long room = LockTable.of(server).sessions() * 10;
    server
        .sql(server.startTimeout())
        .rows(
            "SELECT format('CREATE TABLE public.t%%s ()', n) FROM generate_series(1, %d) n \\gexec\n"
                .formatted(room * 4 / 5));

    LockTable locks = LockTable.of(server);

    assertThatThrownBy(locks::requireRoomForDump)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("Set max_locks_per_transaction to 16 ");
    LockTable raised = new LockTable(16, locks.sessions(), locks.held(), "", locks.tables());
    raised.requireRoomForDump();
    assertThat(raised.jobs(8)).isEqualTo(2);
  }
}
