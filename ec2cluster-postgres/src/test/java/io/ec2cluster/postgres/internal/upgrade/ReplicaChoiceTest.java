package io.ec2cluster.postgres.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.postgres.UpgradeMajorOptions;
import io.ec2cluster.spi.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is a replica. */
class ReplicaChoiceTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replicas, held, awaited, --way-back, followers, way back
          a,    '', 1, '',   a,   ''
          ab,   '', 1, '',   a,   b
          ab,   '', 0, '',   a,   b
          ab,   '', 2, '',   ab,  ''
          abcd, '', 1, '',   abc, d
          abc,  c,  1, '',   a,   b
          ab,   a,  1, '',   b,   a
          ab,   '', 1, a,    b,   a
          ab,   '', 1, none, ab,  ''
          """)
  void followersGoFirstAndAFurtherReplicaIsTheWayBack(
      String replicas, String held, int awaited, String given, String followers, String wayBack) {
    ReplicaChoice choice =
        ReplicaChoice.of(members(replicas), Set.of(held), awaited, false, options(given, false));

    assertThat(choice.followers()).isEqualTo(members(followers));
    assertThat(choice.wayBack().stream()).isEqualTo(members(wayBack));
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', '', has no replica",
    "'', '', none, has no replica",
    "a, '', a, Leave --way-back out",
    "a, a, '', delayed or paused",
    "ab, a, b, Leave --way-back out"
  })
  void withoutAFollowerTheLossHasToBeAccepted(
      String replicas, String held, String given, String remedy) {
    assertThatThrownBy(() ->
            ReplicaChoice.of(members(replicas), Set.of(held), 1, false, options(given, false)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(remedy, "--accept-data-loss");

    assertThat(
            ReplicaChoice.of(members(replicas), Set.of(held), 1, false, options(given, true))
                .description())
        .contains("the only copy");
  }

  @Test
  void strictCommitsNeverWaitForTheWayBack() {
    assertThatThrownBy(() -> ReplicaChoice.of(members("a"), Set.of(), 1, true, options("a", true)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("synchronous.strict");
  }

  @Test
  void anUnknownWayBackIsBadUsage() {
    assertThatThrownBy(
            () -> ReplicaChoice.of(members("ab"), Set.of(), 1, false, options("x", true)))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("[a, b]");
  }

  private static List<Member> members(String letters) {
    return letters.chars().mapToObj(id -> new Member(Character.toString(id), "h", 5432)).toList();
  }

  private static UpgradeMajorOptions options(String wayBack, boolean acceptsLoss) {
    return new UpgradeMajorOptions(
        Optional.of(18),
        Optional.empty(),
        Optional.of(wayBack).filter(given -> !given.isEmpty()),
        false,
        false,
        acceptsLoss);
  }
}
