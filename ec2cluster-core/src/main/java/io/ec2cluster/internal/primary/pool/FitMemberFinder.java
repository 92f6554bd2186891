package io.ec2cluster.internal.primary.pool;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.store.ReplicaPool;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds a fit member among the others, so that the pool is not left empty when this node leaves. A
 * member is fit if its instance may be running and its engine either answers as a replica or has no
 * way to be asked.
 *
 * @param memberProbe asks the members
 * @param port the port of all engines in the cluster
 * @param members the pool's record sets; the first member found to be fit comes first, because one
 *     is enough
 * @param instances what the back end knows about them
 * @param standings the answers so far
 */
record FitMemberFinder(
    MemberProbe memberProbe,
    int port,
    List<RecordSet> members,
    Map<String, InstanceState> instances,
    Map<Member, Standing> standings)
    implements Predicate<RecordSet> {

  /** Asks the others, unless this node is not a member; then no other member is needed. */
  static FitMemberFinder of(EngineNode node, String self, ReaderPool.View view) {
    List<Member> own =
        view.of(self).flatMap(set -> PoolMembers.member(set, node.port())).stream().toList();
    MemberProbe memberProbe = new MemberProbe(node, own);
    FitMemberFinder unasked =
        new FitMemberFinder(
            memberProbe, node.port(), view.members(), view.instances(), new HashMap<>());
    if (own.isEmpty()) {
      return unasked;
    }
    List<Member> others =
        view.members().stream()
            .flatMap(set -> PoolMembers.member(set, node.port()).stream())
            .filter(member -> !member.instanceId().equals(self))
            .filter(member -> unasked.mayRun(member.instanceId()))
            .toList();
    Map<Member, Standing> standings = memberProbe.until(others, FitMemberFinder::isFit);
    Optional<RecordSet> first =
        standings.entrySet().stream()
            .filter(entry -> isFit(entry.getValue()))
            .findFirst()
            .flatMap(said -> ReplicaPool.of(view.members(), said.getKey().instanceId()));
    List<RecordSet> ordered =
        Stream.concat(first.stream(), view.members().stream()).distinct().toList();
    return new FitMemberFinder(memberProbe, node.port(), ordered, view.instances(), standings);
  }

  /** Members that have joined since are asked now. */
  @Override
  public boolean test(RecordSet set) {
    return PoolMembers.member(set, port)
        .filter(member -> mayRun(member.instanceId()))
        .map(member -> standings.computeIfAbsent(member, memberProbe::of))
        .filter(FitMemberFinder::isFit)
        // The primary stands in for a member without weight.
        .filter(any -> set.weighted().orElseThrow().weight() > 0 || !hasWeight())
        .isPresent();
  }

  /** With {@code dns.weight: 0} all members share the readers. */
  private boolean hasWeight() {
    return members.stream()
        .flatMap(set -> set.weighted().stream())
        .anyMatch(one -> one.weight() > 0);
  }

  private boolean mayRun(String id) {
    return !instances.containsKey(id) || instances.get(id).life() == OwnerLife.NOT_PROVEN;
  }

  private static boolean isFit(Standing standing) {
    return switch (standing.answer()) {
      case YES -> !standing.isPrimary();
      case NO, DENIED -> false;
      case UNTOLD -> true;
    };
  }
}
