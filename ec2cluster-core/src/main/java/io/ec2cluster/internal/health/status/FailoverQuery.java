package io.ec2cluster.internal.health.status;

import com.google.common.base.Ascii;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.text.RefusedLogin;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.TakeoverHistory;
import io.ec2cluster.internal.primary.failover.TakeoverHistory.Entry;
import io.ec2cluster.internal.primary.steps.MemberCaveats;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query.Answer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code failover show}: who would take over if the primary died now. */
public final class FailoverQuery {
  private static final int SOMEBODY = 0;
  private static final int NOBODY = 10;

  /** A command's first request also loads the SDK, which takes seconds on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final OperationContext context;
  private final String engine;
  private final Supplier<EngineNode> node;
  private final Supplier<RoleView> view;

  public FailoverQuery(OperationContext context, String engine, EngineNode node) {
    this(context, engine, () -> node, () -> RoleSteps.roleStore(context).view());
  }

  FailoverQuery(
      OperationContext context, String engine, Supplier<EngineNode> node, Supplier<RoleView> view) {
    this.view = view;
    this.engine = engine;
    this.context = context;
    this.node = node;
  }

  /** Exit code 10 if nobody would. */
  public Answer show() {
    return answer(report(), "");
  }

  /** Asks the table and the members. */
  public FailoverReport report() {
    return report(this::askMembers);
  }

  /** What the heartbeat lease says, where no member can be asked. */
  Answer showUnasked(String why) {
    StringBuilder head = new StringBuilder();
    StatusText.line(head, "not asked", why + ", so this is only what AWS knows");
    return answer(report(this::trustHeartbeat), head.toString());
  }

  private FailoverReport report(BiFunction<Heartbeat, RoleRecord, FailoverReport> armed) {
    if (context.settings().failover() == FailoverPolicy.OFF) {
      return nobody(
          Heartbeat.none(),
          List.of(),
          "failover is off; to turn it on, set 'failover: automatic' in the configuration of every node");
    }
    Heartbeat heartbeat = heartbeat();
    return view.get()
        .record()
        .filter(RolePhase::isPublished)
        .map(record -> report(heartbeat, record, armed))
        .orElseGet(
            () ->
                nobody(
                    heartbeat,
                    List.of(),
                    "there is no published primary; see 'ec2cluster status'"));
  }

  private Heartbeat heartbeat() {
    TableHeartbeatStore stored = TableHeartbeatStore.of(context, TIMEOUT);
    return stored
        .read()
        .orElseThrow(() -> new EnvironmentException(stored.problem().orElse("no answer")));
  }

  private FailoverReport report(
      Heartbeat heartbeat,
      RoleRecord record,
      BiFunction<Heartbeat, RoleRecord, FailoverReport> armed) {
    if (isAutomatic() && FailoverReadiness.isInZone(context)) {
      return nobody(heartbeat, List.of(), FailoverReadiness.IN_ZONE);
    }
    Optional<String> failure = FailoverReadiness.failure(heartbeat, record);
    if (failure.isPresent()) {
      return withoutSuccessor(heartbeat, List.of(), failure.get());
    }
    return FailoverReadiness.hindrance(context, heartbeat, record)
        .map(why -> nobody(heartbeat, List.of(), why))
        .orElseGet(() -> armed.apply(heartbeat, record));
  }

  private FailoverReport trustHeartbeat(Heartbeat heartbeat, RoleRecord record) {
    List<String> named = heartbeat.candidates().stream().sorted().toList();
    return named.isEmpty()
        ? nobody(heartbeat, List.of(), "the primary's last heartbeat names no candidate")
        : reportOf(
            heartbeat,
            Optional.of(named.get(0)),
            named.stream()
                .map(id -> new FailoverReport.Member(id, true, Optional.empty()))
                .toList(),
            "by the last heartbeat of %s, %s would take over after %s s; no member could be asked"
                .formatted(record.owner(), String.join(" or ", named), heartbeat.ttl().toSeconds()),
            List.of());
  }

