package io.ec2cluster.internal.health.doctor;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.primary.candidates.MissingMethod;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Whether a user's own engine has only half of something. Ours pass the contract test. */
public final class EngineMethodsInspection {
  private static final String FIX =
      "see the table of methods in the manual's 'An engine of your own'";

  private EngineMethodsInspection() {}

  /** None for an engine of ours. */
  public static List<Inspection> of(OperationContext context, RoleEngine engine) {
    if (engine.getClass().getName().startsWith("io.ec2cluster.")) {
      return List.of();
    }
    return List.of(
        new Inspection(
            "methods",
            "",
            () -> {
              EngineNode node = engine.node(context);
              return look(node, () -> PoolMembers.read(context, node).others());
            }));
  }

  /**
   * Looks at the methods, and then at their answers.
   *
   * @param replicas supplies the other members of the replica pool
   */
  static Finding look(EngineNode node, Supplier<List<Member>> replicas) {
    List<MissingMethod> missing = MissingMethod.in(node);
    if (!missing.isEmpty()) {
      return Finding.problem(
          missing.stream().map(MissingMethod::text).collect(Collectors.joining("; ")), FIX);
    }
    Standing own = node.standing();
    if (own.answer() == Standing.Answer.YES && own.role().isEmpty()) {
      return Finding.problem("standing() has no role, so this node never takes over", FIX);
    }
    return own.isPrimary() && !node.killCommand().isEmpty()
        ? lookAtFollowers(node.followers(), replicas.get())
        : Finding.ok("none is missing");
  }

  /** Only a warning, because a replica may be down, or have connected this very moment. */
  private static Finding lookAtFollowers(List<Follower> followers, List<Member> replicas) {
    List<String> ids = replicas.stream().map(Member::instanceId).toList();
    List<Follower> known =
        followers.stream().filter(follower -> ids.contains(follower.instanceId())).toList();
    if (!ids.isEmpty() && known.isEmpty()) {
      return Finding.warning(
          "followers() names %s, and none of the replicas %s, so none takes over"
              .formatted(followers.stream().map(Follower::instanceId).toList(), ids),
          "start the replicas, or let followers() name them by their instance ids");
    }
    if (!known.isEmpty()
        && known.stream().noneMatch(one -> one.synchronous() || one.missingBytes().isPresent())) {
      return Finding.warning(
          "followers() gives no replica's lag, so none takes over",
          "start the replicas, or let followers() say how many bytes each one lacks");
    }
    return Finding.ok("none is missing");
  }
}
