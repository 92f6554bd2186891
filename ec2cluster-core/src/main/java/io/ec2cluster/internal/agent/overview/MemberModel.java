package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.Probe.Running;
import java.util.List;
import java.util.Optional;

/**
 * A member of the cluster on the page.
 *
 * @param id its instance id
 * @param address where its engine is reached
 * @param here whether it is this node
 * @param owner whether the role record names it
 * @param state its role, or what is wrong with it
 * @param lag how far it is behind, if known
 * @param follows whether it follows the primary
 * @param config its version of the cluster's configuration
 */
record MemberModel(
    String id,
    Optional<String> address,
    boolean here,
    boolean owner,
    String state,
    Severity level,
    Optional<String> lag,
    boolean follows,
    Optional<String> config) {
  /** All members, as {@code status} found them; without an answer, this node alone. */
  static List<MemberModel> of(ClusterCollector.Snapshot known) {
    return known
        .status()
        .status()
        .map(
            status ->
                status.report().members().stream()
                    .map(member -> of(member, status, member.instance().equals(known.instance())))
                    .toList())
        .orElseGet(
            () ->
                known
                    .node()
                    .map(serverStatus -> List.of(alone(known.instance(), serverStatus)))
                    .orElse(List.of()));
  }

  private static MemberModel of(MemberStatus member, StatusSnapshot status, boolean here) {
    boolean follows = status.followers().contains(member.instance());
    State state = state(member, status, follows);
    return new MemberModel(
        member.instance(),
        member.address(),
        here,
        member.owner(),
        state.words(),
        state.level(),
        member.owner() ? Optional.empty() : member.lagBytes().map(Sizes::text),
        follows,
        member.configVersion().map(String::valueOf));
  }

  private record State(String words, Severity level) {}

  private static State state(MemberStatus member, StatusSnapshot status, boolean follows) {
    return switch (member.answers()) {
      case "yes" -> running(member, status, follows);
      case "no" ->
          new State(
              "does not answer"
                  + member
                      .state()
                      .filter(word -> !word.equals("running"))
                      .map(", %s"::formatted)
                      .orElse(""),
              Severity.BAD);
      case "denied" -> new State("refuses to answer", Severity.WARNING);
      // The engine has no way to be asked: the role record and the pool show its role.
      default ->
          new State(
              (member.owner() ? Role.PRIMARY : Role.REPLICA).label() + ", not asked",
              Severity.UNKNOWN);
    };
  }

  private static State running(MemberStatus member, StatusSnapshot status, boolean follows) {
    String role = member.role().orElse("runs");
    if (role.equals(Role.PRIMARY.label())) {
      return member.owner()
          ? new State(role, Severity.GOOD)
          : new State("unexpected primary", Severity.BAD);
    }
    if (role.equals(Role.REPLICA.label()) && !follows && !status.isOwnerSilent()) {
      return new State("replica, not connected", Severity.WARNING);
    }
    boolean left = !member.inPool() && !status.report().pool().isEmpty();
    return new State(left ? role + ", not in the pool" : role, Severity.GOOD);
  }

  private static MemberModel alone(String instance, ServerStatus status) {
    boolean runs = status.probe().running() == Running.YES;
    return new MemberModel(
        instance,
        Optional.empty(),
        true,
        status.runsAs(Role.PRIMARY),
        runs ? status.role().map(Role::label).orElse("runs") : "does not answer",
        runs ? Severity.GOOD : Severity.BAD,
        Optional.empty(),
        false,
        Optional.empty());
  }
}
