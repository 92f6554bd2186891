package io.ec2cluster.postgres.internal.upgrade;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.postgres.UpgradeMajorOptions;
import io.ec2cluster.spi.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What an upgrade does with each replica. Any replica that is not named here gets a fresh copy.
 *
 * @param followers they link their own files to the new catalogs before the first commit
 * @param wayBack it keeps the old data
 */
record ReplicaChoice(List<Member> followers, Optional<Member> wayBack) {
  private static final String NONE = "none";

  /**
   * Chooses, and refuses an upgrade without a follower unless the loss is accepted.
   *
   * @param held the replicas that stay behind on purpose, and so cannot follow
   * @param awaited how many replicas a commit waits for
   * @param strict whether commits wait even if there is no replica
   */
  static ReplicaChoice of(
      List<Member> replicas,
      Set<String> held,
      int awaited,
      boolean strict,
      UpgradeMajorOptions options) {
    List<Member> able = replicas.stream().filter(one -> !held.contains(one.instanceId())).toList();
    Optional<Member> kept =
        options.wayBack().isPresent()
            ? named(replicas, options.wayBack().get())
            : spare(replicas, able, Math.max(1, awaited));
    List<Member> followers = able.stream().filter(one -> !Optional.of(one).equals(kept)).toList();
    if (strict && kept.isPresent() && replicas.size() == 1) {
      throw new RefusedException(
          "with synchronous.strict, commits would wait for %s, the way back, until --finish. Nothing was changed; add a node, or leave --way-back out"
              .formatted(kept.get().instanceId()));
    }
    if (followers.isEmpty() && !options.acceptDataLoss()) {
      throw new RefusedException(
          "no replica can follow the upgrade, so the primary would have the only copy of the commits after it: %s, or add --accept-data-loss. Nothing was changed"
              .formatted(remedy(replicas, able)));
    }
    return new ReplicaChoice(followers, kept);
  }

  private static Optional<Member> named(List<Member> replicas, String given) {
    Optional<Member> found =
        replicas.stream().filter(one -> one.instanceId().equals(given)).findFirst();
    if (found.isEmpty() && !given.equals(NONE)) {
      throw new UsageException(
          "--way-back: found %s, expected none or one of the replicas %s"
              .formatted(SafeText.of(given), ids(replicas)));
    }
    return found;
  }

  /** A replica that stays behind on purpose is the second choice, because it is slow to promote. */
  private static Optional<Member> spare(List<Member> replicas, List<Member> able, int needed) {
    if (able.size() > needed) {
      return Optional.of(able.getLast());
    }
    return replicas.reversed().stream()
        .filter(one -> replicas.size() > 1 && !able.contains(one))
        .findFirst();
  }

  private static String remedy(List<Member> replicas, List<Member> able) {
    if (replicas.isEmpty()) {
      return "the cluster has no replica. Add a node";
    }
    return able.isEmpty()
        ? "the replay on %s is delayed or paused. Resume it, add a node".formatted(ids(replicas))
        : "%s is to be the way back. Leave --way-back out, add a node"
            .formatted(able.getFirst().instanceId());
  }

  static List<String> ids(List<Member> members) {
    return members.stream().map(Member::instanceId).toList();
  }

  /** For the user, who also sees it in a dry run. */
  String description() {
    return (followers.isEmpty()
            ? "warning: the primary has the only copy of its commits, and nobody can take over, until a replica has copied it"
            : String.join(", ", ids(followers)) + " will follow at once")
        + wayBack
            .map(kept -> ". " + kept.instanceId() + " keeps the old data as the way back")
            .orElse(". No replica is the way back: only a backup leads to the old version");
  }
}
