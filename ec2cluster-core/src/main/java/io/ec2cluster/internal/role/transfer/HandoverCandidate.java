package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.host.OtherNode;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.role.candidates.CandidateRow;
import io.ec2cluster.internal.role.candidates.CandidateTable;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.Handover;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Chooses the node that a primary hands its role over to, and calls it. */
final class HandoverCandidate {
  /** How much longer the candidate waits than the offer stands. */
  static final Duration CALL_PATIENCE = Duration.ofMinutes(1);

  private final OperationContext context;
  private final String engine;
  private final NodeCommand command;
  private final EngineNode node;
  private final Candidate self;
  private final HandoverOptions options;

  HandoverCandidate(
      OperationContext context,
      String engine,
      EngineNode node,
      Candidate self,
      HandoverOptions options) {
    this.context = context;
    this.engine = engine;
    this.command = new NodeCommand(context, engine);
    this.node = node;
    this.self = self;
    this.options = options;
  }

  /**
   * The node that already has an offer, else the one that the options name, else the most advanced
   * member of the pool.
   *
   * @throws RefusedException if none can take the role; the message includes the table of
   *     candidates
   */
  Member chosen(RoleRecord record) {
    PoolMembers roster = PoolMembers.read(context, self);
    Optional<String> offered = record.handover().map(Handover::candidate);
    if (offered.isPresent()) {
      return roster
          .find(offered.get())
          .orElseGet(() -> new Member(offered.get(), offered.get(), self.self().port()));
    }
    CandidateTable table = table(roster, record.dataIdentity());
    String named =
        options
            .to()
            .or(table::mostAdvanced)
            .orElseThrow(
                () ->
                    new RefusedException(
                        "no member of the replica pool can take the role over:\n" + table.text()));
    return checked(named, roster, table);
  }

  /**
   * The node that has accepted the invitation. It is checked unless it was already chosen.
   *
   * @throws RefusedException if it cannot take the role
   */
  Member accepting(String instanceId, Member chosen) {
    if (chosen.instanceId().equals(instanceId)) {
      return chosen;
    }
    PoolMembers roster = PoolMembers.read(context, self);
    return checked(instanceId, roster, table(roster, self.data().identity()));
  }

  private CandidateTable table(PoolMembers roster, Optional<String> dataIdentity) {
    return CandidateTable.of(
        node,
        ids -> context.cloud().instances(context.cluster(), ids),
        Optional.empty(),
        roster,
        dataIdentity);
  }

  private Member checked(String named, PoolMembers roster, CandidateTable table) {
    Member member =
        roster
            .find(named)
            .orElseThrow(
                () ->
                    new RefusedException(
                        named + " is not in the replica pool: expected one of\n" + table.text()));
    CandidateRow candidate = table.row(named);
    // A candidate may be slightly behind, because the primary waits until it has all data.
    if (!candidate.isEligible() && !candidate.is(CandidateRow.Rank.BEHIND)) {
      throw new RefusedException(
          named + " cannot take the role over: " + candidate.why() + "\n" + table.text());
    }
    requireFollowing(member, table);
    return member;
  }

  /**
   * Refuses a candidate that follows another primary, for example after a recent promotion, because
   * it would never get all data.
   */
  private void requireFollowing(Member member, CandidateTable table) {
    Optional<Position> own = node.standing().position();
    Optional<Position> theirs = table.position(member.instanceId());
    if (own.isPresent() && theirs.isPresent() && own.get().timeline() != theirs.get().timeline()) {
      throw new RefusedException(
          "%s does not follow this primary: it is at %s, this node at %s, on another timeline. Run again once it does ('ec2cluster status' shows it); nothing was stopped"
              .formatted(member, theirs.get().text(), own.get().text()));
    }
  }

  /**
   * How the candidate is called: by its agent if that may promote it, else by 'remote' if that is
   * set. The call is made before anything is stopped, so that the candidate is known to be there.
   */
  Optional<CandidateCall> call(Member chosen) {
    if (options.candidateWaits()) {
      return Optional.empty();
    }
    if (context.settings().failover() == FailoverPolicy.AUTOMATIC) {
      AgentClient agent = AgentClient.of(context, engine, chosen);
      AgentClient.Reply reply = agent.attendance();
      // A handover does not need the heartbeat lease.
      if (reply.verdict() != AgentClient.Verdict.ABSENT) {
        return Optional.of(new AgentCall(context, agent));
      }
      context.progress().progress(reply.reason());
    }
    if (!OtherNode.isReachable(context.settings())) {
      return Optional.empty();
    }
    Duration patience = options.deadline().plus(CALL_PATIENCE);
    return Optional.of(
        new RemoteCall(
            OtherNode.of(context, chosen),
            command,
            List.of("promote", "--await-offer", patience.toSeconds() + "s"),
            patience.plus(context.settings().roleDeadline())));
  }

  /** The command that makes a replica wait for the offer, for people. */
  String waiting() {
    return command.shown("promote", "--await-offer", "5m");
  }
}
