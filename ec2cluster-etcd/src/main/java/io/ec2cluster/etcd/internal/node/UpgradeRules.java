package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.server.EtcdVersion;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Decides whether a member may be restarted with another version now. Pure. */
public final class UpgradeRules {
  private UpgradeRules() {}

  /**
   * A member.
   *
   * @param name its name
   * @param answers whether it answers and knows the leader
   * @param learner whether it does not vote
   * @param version its version, if it reports one
   */
  public record MemberVersion(
      String name, boolean answers, boolean learner, Optional<EtcdVersion> version) {
    /** The members of a cluster with their versions. */
    public static List<MemberVersion> all(EtcdApi.Access access, ClusterView cluster)
        throws InterruptedException {
      Collection<EtcdStatus> answers = access.statuses(cluster.clientUrls()).values();
      return cluster.members().stream()
          .map(member -> of(member, cluster.isLive(member), answers))
          .toList();
    }

    private static MemberVersion of(
        ClusterMember member, boolean live, Collection<EtcdStatus> answers) {
      Optional<EtcdVersion> version =
          answers.stream()
              .filter(status -> status.memberId().equals(member.id()))
              .findFirst()
              .flatMap(status -> EtcdVersion.parse(status.version()));
      return new MemberVersion(member.label(), live, member.learner(), version);
    }
  }

  /**
   * Why the member must not be restarted; empty if it may be.
   *
   * @param self the member to restart, which is among {@code all}
   * @param target the version that it would run afterwards
   */
  public static Optional<String> obstacle(
      String self, List<MemberVersion> all, EtcdVersion target) {
    Optional<String> fault = target.fault();
    if (fault.isPresent()) {
      return Optional.of(
          "%s %s: install a newer one of 3.%d".formatted(target, fault.get(), target.minor()));
    }
    for (MemberVersion member : all) {
      if (!member.answers() || member.version().isEmpty()) {
        return Optional.of(
            "%s does not answer: one member at a time is restarted, and only while all others run"
                .formatted(member.name()));
      }
      if (member.learner()) {
        return Optional.of(member.name() + " has no vote yet: wait until it has joined");
      }
      Optional<String> step = member.version().get().obstacleTo(target);
      boolean newerThanTarget = member.version().get().compareTo(target) > 0;
      if (step.isPresent() && (member.name().equals(self) || !newerThanTarget)) {
        return Optional.of(member.name() + ": " + step.get());
      }
    }
    return Optional.empty();
  }
}
