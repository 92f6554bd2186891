package io.ec2cluster.internal.primary.admission;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every check against every cause. A new check or cause fails here until each gap has a reason. */
class PrimaryAdmissionTest {
  /** The columns of {@link #MATRIX}. */
  private static final List<Cause> CAUSES =
      List.of(
          Cause.INIT,
          Cause.RETURN,
          Cause.RESTART,
          Cause.ROLLBACK,
          Cause.BOOT,
          Cause.INVITATION,
          Cause.HANDOVER,
          Cause.UNARMED_HANDOVER,
          Cause.TAKEOVER,
          Cause.RESUME,
          Cause.PROMOTE,
          Cause.PROMOTE_AGAIN);

  /** X marks a check that is made, and any other letter is one of the {@link #REASONS}. */
  private static final String MATRIX =
      """
      X i k k X n t t t t X X | finds no mark of a promoted standby |
      t i k k t n X X X X t t | has just found no such mark |
      a X k c X c c c c c c c | has data, or no replica has any | ACCEPT_EMPTY
      b b k k X p p p p p p p | needs no preparation by init |
      a X X X X p p p p t p e | has files as new as its replicas' data | ACCEPT_DATA_LOSS
      X i k k t d d d d d d d | reads the record from a table that is current |
      t i k k X d d d d d d d | has a write lease, or a current table |
      w w X w t w w w w w w w | is the published primary |
      w w t w X w w w w w w w | holds the role |
      w w f w X w w w w w w w | has a write lease if the record is armed |
      c c t c X p p p p p p p | has no unfinished promotion |
      s s s s s X t X t e X e | runs, and not as a primary |
      s s s s s X v v h r X r | has room on its disks | FORCE
      s s s s s X t t t r X r | has the software that the data needs | FORCE
      s s s s s t X X X r t r | was not seen to lack such software | FORCE
      s s s s s n o o t l X X | finds no old primary answering as one |
      s s s s s n o o l l X X | finds the old primary's instance down | FORCE FENCE
      s s s s s n o o l l X X | still finds no old primary answering |
      s s s s s n o o l l X X | still finds that instance down | FORCE
      s s s s s h t h t r X r | is a promotable replica of this cluster |
      s s s s s h o o g r X r | is the most advanced, and not marked no-promote | FORCE
      s s s s s n o o t r X r | has data without gaps | FORCE
      s s s s s n o o g r X r | can log in to every running member | FORCE
      s s s s s n o o t r X r | has heard enough synchronous replicas | FORCE
      s s s s s n o o h r X r | was waited for until the last heartbeat | FORCE ACCEPT_DATA_LOSS
      s s s s s h X h X e t e | is a promotable replica, or has just handed over |
      s s s s s n o o X t m m | has the heartbeat's minimum position |
      s s s s s n X t X r t r | has the final position of an offer |
      s s s s s n o o X l t t | finds the silent owner's server silent too |
      s s s s s n o o X r t r | has every synchronous commit |
      s s s s s n t t t X t t | has lost no data in a crash since its claim |
      s s s s s n t t t t t X | has lost no offered data in a crash | FORCE
      s s s s s n t t t t t X | is still the most advanced after a restart | FORCE
      s s s s s n t X t t X e | has received an offer's final position by now | FORCE
      s s s s s n X X X t X e | still has the position at which it was chosen |
      s s s s s n X m X X m m | still has the heartbeat's minimum position |
      """;

  private static final String REASONS =
      """
      a: a founder has no replicas, and the last primary is also judged as RETURN
      b: init does the preparing itself
      c: the rules of the role record refuse that claim
      d: the node was a replica, so no outdated table names it as the primary
      e: the server may be in any state by now, and the engine's own steps judge its files
      f: WriteFence refuses the start once the write lease has ended
      g: a takeover must not wait for a silent node: the heartbeat limits the loss, and ranking picks the best
      h: the primary has checked that before it invited this node or named it as a candidate
      i: the same run has just been judged as INIT
      k: the server was serving until this operation stopped it
      l: the old primary's write lease has ended
      m: there need not be any heartbeat, and promote is how a person accepts that loss
      n: the primary still serves, and the offer is judged when it comes
      o: the offer proves that the old primary has stopped, and no node has more than its final position
      p: this is a promotion, and the check concerns a start
      r: it was checked before the first claim, and a refusal now could leave no primary
      s: this is a start of the role's owner, and the check concerns a replica that replaces one
      t: another row makes this check in the way that fits this cause
      v: it was checked at the invitation, when clients were not waiting yet
      w: the conditional write of the claim proves more than a reading can
      """;

  @Test
  void everyCheckAppliesToEveryCauseOrHasAReasonNotTo() {
    Set<String> excuses =
        REASONS.lines().map(line -> line.substring(0, 1)).collect(Collectors.toSet());
    Stream<String> expected =
        MATRIX
            .lines()
            .map(line -> {
              int end = line.indexOf(" |");
              return Splitter.on(' ')
                      .splitToStream(line.substring(0, end))
                      .map(cell -> excuses.contains(cell) ? "-" : cell)
                      .collect(Collectors.joining(" "))
                  + line.substring(end);
            });

    assertThat(CAUSES).containsExactly(Cause.values());
    assertThat(PrimaryAdmission.TABLE)
        .map(PrimaryAdmissionTest::row)
        .containsExactlyElementsOf(expected.toList());
  }

  @Test
  void anOptionOverridesOnlyItsOwnChecks() {
    AdmissionFacts facts =
        new AdmissionFacts("i-2", Standings.replicaAt(99))
            .withRecord(publishedBy("i-1", 1))
            .withChosenPosition(Optional.of(Standings.at(100)))
            .withOption(Option.FORCE, true);

    assertThat(PrimaryAdmission.judge(Cause.PROMOTE, Moment.BEFORE_SERVER, facts).orElseThrow())
        .contains("was chosen at");
  }

  @Test
  void aReplicaThatLacksAnExtensionTakesNeitherARoleNorAnOffer() {
    AdmissionFacts facts =
        new AdmissionFacts("i-2", Standings.replicaAt(100)).withRecord(publishedBy("i-1", 1));
    assertThat(PrimaryAdmission.judge(Cause.TAKEOVER, Moment.BEFORE_CLAIM, facts)).isEmpty();

    facts.withMissingSoftware(Optional.of("it lacks vector"));

    assertThat(List.of(Cause.TAKEOVER, Cause.HANDOVER))
        .allSatisfy(cause ->
            assertThat(PrimaryAdmission.judge(cause, Moment.BEFORE_CLAIM, facts))
                .contains("i-2 cannot become the primary, because it lacks vector"));
  }

  @Test
  void aCandidateThatIsOutAsksNobody() {
    AdmissionFacts facts =
        new AdmissionFacts("i-2", Standing.silent("it is down"))
            .withAnswers(() -> {
              throw new AssertionError("asked");
            });

    assertThat(PrimaryAdmission.judge(Cause.TAKEOVER, Moment.BEFORE_CLAIM, facts))
        .contains("it is down");
  }

  private static String row(PrimaryAdmission.Check check) {
    return CAUSES.stream()
            .map(cause -> check.causes().contains(cause) ? "X " : "- ")
            .collect(Collectors.joining())
        + "| "
        + check.demand()
        + " |"
        + check.overrides().stream()
            .sorted()
            .map(option -> " " + option)
            .collect(Collectors.joining());
  }
}
