package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.os.text.Sizes;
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
  /** All members. Without a current view, none is said to be well. */
  static List<MemberModel> of(KnownState known) {
    Optional<StatusSnapshot> status = known.status();
    if (status.isPresent()) {
      return status.get().report().members().stream()
          .map(member -> of(member, status.get(), member.instance().equals(known.instance())))
          .toList();
    }
    return known
        .view()
        .outdated()
        .map(seen ->
            seen.status().report().members().stream()
                .map(member -> unknown(member.instance(), member.address(), known))
                .toList())
        .orElseGet(() -> List.of(unknown(known.instance(), Optional.empty(), known)));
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
        member
            .lagBytes()
            .filter(any -> !member.owner() && !status.isOwnerSilent())
            .map(Sizes::text),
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
    return new State(left ? role + ", not in the replica pool" : role, Severity.GOOD);
  }

  private static MemberModel unknown(String instance, Optional<String> address, KnownState known) {
    boolean here = instance.equals(known.instance());
    boolean down =
        here && known.node().filter(own -> own.probe().running() != Running.YES).isPresent();
    return new MemberModel(
        instance,
        address,
        here,
        false,
        down ? "does not answer" : "not known",
        down ? Severity.BAD : Severity.UNKNOWN,
        Optional.empty(),
        false,
        Optional.empty());
  }
}