  private FailoverReport askMembers(Heartbeat heartbeat, RoleRecord record) {
    TakeoverEligibility candidates = TakeoverEligibility.of(context, node.get(), record);
    List<FailoverReport.Member> members =
        candidates.rows().stream().map(row -> member(row, heartbeat)).toList();
    List<String> ready =
        members.stream()
            .filter(FailoverReport.Member::candidate)
            .map(FailoverReport.Member::instance)
            .toList();
    Optional<String> next =
        candidates.first().filter(ready::contains).or(() -> ready.stream().findFirst());
    if (next.isEmpty()) {
      return nobody(
          heartbeat,
          members,
          members.isEmpty()
              ? "the primary has no replica in the pool; see 'ec2cluster status'"
              : "no replica in the pool is a candidate, for the reasons listed");
    }
    if (ready.size() < heartbeat.quorum()) {
      return nobody(
          heartbeat,
          members,
          "with synchronous commits, %d replicas must be candidates so that one of them has the last commit; found %d"
              .formatted(heartbeat.quorum(), ready.size()));
    }
    if (heartbeat.seconded()
        && ready.size() == 1
        && !canBeSeconded(next.get(), candidates, heartbeat)) {
      return nobody(
          heartbeat,
          members,
          "%s needs the agreement of another candidate's agent, and none answers"
              .formatted(next.get()));
    }
    MemberCaveats caveats =
        MemberCaveats.ask(
            node.get(),
            Stream.concat(
                    Stream.of(Members.of(record.owner())),
                    candidates.rows().stream()
                        .filter(TakeoverEligibility.Row::alive)
                        .map(TakeoverEligibility.Row::member))
                .distinct()
                .toList());
    return reportOf(
        heartbeat,
        next,
        members,
        "if %s died, %s would take over after %s s, and %s%s"
            .formatted(
                record.owner(),
                next.get(),
                heartbeat.ttl().toSeconds(),
                heartbeat.quorum() > 0
                    ? synchronousLoss(caveats)
                    : lag(candidates, next.get()) + " would be lost",
                context.settings().failover() == FailoverPolicy.OBSERVE
                    ? "; but with 'failover: observe' the agents only log that"
                    : ""),
        caveats.notices());
  }

  /** A candidate's agent can agree even if its own server could not take over. */
  private boolean canBeSeconded(String next, TakeoverEligibility candidates, Heartbeat heartbeat) {
    return candidates.rows().stream()
        .filter(row -> !row.node().equals(next) && heartbeat.candidates().contains(row.node()))
        .anyMatch(row -> absence(row.member()).isEmpty());
  }

  private static String synchronousLoss(MemberCaveats caveats) {
    if (!caveats.losingCommits().isEmpty()) {
      return "confirmed commits could be lost: " + String.join("; ", caveats.losingCommits());
    }
    return "no confirmed commit would be lost"
        + (caveats.notices().isEmpty() ? "" : " by that alone; but see the notices");
  }

  /** What the next primary lacks now. */
  private static String lag(TakeoverEligibility candidates, String next) {
    OptionalLong lag =
        candidates.rows().stream()
            .filter(row -> row.node().equals(next))
            .findFirst()
            .map(TakeoverEligibility.Row::lag)
            .orElse(OptionalLong.empty());
    return lag.isPresent() ? Sizes.text(lag.getAsLong()) : "what it has not received";
  }

  /** How long a pause lasts, in words. */
  static String until(Instant end) {
    return end.equals(FailoverPause.ENDLESS)
        ? "until somebody ends that"
        : "until " + end.truncatedTo(ChronoUnit.SECONDS);
  }

  private FailoverReport.Member member(TakeoverEligibility.Row row, Heartbeat heartbeat) {
    Optional<String> why =
        row.whyNot()
            .or(() -> isAutomatic() ? objection(row.member()) : Optional.empty())
            .or(
                () ->
                    heartbeat.candidates().contains(row.node())
                        ? Optional.empty()
                        : Optional.of("the primary's agent has not listed it as a candidate yet"));
    return new FailoverReport.Member(row.node(), why.isEmpty(), why);
  }

