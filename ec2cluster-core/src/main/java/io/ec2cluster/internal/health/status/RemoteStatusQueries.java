package io.ec2cluster.internal.health.status;

import com.google.common.collect.Streams;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.os.threads.Parallel;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.role.StatusReport.MemberStatus;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query.Answer;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code status} and {@code failover show} on a machine that is no member. They ask a member's
 * agent, which has the engine and its password. If none answers, they show what AWS knows.
 */
public final class RemoteStatusQueries {
  /** The exit code of {@code status} if there is a published primary, and nobody can be asked. */
  public static final int UNKNOWN = 13;

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

  private final OperationContext context;
  private final Optional<String> engine;
  private final RoleView view;
  private final List<RecordSet> pool;
  private final Map<String, Member> members;
  private String unasked;

  /**
   * Reads who the members are.
   *
   * @param engine empty if the nodes run only one
   */
  public RemoteStatusQueries(OperationContext context, Optional<String> engine, RoleView view) {
    this.context = context;
    this.engine = engine;
    this.view = view;
    this.pool = Membership.pool(context);
    this.members = Membership.all(context, view, pool, context.progress()::note);
    this.unasked =
        "this machine is no member, and reaches no member's agent at port "
            + context.settings().agent().address().getPort();
  }

  /** Runs {@code status} here if this machine is a member, else from outside. */
  public static Answer status(OperationContext context, RoleEngine engine, Optional<Duration> again)
      throws InterruptedException {
    ClusterFacts facts = new ClusterFacts(context, engine);
    Answer answer =
        Membership.self(context, engine, facts::role).isPresent()
            ? facts.consistent().status().answer(context.time().now())
            : new RemoteStatusQueries(context, Optional.of(engine.id()), facts.role()).status();
    return new Answer(answer.value(), answer.text(), answer.exitCode(), again);
  }

  /** The members' verdict, or what AWS knows. */
  public Answer status() throws InterruptedException {
    return ask(MemberResponse.STATUS).orElseGet(this::knownToAws);
  }

  /** Runs {@code failover show} here if this machine is a member, else from outside. */
  public static Answer failover(OperationContext context, RoleEngine engine)
      throws InterruptedException {
    ClusterFacts facts = new ClusterFacts(context, engine);
    if (Membership.self(context, engine, facts::role).isPresent()) {
      return facts.failover().answer();
    }
    RemoteStatusQueries outside =
        new RemoteStatusQueries(context, Optional.of(engine.id()), facts.role());
    return outside.ask(MemberResponse.FAILOVER).orElseGet(() -> outside.failoverKnownToAws(facts));
  }

  private Answer failoverKnownToAws(ClusterFacts facts) {
    StringBuilder caveat = new StringBuilder();
    StatusText.line(caveat, "not asked", unasked + ", so this is only what AWS knows");
    return FailoverText.answer(new FailoverQuery(facts).reportUnasked(), caveat.toString());
  }

  private Optional<Answer> ask(String path) throws InterruptedException {
    for (AgentClient agent : reachable()) {
      Optional<MemberResponse> answer =
          agent.await(
              path,
              MemberResponse.class,
              Backoff.forPolling(context.time(), context.random(), ANSWER_TIMEOUT));
      Optional<Answer> relayed =
          answer.flatMap(given -> given.relayed(Membership.instanceId(context).orElse("")));
      if (relayed.isPresent()) {
        return relayed;
      }
      unasked =
          "this machine is no member, and %s cannot answer: %s"
              .formatted(agent, answer.map(MemberResponse::text).orElse("no answer in time"));
    }
    return Optional.empty();
  }

  private record AgentTopology(AgentClient agent, Optional<Topology> topology) {
    /** The primary knows most, and a node whose engine is down least. */
    int rank() {
      return topology.map(one -> one.servesWriters() ? 0 : one.servesReaders() ? 1 : 2).orElse(3);
    }
  }

  private List<AgentClient> reachable() throws InterruptedException {
    if (members.isEmpty()) {
      return List.of();
    }
    return Parallel.forAll(
            members.values().stream().map(one -> AgentClient.of(context, engine, one)).toList(),
            members.size(),
            agent -> new AgentTopology(agent, agent.topology()),
            received -> received.rank() == 0,
            Duration.ZERO)
        .stream()
        .filter(heard -> heard.topology().isPresent())
        .sorted(Comparator.comparingInt(AgentTopology::rank))
        .map(AgentTopology::agent)
        .toList();
  }

  private Answer knownToAws() {
    Map<String, InstanceState> instances = instances();
    SettingsFindings settings =
        new SettingsFindings(
            context, members.values().stream().map(member -> row(member, instances)).toList());
    List<MemberStatus> rows = settings.membersWithVersions();
    StatusVerdict health =
        new StatusVerdict(
            Streams.concat(
                    StatusVerdict.noPrimary(view).stream(),
                    rows.stream()
                        .filter(row -> row.owner() || row.inPool())
                        .flatMap(row -> ended(row, instances).stream())
                        .map(HealthCheck.SERVER_DOWN::saying),
                    settings.fromOutside().stream())
                .toList());
    int code = health.exitCode() == StatusVerdict.HEALTHY ? UNKNOWN : health.exitCode();
    String reach =
        members.isEmpty()
            ? "the cluster has no member; 'ec2cluster init' makes this machine one"
            : unasked + ", so this is only what AWS knows";
    StatusReport report =
        new StatusReport(
            context.cluster(),
            Membership.instanceId(context).orElse(""),
            RoleStoreAndDnsStatus.lease(context, view),
            pool.stream().map(StatusQuery::pooled).toList(),
            MemberResponse.noMember(reach),
            rows,
            health.contradictions(),
            health.problems(),
            code == UNKNOWN
                ? "not known: a primary is published, and no member could be asked"
                : StatusVerdict.verdict(code, view.record(), rows),
            Optional.empty(),
            health.notices(),
            Optional.empty(),
            health.findings());
    return new Answer(
        report, StatusText.ofOutsider(report, view.record().flatMap(RoleRecord::lastChange)), code);
  }

  private static Optional<String> ended(MemberStatus row, Map<String, InstanceState> instances) {
    return Optional.ofNullable(instances.get(row.instance()))
        .filter(instance -> instance.life() != OwnerLife.NOT_PROVEN)
        .map(instance ->
            "%s, %s, is %s: run 'ec2cluster status' on another member"
                .formatted(
                    row.instance(),
                    row.owner() ? "the primary" : "a member of the replica pool",
                    instance.word()));
  }

  private Map<String, InstanceState> instances() {
    try {
      return members.isEmpty()
          ? Map.of()
          : context.cloud().instances(context.cluster(), members.keySet());
    } catch (EnvironmentException | UsageException notAsked) {
      context
          .progress()
          .note("the states of the instances are not known: " + notAsked.getMessage());
      return Map.of();
    }
  }

  private MemberStatus row(Member member, Map<String, InstanceState> instances) {
    String id = member.instanceId();
    return new MemberStatus(
        id,
        Optional.of(member.host()),
        Optional.empty(),
        Optional.ofNullable(instances.get(id)).map(InstanceState::word),
        "untold",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        pool.stream().map(StatusQuery::pooled).anyMatch(pooled -> pooled.instance().equals(id)),
        view.record().isPresent() && view.record().get().isOwnedBy(id),
        "not asked",
        Optional.empty());
  }
}
