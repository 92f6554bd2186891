package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.agent.overview.RoleHistory.Change;
import io.ec2cluster.internal.role.status.StatusQuery;
import io.ec2cluster.role.RoleChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the page says about one cluster, ready for the template.
 *
 * @param seenBy the node whose agent says so
 * @param seenAt when the members were asked
 * @param since since when lag and changes are recorded
 * @param partial whether the lag of other replicas is recorded only now and then
 */
record ClusterView(
    String engine,
    String cluster,
    Headline headline,
    List<Advice> problems,
    Optional<Picture> picture,
    List<MemberView> members,
    List<LagChart> charts,
    List<ChangeView> changes,
    String seenBy,
    Optional<String> seenAt,
    String since,
    boolean partial) {
  /** A change of the primary: who became it, when, in two forms, and why. */
  record ChangeView(String primary, String iso, String at, String reason) {}

  /** Whether there is something to do. */
  boolean attention() {
    return !problems.isEmpty();
  }

  /** Whether there is a lag to show. */
  boolean lagging() {
    return !charts.isEmpty();
  }

  /** Whether a primary is known. */
  boolean changed() {
    return !changes.isEmpty();
  }

  static ClusterView of(ClusterWatch.Known known, Moments moments) {
    List<MemberView> members = MemberView.of(known);
    List<String> replicas =
        members.stream().filter(member -> !member.owner()).map(MemberView::id).toList();
    return new ClusterView(
        known.engine(),
        known.cluster(),
        Headline.of(known, moments),
        problems(known, moments).stream().map(Advice::of).toList(),
        Picture.of(members),
        members,
        LagChart.of(replicas, known.lags()),
        known.changes().stream().map(change -> view(change, moments)).toList(),
        known.instance(),
        known.status().at().map(moments::at),
        moments.at(known.since()),
        replicas.contains(known.instance()) && replicas.size() > 1);
  }

  private static List<String> problems(ClusterWatch.Known known, Moments moments) {
    List<String> problems = new ArrayList<>(known.status().failure().stream().toList());
    known
        .status()
        .look()
        .ifPresent(
            look -> {
              problems.addAll(look.report().contradictions());
              if (!Headline.isMoving(look.record(), moments.now())) {
                if (look.exitCode() == StatusQuery.NO_PRIMARY) {
                  problems.add(look.report().verdict());
                }
                problems.addAll(look.report().problems());
              }
            });
    return problems;
  }

  private static ChangeView view(Change change, Moments moments) {
    return new ChangeView(
        change.primary(),
        change.at().toString(),
        moments.at(change.at()),
        reason(change.by().orElse(""), change.before()));
  }

  private static String reason(String by, Optional<String> before) {
    String former = before.orElse("another node");
    return switch (by) {
      case RoleChange.INIT -> "started as the primary";
      case RoleChange.HANDOVER -> "handed over by " + former;
      case RoleChange.PROMOTE -> "promoted in place of " + former;
      case RoleChange.TAKEOVER -> "took over by itself from " + former;
      default -> "after " + former;
    };
  }
}