  private Optional<String> absence(Member member) {
    return isAutomatic()
        ? AgentClient.of(context, engine, member).checkReachability().whyNot()
        : Optional.empty();
  }

  /** A replica that refuses its agent's login stays in the heartbeat, because that may end. */
  private Optional<String> objection(Member member) {
    AgentClient.CallResult answer = AgentClient.of(context, engine, member).checkReachability();
    return answer.whyNot().or(() -> Optional.of(answer.reason()).filter(RefusedLogin::isIn));
  }

  private boolean isAutomatic() {
    return context.settings().failover() == FailoverPolicy.AUTOMATIC;
  }

  private FailoverReport nobody(
      Heartbeat heartbeat, List<FailoverReport.Member> members, String reason) {
    return withoutSuccessor(heartbeat, members, "nobody would take over: " + reason);
  }

  private FailoverReport withoutSuccessor(
      Heartbeat heartbeat, List<FailoverReport.Member> members, String verdict) {
    return reportOf(heartbeat, Optional.empty(), members, verdict, List.of());
  }

  private FailoverReport reportOf(
      Heartbeat last,
      Optional<String> next,
      List<FailoverReport.Member> members,
      String verdict,
      List<String> notices) {
    Optional<Instant> since = next.or(last::holder).map(any -> last.since());
    return new FailoverReport(
        mode(), last.holder(), since, next, members, past(), verdict, notices);
  }

  private List<Entry> past() {
    if (context.settings().failover() == FailoverPolicy.OFF) {
      return List.of();
    }
    try {
      return TakeoverHistory.of(context).list();
    } catch (EnvironmentException unreadable) {
      // The verdict does not depend on it.
      context.progress().progress(String.valueOf(unreadable.getMessage()));
      return List.of();
    }
  }

  private String mode() {
    return Ascii.toLowerCase(context.settings().failover().name());
  }

  private static Answer answer(FailoverReport report, String caveat) {
    return new Answer(report, text(report, caveat), report.next().isPresent() ? SOMEBODY : NOBODY);
  }

  private static String text(FailoverReport report, String caveat) {
    StringBuilder text = new StringBuilder();
    StatusText.line(text, "verdict", report.verdict());
    text.append(caveat);
    report.notices().forEach(notice -> StatusText.line(text, "notice", notice));
    StatusText.line(text, "failover", report.mode());
    if (report.holder().isPresent()) {
      StatusText.line(
          text,
          "heartbeats",
          "from "
              + report.holder().get()
              + report.since().map(since -> ", since " + since).orElse(""));
    }
    if (!report.members().isEmpty()) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("NODE", "TAKES OVER", "WHY NOT"));
      for (FailoverReport.Member member : report.members()) {
        rows.add(
            List.of(
                member.instance(),
                report.next().equals(Optional.of(member.instance()))
                    ? "first"
                    : member.candidate() ? "next" : "no",
                member.why().orElse("-")));
      }
      text.append('\n').append(TextTable.of(rows));
    }

    if (!report.takeovers().isEmpty()) {
      text.append('\n').append(TextTable.of(takeovers(report.takeovers())));
    }
    if (report.takeovers().stream().anyMatch(takeover -> takeover.lost().isEmpty())) {
      text.append(
          "\nLOST is not known: writes may have been lost, and only the old primary can tell. With Postgres, it counts them when it rejoins\n");
    }
    return text.toString();
  }

  private static List<List<String>> takeovers(List<Entry> past) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TAKEOVER", "FROM", "TO", "EPOCH", "CAUSE", "TOOK", "LOST"));
    past.forEach(
        takeover ->
            rows.add(
                List.of(
                    takeover.at().toString(),
                    takeover.from(),
                    takeover.to(),
                    Long.toString(takeover.epoch()),
                    takeover.why().orElse("-"),
                    takeover.took().orElse("-"),
                    takeover.lost().orElse("not known"))));
    return rows;
  }
}
