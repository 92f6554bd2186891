package io.ec2cluster.internal.health.status;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.text.RefusedLogin;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.candidates.MissingMethod;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility.Roster;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TakeoverHistory;
import io.ec2cluster.internal.primary.failover.TakeoverHistory.Entry;
import io.ec2cluster.internal.primary.steps.MemberCaveats;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Reply;
import io.ec2cluster.spi.Standing;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Judges who would take over if the primary died now. */
final class FailoverQuery {
  private final ClusterFacts facts;
  private final OperationContext context;

  FailoverQuery(ClusterFacts facts) {
    this.facts = facts;
    this.context = facts.context();
  }

  FailoverReport report() {
    return report(this::askMembers);
  }

  /** What the heartbeat lease says, where no member can be asked. */
  FailoverReport reportUnasked() {
    return report(this::trustHeartbeat);
  }

  /**
   * Why nobody would take over, if the reason is a candidate's agent. The heartbeat goes on listing
   * a replica whose server follows.
   */
  Optional<String> lackOfAgents(RoleRecord record) {
    Heartbeat heartbeat = heartbeat();
    PoolMembers pool = PoolMembers.of(context, facts.node(), facts.pool());
    Map<String, Standing> standings = standings();
    boolean allReady =
        heartbeat.candidates().stream()
            .filter(id ->
                standings.containsKey(id) && standings.get(id).answer() == Standing.Answer.YES)
            .flatMap(id -> pool.find(id).stream())
            .allMatch(member -> objection(member).isEmpty());
    if (allReady) {
      return Optional.empty();
    }
    FailoverReport report = askMembers(heartbeat, record);
    return report.next().isPresent()
        ? Optional.empty()
        : Optional.of(report.verdict() + ". Run 'ec2cluster failover' for the reasons");
  }

  private FailoverReport report(BiFunction<Heartbeat, RoleRecord, FailoverReport> armed) {
    if (context.settings().failover() == FailoverPolicy.OFF) {
      return nobody(
          Heartbeat.none(),
          List.of(),
          "failover is off; to turn it on, set 'failover: automatic' in the configuration of every node");
    }
    Optional<RoleRecord> published = facts.record().filter(RolePhase::isPublished);
    Heartbeat heartbeat = heartbeat();
    return published
        .map(record -> report(heartbeat, record, armed))
        .orElseGet(() ->
            nobody(heartbeat, List.of(), "there is no published primary; see 'ec2cluster status'"));
  }

  private Heartbeat heartbeat() {
    if (facts.heartbeat() instanceof Reply.Silence<Heartbeat> silence) {
      throw new EnvironmentException(silence.why());
    }
    return facts.heartbeat().answer().orElseThrow();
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
    TakeoverEligibility candidates =
        TakeoverEligibility.of(context, facts.node(), record, roster(), standings());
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
              ? "the replica pool has no replica; see 'ec2cluster status'"
              : "no member of the replica pool is a candidate, for the reasons listed");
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
            facts.node(),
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

  private Roster roster() {
    return Roster.of(context, PoolMembers.of(context, facts.node(), facts.pool()));
  }

  private Map<String, Standing> standings() {
    return facts.answers().members().entrySet().stream()
        .collect(ImmutableMap.toImmutableMap(one -> one.getKey().instance(), Map.Entry::getValue));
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
            .or(() ->
                heartbeat.candidates().contains(row.node())
                    ? Optional.empty()
                    : Optional.of(whyNotListed()));
    return new FailoverReport.Member(row.node(), why.isEmpty(), why);
  }

  private String whyNotListed() {
    return MissingMethod.forCandidates(facts.node())
        .map(MissingMethod::text)
        .orElse("the primary's agent has not listed it as a candidate yet");
  }

  private Optional<String> absence(Member member) {
    return isAutomatic()
        ? AgentClient.of(context, facts.engine(), member).checkReachability().whyNot()
        : Optional.empty();
  }

  /** A replica that refuses its agent's login stays in the heartbeat, because that may end. */
  private Optional<String> objection(Member member) {
    AgentClient.CallResult answer =
        AgentClient.of(context, facts.engine(), member).checkReachability();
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
}
