package io.ec2cluster.postgres.internal.hba;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@link HbaLine} accepts, a real server loads. */
@Tag("ci")
class HbaLineIT {
  private static final String SIGNS = " \t,\"#=/:.@+\\?%-019ax";
  private static final String PATTERN_SIGNS = "ab19^$.*+?|()[]{},-\\d:";

  private final TestCluster cluster = new TestCluster();
  private final Random random = new Random(1);

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void serverLoadsEveryMistypedLineThatIsAccepted() throws IOException {
    Node node = cluster.node(11);
    assertThat(cluster.init(node).outcome()).isEqualTo(Outcome.DONE);
    int version = Integer.parseInt(cluster.sql(node, "SHOW server_version_num;")) / 10000;
    List<String> lines = new ArrayList<>(HbaLineTest.RIGHT);
    Stream.generate(this::mistyped)
        .limit(5_000)
        .filter(line -> accepts(line, text -> HbaLine.parse(text).requireVersion(version)))
        .forEach(line -> lines.add(HbaLine.parse(line).text()));
    List<String> patterns =
        Stream.generate(this::pattern)
            .limit(10_000)
            .filter(text -> accepts(text, it -> NamePattern.require(new Token("/" + it, true))))
            .distinct()
            .toList();

    Files.write(node.data().resolve("pg_hba.conf"), lines);
    Files.write(node.data().resolve("patterns"), patterns);

    assertThat(lines).hasSizeBetween(500, 4_500);
    assertThat(
            cluster
                .sql(node, "SELECT line_number FROM pg_hba_file_rules WHERE type IS NULL;")
                .lines()
                .map(number -> lines.get(Integer.parseInt(number) - 1)))
        .isEmpty();
    assertThat(cluster.sql(node, "SELECT count(*) FROM pg_hba_file_rules;"))
        .isEqualTo(String.valueOf(lines.size()));
    assertThat(patterns).hasSizeGreaterThan(500);
    // Every version compiles them as the later ones do in pg_hba.conf.
    assertThat(
            cluster.sql(
                node,
                """
                CREATE FUNCTION compiles(p text) RETURNS boolean LANGUAGE plpgsql AS $$
                BEGIN PERFORM '' ~ p; RETURN true;
                EXCEPTION WHEN invalid_regular_expression THEN RETURN false; END $$;
                SELECT p FROM unnest(string_to_array(pg_read_file('patterns'), chr(10))) p
                WHERE NOT compiles(p);
                """))
        .isEmpty();
  }

  private String mistyped() {
    StringBuilder line =
        new StringBuilder(HbaLineTest.RIGHT.get(random.nextInt(HbaLineTest.RIGHT.size())));
    for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
      int at = random.nextInt(line.length());
      line.replace(at, at + random.nextInt(3), random.nextBoolean() ? "" : sign(SIGNS));
    }
    return line.toString();
  }

  private String pattern() {
    return Stream.generate(() -> sign(PATTERN_SIGNS))
        .limit(1L + random.nextInt(7))
        .collect(Collectors.joining());
  }

  private String sign(String signs) {
    return String.valueOf(signs.charAt(random.nextInt(signs.length())));
  }

  private static boolean accepts(String text, Consumer<String> check) {
    try {
      check.accept(text);
      return true;
    } catch (InvalidHbaLineException wrong) {
      return false;
    }
  }
}
