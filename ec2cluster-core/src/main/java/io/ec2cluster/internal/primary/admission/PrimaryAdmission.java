package io.ec2cluster.internal.primary.admission;

import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.BOOT;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.HANDOVER;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.INIT;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.INVITATION;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.PROMOTE;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.PROMOTE_AGAIN;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.RESTART;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.RESUME;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.RETURN;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.ROLLBACK;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.TAKEOVER;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause.UNARMED_HANDOVER;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment.AFTER_CLAIM;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment.BEFORE_CLAIM;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment.BEFORE_SERVER;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option.ACCEPT_DATA_LOSS;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option.ACCEPT_EMPTY;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option.FENCE;
import static io.ec2cluster.internal.primary.admission.PrimaryAdmission.Option.FORCE;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.RefusedException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides whether this node may become the primary. Every way to a writable server is a {@link
 * Cause}, and has to pass its rows of {@link #TABLE}. {@code RolePhase} explains the terms.
 *
 * <p>Three more conditions are enforced where the record is written or the server is started, and
 * no option overrides them:
 *
 * <ul>
 *   <li>A claim has to fit the record's phase, and the node needs this cluster's data, from after
 *       the last restore. A former primary has to rejoin before it is promoted, unless it has
 *       handed over and has not run since ({@code RoleRules}, {@code PromotionRules}).
 *   <li>A takeover needs an armed record, and a last heartbeat that names this node as a candidate,
 *       or is this node's own from a takeover that it gave back. The owner has to have resigned, or
 *       to have been silent for {@code failover-after} ({@code ReplicaProtocol}).
 *   <li>A server whose write lease has ended is started or promoted only after its node has written
 *       the record again ({@code WriteFence}).
 * </ul>
 */
public final class PrimaryAdmission {
  /** Why this node is about to become the primary. */
  public enum Cause {
    /** {@code init} runs on a node that does not hold a replica's data. */
    INIT,
    /**
     * {@code init}, run by a person or the agent, has found that this node was the last primary.
     * These checks come on top of those for {@link #INIT}.
     */
    RETURN,
    /** The primary starts again after a planned stop. */
    RESTART,
    /** The primary goes on after its handover has failed. */
    ROLLBACK,
    /** The init system is starting a server that is no replica, or is being promoted. */
    BOOT,
    /** A running primary asks whether this replica could take its role. */
    INVITATION,
    /** The agent takes an offered role, and failover stays armed. */
    HANDOVER,
    /**
     * A command or the agent takes an offered role without heartbeats, as when failover is paused.
     */
    UNARMED_HANDOVER,
    /** The agent replaces a primary whose heartbeats have stopped. */
    TAKEOVER,
    /** The agent continues an interrupted {@link #TAKEOVER} or {@link #HANDOVER}. */
    RESUME,
    /** A person runs {@code promote}, and the role is not offered to this node. */
    PROMOTE,
    /**
     * {@code promote} runs on a node that has claimed the role already. The agent runs it too,
     * after an interrupted {@link #PROMOTE} or {@link #UNARMED_HANDOVER}.
     */
    PROMOTE_AGAIN
  }

  /**
   * When a check is made. A restart and a boot write no claim, but keep this order. A resumed
   * promotion writes its claim again.
   */
  public enum Moment {
    /** A refusal leaves the role record as it is, so another node can still take over. */
    BEFORE_CLAIM,
    /** An old primary that starts from now on finds that it has lost the role. */
    AFTER_CLAIM,
    /** The server is started or promoted next. */
    BEFORE_SERVER
  }

  /** An option by which a person overrides a check. */
  public enum Option {
    FORCE,
    /** Only postpones a check, until the old primary's instance has been stopped. */
    FENCE,
    ACCEPT_EMPTY,
    ACCEPT_DATA_LOSS
  }

  /**
   * The checks, in their order within each moment. {@code PrimaryAdmissionTest} explains why a row
   * leaves a cause out. A "current table" is a coordination table that has not been restored from
   * an older copy, or abandoned by {@code lease move --force}.
   */
  static final ImmutableList<Check> TABLE =
      ImmutableList.of(
          // Another cluster takes the writes. A repository that is silent keeps no primary down.
          check("finds no mark of a promoted standby", facts -> StartChecks.replaced(facts, false))
              .at(BEFORE_CLAIM, INIT, BOOT, PROMOTE, PROMOTE_AGAIN),
          check("has just found no such mark", facts -> StartChecks.replaced(facts, true))
              .at(BEFORE_SERVER, HANDOVER, UNARMED_HANDOVER, TAKEOVER, RESUME),

          // An empty or outdated primary would make its replicas give up their data.
          check("has data, or no replica has any", StartChecks::missingData)
              .at(BEFORE_CLAIM, RETURN, BOOT)
              .unless(ACCEPT_EMPTY),
          check("needs no preparation by init", StartChecks::unprepared).at(BEFORE_CLAIM, BOOT),
          check("has files as new as its replicas' data", StartChecks::outdatedFiles)
              .at(BEFORE_CLAIM, RETURN, RESTART, ROLLBACK, BOOT)
              .unless(ACCEPT_DATA_LOSS),
          check("reads the record from a table that is current", StartChecks::outdatedTable)
              .at(BEFORE_CLAIM, INIT),
          check(
                  "has a write lease, or a current table",
                  StartChecks::outdatedTableWithoutWriteLease)
              .at(BEFORE_CLAIM, BOOT),

          // A start that does not write the record cannot win against a rival.
          check("is the published primary", StartChecks::notPublished).at(BEFORE_SERVER, RESTART),
          check("holds the role", StartChecks::notOwner).at(BEFORE_SERVER, BOOT),
          check("has a write lease if the record is armed", StartChecks::mayBeReplaced)
              .at(BEFORE_SERVER, BOOT),
          check("has no unfinished promotion", StartChecks::unfinishedPromotion)
              .at(BEFORE_SERVER, BOOT),

          // The promotion has to be possible.
          check("runs, and not as a primary", PromotionChecks::notRunningAsReplica)
              .at(BEFORE_CLAIM, INVITATION, UNARMED_HANDOVER, PROMOTE),
          check("has room on its disks", PromotionChecks::noRoom)
              .at(BEFORE_CLAIM, INVITATION, PROMOTE)
              .unless(FORCE),
          check(
                  "has the software that the data needs",
                  facts -> PromotionChecks.missingSoftware(facts, true))
              .at(BEFORE_CLAIM, INVITATION, PROMOTE)
              .unless(FORCE),
          check(
                  "was not seen to lack such software",
                  facts -> PromotionChecks.missingSoftware(facts, false))
              .at(BEFORE_CLAIM, HANDOVER, UNARMED_HANDOVER, TAKEOVER)
              .unless(FORCE),

          // Without heartbeats, the old primary has to be proven stopped.
          check("finds no old primary answering as one", facts -> facts.oldPrimaries().answering())
              .at(BEFORE_CLAIM, PROMOTE, PROMOTE_AGAIN),
          check("finds the old primary's instance down", facts -> facts.oldPrimaries().unproven())
              .at(BEFORE_CLAIM, PROMOTE, PROMOTE_AGAIN)
              .unless(FORCE, FENCE),
          check(
                  "still finds no old primary answering",
                  facts -> facts.oldPrimaries().answeringAgain())
              .at(AFTER_CLAIM, PROMOTE, PROMOTE_AGAIN),
          check("still finds that instance down", facts -> facts.oldPrimaries().returned())
              .at(AFTER_CLAIM, PROMOTE, PROMOTE_AGAIN)
              .unless(FORCE),

          // A person's choice is compared with all members.
          check("is a promotable replica of this cluster", PromotionChecks::unfitMember)
              .at(BEFORE_CLAIM, PROMOTE),
          check("is the most advanced, and not marked no-promote", PromotionChecks::notTheBest)
              .at(BEFORE_CLAIM, PROMOTE)
              .unless(FORCE),
          check("has data without gaps", PromotionChecks::incompleteData)
              .at(BEFORE_CLAIM, PROMOTE)
              .unless(FORCE),
          check("can log in to every running member", PromotionChecks::deniedByMembers)
              .at(BEFORE_CLAIM, PROMOTE)
              .unless(FORCE),
          check("has heard enough synchronous replicas", PromotionChecks::silentMembers)
              .at(BEFORE_CLAIM, PROMOTE)
              .unless(FORCE),
          check("was waited for until the last heartbeat", PromotionChecks::confirmedWithoutIt)
              .at(BEFORE_CLAIM, PROMOTE)
              .unless(FORCE, ACCEPT_DATA_LOSS),

          // An agent goes by the last heartbeat, which has the position that a candidate must
          // reach.
          check("is a promotable replica, or has just handed over", TakeoverChecks::unfitCandidate)
              .at(BEFORE_CLAIM, HANDOVER, TAKEOVER),
          check("has the heartbeat's minimum position", TakeoverChecks::belowMinimum)
              .at(BEFORE_CLAIM, TAKEOVER),
          check("has the final position of an offer", TakeoverChecks::belowFinalPosition)
              .at(BEFORE_CLAIM, HANDOVER, TAKEOVER),
          check("finds the silent owner's server silent too", TakeoverChecks::ownerAnswers)
              .at(BEFORE_CLAIM, TAKEOVER),
          check("has every synchronous commit", TakeoverChecks::mayLackCommits)
              .at(BEFORE_CLAIM, TAKEOVER),

          // A crash may have left the server with older files since it was chosen.
          check("has lost no data in a crash since its claim", TakeoverChecks::lostByCrash)
              .twice(RESUME),
          check("has lost no offered data in a crash", TakeoverChecks::lostOfferedData)
              .twice(PROMOTE_AGAIN)
              .unless(FORCE),
          check("is still the most advanced after a restart", PromotionChecks::overtakenByRestart)
              .twice(PROMOTE_AGAIN)
              .unless(FORCE),
          check("has received an offer's final position by now", TakeoverChecks::belowFinalPosition)
              .at(BEFORE_SERVER, UNARMED_HANDOVER, PROMOTE)
              .unless(FORCE),
          check(
                  "still has the position at which it was chosen",
                  PromotionChecks::belowChosenPosition)
              .at(BEFORE_SERVER, HANDOVER, UNARMED_HANDOVER, TAKEOVER, PROMOTE),
          check("still has the heartbeat's minimum position", TakeoverChecks::fallenBelowMinimum)
              .at(BEFORE_SERVER, HANDOVER, TAKEOVER, RESUME));

  private PrimaryAdmission() {}

  /**
   * The first objection to this node; empty if it is admitted. Only the rows that apply read facts.
   */
  public static Optional<String> judge(Cause cause, Moment moment, AdmissionFacts facts) {
    return TABLE.stream()
        .filter(check -> check.moments().contains(moment) && check.causes().contains(cause))
        .filter(check -> check.overrides().stream().noneMatch(facts::isGiven))
        .flatMap(check -> check.objection().apply(facts).stream())
        .findFirst();
  }

  /** Like {@link #judge}, but throws the objection as a {@link RefusedException}. */
  public static void require(Cause cause, Moment moment, AdmissionFacts facts) {
    Optional<String> objection = judge(cause, moment, facts);
    if (objection.isPresent()) {
      throw new RefusedException(objection.get());
    }
  }

  /**
   * A row of the table.
   *
   * @param demand what has to be true of this node
   * @param objection returns the message for the user if the demand is not met
   */
  record Check(
      String demand,
      Function<AdmissionFacts, Optional<String>> objection,
      Set<Moment> moments,
      Set<Cause> causes,
      Set<Option> overrides) {
    Check at(Moment when, Cause... applying) {
      return new Check(demand, objection, Set.of(when), Set.of(applying), overrides);
    }

    /** Before the claim, and again before the server is promoted. */
    Check twice(Cause cause) {
      return new Check(
          demand, objection, Set.of(BEFORE_CLAIM, BEFORE_SERVER), Set.of(cause), overrides);
    }

    Check unless(Option... options) {
      return new Check(demand, objection, moments, causes, Set.of(options));
    }
  }

  private static Check check(String demand, Function<AdmissionFacts, Optional<String>> objection) {
    return new Check(demand, objection, Set.of(), Set.of(), Set.of());
  }
}
