package io.ec2cluster.internal.health.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.Outcome;
import io.ec2cluster.spi.ServerCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The records of planned work, as other versions and other writers may leave them. */
class StoredFormatsTest {
  private static final String STORED =
      "epoch=3&expires=60000&id=a1&kind=HANDOVER&member=i-1&successor=i-2&later=field";

  @Test
  void aRequestLapsesAndKeepsAnyAnswer() {
    WorkRequest request = WorkRequest.parse(STORED).orElseThrow();
    assertThat(request.isLive(Instant.ofEpochSecond(59))).isTrue();
    assertThat(request.isLive(Instant.ofEpochSecond(60))).isFalse();
    WorkRequest answer = request.answered(Outcome.REFUSED, "a&kind=RESTART\n100% ü");
    assertThat(answer.isLive(Instant.EPOCH)).isFalse();
    assertThat(WorkRequest.parse(answer.text())).contains(answer);
  }

  @Test
  void aBusyNodeAnswersWithARefusalThatEarlierVersionsRead() {
    String answer = WorkRequest.parse(STORED).orElseThrow().answeredAsBusy("wait").text();

    assertThat(answer).contains("outcome=REFUSED", "successor=i-2");
    assertThat(WorkRequest.parse(answer).orElseThrow().busy()).isTrue();
  }

  @Test
  void whatIsNotOnTheListIsNoRequest() {
    assertThat(WorkRequest.parse(STORED.replace("HANDOVER", "reboot"))).isEmpty();
    assertThat(WorkRequest.parse("kind=%zz&&==")).isEmpty();
  }

  @Test
  void noticesNameWhoWaitsAndWhoDiffers() {
    MemberFacts old =
        new MemberFacts(
            "15.8",
            Map.of("jit", "aa"),
            List.of("upgrade"),
            false,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            ServerCertificate.Health.NONE,
            List.of(),
            Optional.empty(),
            Optional.empty());
    MemberFacts fresh = MemberFacts.parse("version=15.9&settings=jit%3Daa%26work_mem%3Dbb");
    assertThat(ConfigDrift.notices(ImmutableMap.of("i-1", old, "i-2", fresh, "i-3", fresh)))
        .containsExactly(
            "i-1 waits for a restart: upgrade",
            "the versions differ: 15.8 on i-1 | 15.9 on i-2, i-3",
            "work_mem differs in the configurations: one value on i-1 | another on i-2, i-3");
    assertThat(ConfigDrift.notices(Map.of("i-2", fresh, "i-3", fresh))).isEmpty();
  }

  @Test
  void usersThatAreReplicatedMayDiffer() {
    Map<String, MemberFacts> all =
        ImmutableMap.of(
            "i-1", MemberFacts.parse("settings=users%3Daa"),
            "i-2", MemberFacts.parse("settings=users%3Dbb"));

    assertThat(ConfigDrift.problems(all)).isEmpty();
    assertThat(ConfigDrift.notices(all))
        .containsExactly("users differs in the configurations: one value on i-1 | another on i-2");
  }

  @Test
  void otherAccessRulesAreAProblemUnlessARolloutExplainsThem() {
    MemberFacts one = MemberFacts.parse("settings=hba%3Daa&config=1");
    MemberFacts other = MemberFacts.parse("settings=hba%3Dbb");
    MemberFacts next = MemberFacts.parse("settings=hba%3Dbb&config=2");

    assertThat(ConfigDrift.problems(ImmutableMap.of("i-1", one, "i-2", other)))
        .singleElement()
        .asString()
        .startsWith("hba differs in the configurations: one value on i-1 | another on i-2.");

    assertThat(ConfigDrift.problems(Map.of("i-1", one, "i-2", next))).isEmpty();
    assertThat(ConfigDrift.notices(ImmutableMap.of("i-1", one, "i-2", next)))
        .contains("the cluster's configuration differs: version 1 on i-1 | 2 on i-2");
    MemberFacts failing = MemberFacts.parse("config=1&config-failure=no+library");
    assertThat(ConfigDrift.problems(Map.of("i-1", MemberFacts.parse(failing.text()))))
        .containsExactly("i-1 cannot take the cluster's configuration: no library");
  }

  @Test
  void membersWithoutTheOthersAuthorityAreProblems() {
    Function<String, ServerCertificate.Health> stored =
        text -> MemberFacts.parse(MemberFacts.parse(text).text()).certificate();
    ServerCertificate.Health first = stored.apply("tls-issuer=a&tls-trusted=a+b");

    assertThat(
            MemberCertificates.problems(
                Map.of("i-1", first, "i-2", stored.apply("tls-issuer=b&tls-trusted=a+b"))))
        .isEmpty();
    for (String other : List.of("", "tls-issuer=c&tls-trusted=a+c")) {
      assertThat(MemberCertificates.problems(Map.of("i-1", first, "i-2", stored.apply(other))))
          .singleElement()
          .asString()
          .startsWith("i-2: it has no certificate from the authority of i-1");
    }
    assertThat(MemberCertificates.problems(Map.of("i-1", stored.apply("tls-problem=why"))))
        .containsExactly("i-1: why");
  }

  @Test
  void aMemberThatRunsWithOtherSettingsThanItsFileIsNamed() {
    MemberFacts facts =
        new MemberFacts(
            "15.8",
            Map.of(),
            List.of(),
            false,
            List.of(),
            List.of("hba", "jit"),
            List.of("work_mem"),
            Optional.empty(),
            ServerCertificate.Health.NONE,
            List.of(),
            Optional.empty(),
            Optional.empty());

    assertThat(ConfigDrift.notices(Map.of("i-1", MemberFacts.parse(facts.text()))))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith("i-1 runs with other settings than its file has: hba, jit."),
            line -> assertThat(line).startsWith("i-1 does not use the configured work_mem,"));
  }

  @Test
  void aMemberIsOutdatedOnlyIfThatIsKnown() {
    Map<String, MemberFacts> all =
        Map.of(
            "primary", MemberFacts.parse("config=2"),
            "same", MemberFacts.parse("config=2"),
            "on-trial", MemberFacts.parse("config=3"),
            "new", MemberFacts.parse("config="),
            "behind", MemberFacts.parse("config=1"),
            "failing", MemberFacts.parse("config=2&config-failure=no+library"));

    assertThat(MemberFacts.outdated(all, "primary")).containsExactlyInAnyOrder("behind", "failing");
    assertThat(MemberFacts.outdated(all, "unknown")).containsExactly("failing");
  }

  @Test
  void aNodeWithAnotherProgramIsNamed() {
    MemberFacts old = MemberFacts.parse(MemberFacts.parse("program=1.0").text());

    assertThat(
            ConfigDrift.notices(
                ImmutableMap.of("i-1", MemberFacts.parse("program=1.1"), "i-2", old)))
        .singleElement()
        .asString()
        .contains("1.1 on i-1 | 1.0 on i-2", "ProgramUrl");
    assertThat(ConfigDrift.notices(Map.of("i-1", MemberFacts.parse(""), "i-2", old))).isEmpty();
  }
}
