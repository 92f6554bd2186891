package io.ec2cluster.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Member;
import io.ec2cluster.testing.FakeHostedZone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A member is a letter. {@link #names} shows a member's own name by that letter, and a spare one
 * that leads to it by the capital.
 */
class MemberNamesTest {
  private static final Duration TTL = Duration.ofSeconds(5);

  private final FakeHostedZone zone = FakeHostedZone.of("example.com");
  private final MemberNames members = namesOf("maindb");

  @Test
  void allThreeNamesExistFromTheFirstMemberOn() {
    assertThat(update("a", "")).isEqualTo("aAA");
    assertThat(update("ab", "")).isEqualTo("abB");
    assertThat(update("abc", "")).isEqualTo("abc");
  }

  @Test
  void aChangeOfPrimaryWritesNothing() {
    update("abc", "");
    int batches = zone.batches();

    assertThat(update("b", "ac")).isEqualTo("abc");
    assertThat(update("bc", "a")).isEqualTo("abc");
    assertThat(update("cab", "")).isEqualTo("abc");
    assertThat(zone.batches()).isEqualTo(batches);
    assertThat(update("ab", "")).isEqualTo("abB");
    assertThat(update("a", "b")).as("with a spare name").isEqualTo("abB");
  }

  @Test
  void theNameOfADeadMemberLeadsToAReplicaUntilItsReplacementTakesIt() {
    update("abc", "");

    assertThat(update("bc", "")).isEqualTo("Cbc");
    assertThat(update("cb", "")).as("after a handover").isEqualTo("Cbc");
    assertThat(update("cbd", "")).isEqualTo("dbc");
  }

  @Test
  void aNewcomerPrefersASpareNameToThatOfAnAbsentMember() {
    update("ab", "");

    assertThat(update("bc", "a")).isEqualTo("abc");
    assertThat(update("bcd", "a")).isEqualTo("dbc");
  }

  @Test
  void aMemberThatOverlapsItsPredecessorGetsThatOnesNumberAfterwards() {
    update("abc", "");

    assertThat(update("abcd", "")).isEqualTo("abcd");
    assertThat(update("bcd", "a")).isEqualTo("abcd");
    assertThat(update("bcd", "")).isEqualTo("dbcD");
    assertThat(update("bcde", "")).isEqualTo("dbce");
  }

  @Test
  void aClusterThatIsRestoredUnderItsOldNameTakesTheNamesAtOnce() {
    update("abc", "");

    assertThat(update("def", "abc")).isEqualTo("def");
  }

  @Test
  void aMemberKeepsItsNumberWithANewAddress() {
    update("abc", "");

    members.update(List.of(member('a'), new Member("b", "10.0.0.9", 0), member('c')), id -> false);

    assertThat(zone.list(name(2)))
        .containsExactly(RecordSet.pointing(name(2), TTL, "10.0.0.9").weighted("812e983b-b", 1));
  }

  @Test
  void allNamesFollowAMigrationAndItsWayBack() {
    update("ab", "");

    members.forward("primary.newdb.example.com");

    assertThat(zone.contents())
        .hasSize(3)
        .allMatch(set -> set.target().orElseThrow().equals("primary.newdb.example.com"));
    assertThat(update("b", "a")).as("with an absent member").isEqualTo("bBB");
  }

  @Test
  void aRecordOfSomebodyElseIsNeitherReplacedNorDeleted() {
    RecordSet foreign = RecordSet.pointing(name(4), TTL, "192.0.2.1");
    RecordSet below = RecordSet.pointing(name(1).child("console"), TTL, "192.0.2.2");
    zone.put(foreign);
    zone.put(below);
    members.update(living("abc"), id -> false);

    assertThatThrownBy(() -> members.update(living("abcd"), id -> false))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("node4.maindb.example.com", "192.0.2.1", "dns.member-name");
    members.remove();
    assertThat(zone.contents()).containsExactlyInAnyOrder(foreign, below);
  }

  @Test
  void aCopyOfTheConfigurationDoesNotLeadClientsToAnotherCluster() {
    update("abc", "");
    MemberNames ofClone = namesOf("clone");

    assertThatThrownBy(() -> ofClone.update(living("d"), id -> false))
        .isInstanceOf(RefusedException.class);
    ofClone.remove();
    assertThat(names()).isEqualTo("abc");
  }

  @Test
  void membersBeyondTheLastNumberGetNoName() {
    assertThat(update("abcdefghij", "")).isEqualTo("abcdefghi");
  }

  @Test
  void whoeverComesAndGoesTheListedNamesLeadToAllMembersAndToNobodyElse() {
    Random random = new Random(1);
    List<Character> all = new ArrayList<>("abcdefghijkl".chars().mapToObj(c -> (char) c).toList());
    String before = "";
    for (int round = 0; round < 500; round++) {
      Collections.shuffle(all, random);
      String living =
          all.stream()
              .limit(1 + random.nextInt(9))
              .map(String::valueOf)
              .collect(Collectors.joining());

      String now = update(living, "");

      assertThat(now.substring(0, MemberNames.listed(living.length())))
          .contains(living.split("", -1));
      assertThat(now).matches("(?i)[%s]{%d,}".formatted(living, before.length()));
      for (int index = 0; index < Math.min(3, before.length()); index++) {
        if (living.indexOf(before.charAt(index)) >= 0) {
          assertThat(now.charAt(index)).isEqualTo(before.charAt(index));
        }
      }
      before = now;
    }
  }

  /** The primary is the first of the living. */
  private String update(String living, String expected) {
    members.update(living(living), expected::contains);
    return names();
  }

  private String names() {
    StringBuilder names = new StringBuilder();
    for (RecordSet set : zone.contents()) {
      char member = set.target().orElseThrow().charAt(0);
      boolean own = set.key().setIdentifier().endsWith("-" + member);
      names.append(own ? member : Character.toUpperCase(member));
    }
    return names.toString();
  }

  private MemberNames namesOf(String cluster) {
    DnsName primary = DnsName.of("primary." + cluster + ".example.com");
    return new MemberNames(
        zone,
        new RoleNames(primary, Optional.empty(), TTL, TTL),
        IntStream.rangeClosed(1, 9).mapToObj(MemberNamesTest::name).toList());
  }

  private static List<Member> living(String letters) {
    return letters.chars().mapToObj(letter -> member((char) letter)).toList();
  }

  private static Member member(char letter) {
    return new Member(String.valueOf(letter), letter + ".internal", 0);
  }

  private static DnsName name(int number) {
    return DnsName.of("node" + number + ".maindb.example.com");
  }
}
