package io.ec2cluster.internal.agent;

import com.google.common.base.Suppliers;
import io.ec2cluster.Time;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.ClusterSettings.RejoinPolicy;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.agent.actions.ActionRunner;
import io.ec2cluster.internal.agent.actions.ConfigCatchUp;
import io.ec2cluster.internal.agent.actions.CurrentNode;
import io.ec2cluster.internal.agent.actions.HandoverAcceptance;
import io.ec2cluster.internal.agent.actions.MigrationSwitchRecovery;
import io.ec2cluster.internal.agent.actions.MigrationSwitchWorker;
import io.ec2cluster.internal.agent.actions.NodeActions;
import io.ec2cluster.internal.agent.actions.PoolerReconciler;
import io.ec2cluster.internal.agent.actions.PoolerSupervisor;
import io.ec2cluster.internal.agent.actions.TaskScheduler;
import io.ec2cluster.internal.agent.actions.WorkRequestWorker;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.common.Worker;
import io.ec2cluster.internal.agent.failover.FailoverLoop;
import io.ec2cluster.internal.agent.failover.ObserveModeLoop;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.agent.http.HealthChecks;
import io.ec2cluster.internal.agent.http.StatusEndpoints;
import io.ec2cluster.internal.agent.http.TopologyFeed;
import io.ec2cluster.internal.agent.monitor.ClusterMonitor;
import io.ec2cluster.internal.agent.monitor.DamageSampler;
import io.ec2cluster.internal.agent.monitor.DiskSampler;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.RecordSampler;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.monitor.ServerSampler;
import io.ec2cluster.internal.agent.monitor.SiblingSampler;
import io.ec2cluster.internal.agent.overview.OverviewPage;
import io.ec2cluster.internal.agent.overview.OverviewSampler;
import io.ec2cluster.internal.agent.pool.MemberNameLoop;
import io.ec2cluster.internal.agent.pool.PoolWatch;
import io.ec2cluster.internal.agent.rules.NodeRules;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import io.ec2cluster.internal.agent.rules.RuleSettings;
import io.ec2cluster.internal.health.members.HandoverLosses;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.health.status.ClusterFacts;
import io.ec2cluster.internal.health.status.ClusterObservation;
import io.ec2cluster.internal.health.status.NodeChecks;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.DaemonThreads.Work;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.primary.transfer.PoolerPause;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Puts together what manages one role engine: samplers, rules, runner and failover loop. */
final class RoleAgent {
  private final ManagedEngine engine;
  private final Time time;
  private final AgentLog log;
  private final ClusterSettings settings;
  private final Samples samples;
  private final HealthChecks answers;
  private final HandoverAcceptance succession;
  private final ServerSampler server;
  private final RecordSampler records;
  private final MemberSampler members;
  private final SiblingSampler siblings;
  private final DiskSampler disks;
  private final ClusterMonitor monitor;
  private final OverviewSampler page;
  private final StatusEndpoints outside;
  private final Optional<FailoverLoop> failover;
  private final Optional<ObserveModeLoop> observer;
  private final Optional<ConfigCatchUp> config;
  private final WorkRequestWorker work;
  private final Optional<PoolerReconciler> poolers;
  private final Optional<PoolerSupervisor> ownPooler;
  private final Optional<MigrationSwitchWorker> forwarding;
  private final Optional<MigrationSwitchRecovery> switchRecovery;
  private final TaskScheduler tasks;
  private final ActionRunner runner;
  private final Reconciler reconciler;

  /**
   * Creates the parts without starting anything.
   *
   * @param onNewSettings called when {@link #hasNewSettings} has become true
   */
  RoleAgent(ManagedEngine engine, List<Task> due, AgentLog log, Runnable onNewSettings) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.time = context.time();
    this.log = log;
    this.settings = context.settings();
    SampleMaxAges maxAges = SampleMaxAges.of(settings.agent());
    this.samples =
        new Samples(engine.id(), context.cluster(), context.cloud().metadata().instanceId());
    this.answers = new HealthChecks(samples, maxAges, time);

    this.server = new ServerSampler(engine, samples, time, log);
    this.records = new RecordSampler(engine, samples, time, log);
    this.members = new MemberSampler(engine, samples, maxAges, time);
    this.disks = new DiskSampler(engine, samples, log);
    this.siblings = new SiblingSampler(context, samples);
    Topology.Contact contact =
        new Topology.Contact(
            context.names().primary().text(),
            settings.agent().address().getPort(),
            context.names().replica().map(DnsName::text));
    this.monitor =
        new ClusterMonitor(this::observe, samples, time, DaemonThreads.factory("agent-status"));
    this.page = new OverviewSampler(engine, samples, answers::serverStatus);
    this.outside =
        new StatusEndpoints(
            samples,
            answers,
            new TopologyFeed(samples, answers, this::knownMembers, contact),
            monitor,
            () -> new NodeChecks(engine.context(), engine.node()).run(answers.runsAs(Role.PRIMARY)),
            this::losses,
            time);
    this.failover =
        when(
            FailoverPolicy.AUTOMATIC,
            () -> new FailoverLoop(engine, samples, server, members, log));
    this.observer =
        when(
            FailoverPolicy.OBSERVE,
            () -> new ObserveModeLoop(engine, samples, maxAges, members, log));
    this.tasks = new TaskScheduler(engine, due, answers::runsAs, time, context.random(), log);
    this.config =
        engine
            .shared()
            .map(shared -> new ConfigCatchUp(engine, shared, samples, log, onNewSettings));
    this.work = new WorkRequestWorker(engine, samples, config, log);
    Supplier<CurrentNode> current = Suppliers.memoize(() -> new CurrentNode(engine));
    this.poolers =
        Optional.of(engine.node())
            .filter(node -> node.managedPooler().isPresent() || PoolerPause.isConfigured(node))
            .map(any ->
                new PoolerReconciler(
                    engine, current.get(), samples, () -> answers.primary().yes(), log));
    this.ownPooler =
        engine
            .node()
            .managedPooler()
            .map(any -> new PoolerSupervisor(engine, current.get(), samples));
    this.forwarding =
        failover
            .flatMap(any -> engine.node().forwarding())
            .map(any -> new MigrationSwitchWorker(engine, samples, poolers, log));
    this.switchRecovery =
        engine.node().forwarding().map(any -> new MigrationSwitchRecovery(engine, samples, log));
    if (forwarding.isPresent()) {
      outside.topology().reportForwarding(RoleStorage.of(context)::forwardsTo);
    }
    this.succession = new HandoverAcceptance(engine, samples, server, failover, log);
    this.runner =
        new ActionRunner(
            new NodeActions(engine, samples, tasks, failover, succession, work, log)::run,
            samples.changed());
    RuleSettings policy =
        new RuleSettings(
            samples.self(),
            failover.isPresent(),
            settings.rejoin() == RejoinPolicy.AUTOMATIC,
            settings.failoverAfter(),
            maxAges.probe());
    this.reconciler =
        new Reconciler(new NodeRules(policy), samples, this::requests, runner, this::fence, time);
  }

  private ClusterObservation observe() {
    ClusterObservation seen =
        ClusterObservation.of(() -> new ClusterFacts(engine.context(), engine.engine()));
    page.note(seen.status());
    return seen;
  }

  private HandoverLosses losses() {
    return HandoverLosses.of(
        samples.cluster(),
        samples.self(),
        MemberFacts.askWithLosses(engine.context(), engine.node()));
  }

  private Collection<Member> knownMembers() {
    return members
        .alive()
        .map(Map::values)
        .orElseGet(samples.isPublished() ? records::replicas : siblings::siblings);
  }

  private <T> Optional<T> when(FailoverPolicy failover, Supplier<T> needed) {
    return settings.failover() == failover ? Optional.of(needed.get()) : Optional.empty();
  }

  private Set<Request> requests() {
    Set<Request> requests = EnumSet.noneOf(Request.class);
    failover.ifPresent(loop -> requests.addAll(loop.requests()));

    requests.addAll(work.requests());
    if (tasks.isDue()) {
      requests.add(Request.TASK);
    }
    return requests;
  }

  private void decide() {
    reconciler.round();
    poolers.ifPresent(PoolerReconciler::notice);
  }

  private Optional<Health> wake(String call) {
    if (call.equals(AgentClient.PAUSE)) {
      poolers.ifPresent(PoolerReconciler::expectPause);
      return Optional.empty();
    }
    return records.wake(call).flatMap(succession::result);
  }

  private void fence(String reason) {
    log.warn("write lease", reason);
    failover.orElseThrow().fence();
  }

  /** The loops whose first round has to end before the agent counts as started. */
  List<Worker.Loop> samplers() {
    return List.of(
        loop("server", server::round, server::awaitNextRound),
        loop("role", records::round, records::awaitNextRound));
  }

  private Worker.Loop loop(String name, Work round, Work awaitNextRound) {
    return new Worker.Loop(engine.id() + " " + name, round, awaitNextRound);
  }

  /** The loops that decide and act. */
  List<Worker.Loop> actors() {
    List<Worker.Loop> loops = new ArrayList<>();
    loops.add(loop("rules", this::decide, reconciler::awaitNextRound));
    loops.add(loop("action", runner::round, runner::awaitNextRound));
    poolers.ifPresent(watch -> loops.add(loop("poolers", watch::round, watch::awaitNextRound)));
    ownPooler.ifPresent(one -> loops.add(loop("pooler", one::round, one::awaitNextRound)));
    forwarding.ifPresent(one -> loops.add(loop("forwarding", one::round, one::awaitNextRound)));
    switchRecovery.ifPresent(one -> loops.add(loop("migration", one::round, one::awaitNextRound)));
    if (WorkRequests.areTaken(settings)) {
      loops.add(loop("requests", work::round, work::awaitNextRound));
    }
    config.ifPresent(one -> loops.add(loop("configuration", one::round, one::awaitNextRound)));
    if (settings.failover() != FailoverPolicy.OFF) {
      loops.add(loop("candidates", members::round, members::awaitNextRound));
    }
    if (failover.isPresent()) {
      DamageSampler damage = new DamageSampler(engine, samples, log);
      loops.add(loop("logins", damage::round, damage::awaitNextRound));
    }
    if (settings.dns().replicaName().isPresent()) {
      PoolWatch pool =
          new PoolWatch(engine, samples, SampleMaxAges.of(settings.agent()), time, log);
      loops.add(loop("pool", pool::round, pool::awaitNextRound));
    }
    if (!engine.context().memberNames().isEmpty()) {
      MemberNameLoop names = new MemberNameLoop(engine.context(), samples, this::knownMembers, log);
      loops.add(loop("names", names::round, names::awaitNextRound));
    }
    if (settings.agent().openToNetwork() || failover.isPresent()) {
      loops.add(loop("siblings", siblings::round, siblings::awaitNextRound));
    }
    if (settings.backup().to().isPresent() && Site.of(engine.node()).isPresent()) {
      SiteLoop site = new SiteLoop(engine, samples, log, time);
      loops.add(loop("mark", site::stopIfReplaced, site::awaitMark));
      loops.add(loop("timeline", site::keepTimeline, site::awaitTimeline));
    }
    loops.add(loop("disks", disks::round, disks::awaitNextRound));
    Work beat = () -> time.sleep(Heartbeat.interval(settings.failoverAfter()));
    observer.ifPresent(watch -> loops.add(loop("failover", watch::round, beat)));
    return loops;
  }

  /** Whether the agent has to start again with other settings. */
  boolean hasNewSettings() {
    return config.filter(ConfigCatchUp::isAgentOutdated).isPresent();
  }

  /** The same, and nothing would be cut off. */
  boolean isOutdated() {
    return hasNewSettings() && !runner.isBusy() && work.isIdle();
  }

  /** The loop that keeps the write lease. It has to end last. */
  Optional<Worker.Loop> heartbeats() {
    return failover.map(one -> loop("failover", one::round, one::awaitNextRound));
  }

  /** Called when all loops have ended. */
  void end() {
    outside.end();
    poolers.ifPresent(PoolerReconciler::end);
    ownPooler.ifPresent(PoolerSupervisor::end);
    observer.ifPresent(ObserveModeLoop::end);
    failover.ifPresent(FailoverLoop::end);
  }

  Samples samples() {
    return samples;
  }

  TaskScheduler tasks() {
    return tasks;
  }

  /** When the last round of the server's sampler began. */
  long lastProbe() {
    return server.lastBegun();
  }

  /** What answers load balancers and the other agents. */
  Endpoints.Engine endPoints() {
    return new Endpoints.Engine(
        samples,
        answers,
        outside,
        failover
            .map(FailoverLoop::answers)
            .map(peer ->
                new Endpoints.Peer(
                    () -> answers.candidacy(peer.reachability()),
                    peer::facts,
                    Map.of(
                        "promise",
                        peer::promise,
                        "waive",
                        peer::waive,
                        "second",
                        peer::approvesTakeover),
                    this::wake)));
  }

  /** What {@code /overview} shows. */
  OverviewPage.Cluster cluster() {
    return new OverviewPage.Cluster(monitor, page, reconciler::reason);
  }
}
