package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.arguments.ConfigFollower;
import io.ec2cluster.etcd.internal.arguments.MemberArguments;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.node.GradualUpgrade;
import io.ec2cluster.etcd.internal.node.LearnerPromotion;
import io.ec2cluster.etcd.internal.node.LeaveRequest;
import io.ec2cluster.etcd.internal.node.MemberFoundingStore;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.etcd.internal.node.NodeAgent;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.node.NodeLifecycle;
import io.ec2cluster.etcd.internal.node.RaftRelay;
import io.ec2cluster.etcd.internal.node.RunningRules;
import io.ec2cluster.etcd.internal.node.StartRules;
import io.ec2cluster.etcd.internal.records.PublicationLoop;
import io.ec2cluster.etcd.internal.recovery.RecoveryAgent;
import io.ec2cluster.etcd.internal.server.EtcdProcess;
import io.ec2cluster.etcd.internal.server.EtcdServer;
import io.ec2cluster.etcd.internal.server.EtcdVersion;
import io.ec2cluster.etcd.internal.server.VersionGate;
import io.ec2cluster.etcd.internal.settings.ClusterCertificate;
import io.ec2cluster.etcd.internal.settings.DnsRecords;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.etcd.internal.settings.MemberAccess;
import io.ec2cluster.etcd.internal.upkeep.Upkeep;
import io.ec2cluster.internal.commands.history.AgentActions;
import io.ec2cluster.internal.health.CheckMetrics;
import io.ec2cluster.internal.os.file.ProcessLock;
import io.ec2cluster.internal.os.host.ServiceNotice;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.spi.OperationContext;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code etcd run}: keeps this node's etcd in its cluster until it is interrupted. */
public final class RunCommand {
  /** The pause while something is under way. */
  private static final Duration ACTIVE_INTERVAL = Duration.ofMillis(200);

  /** The pause while others must act first. */
  private static final Duration WAITING_INTERVAL = Duration.ofSeconds(1);

  /** The pause while the cluster is healthy. The end of etcd is noticed earlier. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  private final OperationContext context;
  private final EtcdServer server;
  private final MemberFoundingStore founding;
  private final NodeLifecycle life;
  private final Shutdown ending;
  private final LeaveRequest request;
  private final ServiceNotice notice;
  private final Optional<GradualUpgrade> upgrade;
  private final Optional<ConfigFollower> follower;
  private final RaftRelay relay;
  private final RecoveryAgent recovery;
  private boolean ready;

  private RunCommand(
      OperationContext context,
      NodeFactory factory,
      Node node,
      MemberFoundingStore founding,
      Optional<VersionGate> programs,
      Optional<ConfigFollower> follower,
      ServiceNotice notice) {
    this.follower = follower;
    EtcdSettings settings = factory.settings();
    this.recovery = new RecoveryAgent(context, factory, node);
    NodeAgent agent =
        new NodeAgent(
            node,
            new StartRules(settings.foundingWait(), settings.formingDeadline()),
            new RunningRules(settings.formingDeadline(), LearnerPromotion.LARGEST_LAG),
            settings.grace(),
            recovery);
    this.context = context;
    this.founding = founding;
    this.server = node.server();
    this.notice = notice;
    this.life = new NodeLifecycle(node, agent, node.reporter());
    this.ending = new Shutdown(node, life, settings, notice, context.progress());
    this.relay = new RaftRelay(node, new MemberAccess(context, settings).peerContext());
    this.request = factory.leaveRequest();
    this.upgrade = programs.map(both -> new GradualUpgrade(node, both));
  }

  /** Runs the operation. */
  public static void run(OperationContext context, AgentActions history)
      throws InterruptedException {
    NodeFactory factory = new NodeFactory(context);
    EtcdSettings settings = factory.settings();
    factory.admission().requireProtection();
    requireProgram("binary", settings.binary());
    settings.previousBinary().ifPresent(program -> requireProgram("previous-binary", program));
    Consumer<String> reporter = context.progress()::progress;
    EtcdVersion version = EtcdVersion.ofProgram(settings.binary(), context.commands());
    version.fault().ifPresent(fault -> reporter.accept("etcd %s %s".formatted(version, fault)));
    EtcdProcess.ignoredVariablesNotice(System.getenv().keySet()).ifPresent(reporter);
    ServiceNotice notice = new ServiceNotice(System.getenv(), context.commands(), reporter);
    // The node needs its certificate before etcd is started or called.
    Optional<NodeCertificate> certificate = new ClusterCertificate(context).find();
    if (certificate.isPresent()) {
      certificate.get().provide(context.progress());
    }
    Optional<VersionGate> programs = factory.versionGate();
    MemberArguments arguments =
        new MemberArguments(
            factory,
            programs.isPresent() ? programs.get() : _ -> settings.binary(),
            context.commands(),
            reporter);
    EtcdProcess server = factory.process(arguments);
    MemberFoundingStore founding = new MemberFoundingStore(factory, reporter);
    Node node = factory.node(server, founding, history);
    Optional<DnsRecords> records = factory.records();
    if (records.isPresent()) {
      records.get().check(() -> clusterExists(node), reporter);
    }
    Optional<SnapshotSchedule> snapshots = SnapshotSchedule.find(context, factory);
    ProcessLock lock = factory.lock();
    try (lock) {
      factory.announce();
      // A new run should be a member again, whatever the previous one was asked to do.
      factory.leaveRequest().forget();
      if (server.runs()) {
        founding.requireAdmission();
      }
      if (server.runsWithOtherTls()) {
        server.stop();
      }
      Optional<PublicationLoop> publication = records.map(found -> found.loop(reporter));
      Node heard =
          node.withListeners(
              published -> publication.ifPresent(loop -> loop.accept(published)),
              message -> {
                reporter.accept(message);
                notice.status(message);
              });
      Optional<ConfigFollower> follower =
          SharedConfig.ofService()
              .map(config -> new ConfigFollower(config, factory, heard, arguments));
      Upkeep upkeep =
          new Upkeep(
              factory
                  .node(server, factory.foundingStore(), history)
                  .withListeners(_ -> {}, reporter),
              StatusQuery.comparison(context, factory),
              arguments::mayCompact);
      Optional<CheckMetrics> metrics =
          settings.checksPort().map(port -> metrics(context, factory, port));
      try (BackgroundThreads threads = new BackgroundThreads(reporter)) {
        threads.start(
            "etcd-upkeep", "the members are compared and defragmented no longer", upkeep::run);
        metrics.ifPresent(
            one -> threads.start("etcd-checks", "the checks run no longer", one::run));
        publication.ifPresent(
            loop -> threads.start("etcd-records", "the records are kept no longer", loop::run));
        snapshots.ifPresent(
            due -> threads.start("etcd-snapshots", "no more snapshots are taken", due::run));
        certificate
            .map(own -> new CertificateRenewal(context, own, node))
            .ifPresent(renewal ->
                threads.start(
                    "etcd-certificate", "no more certificates are renewed", renewal::run));
        new RunCommand(context, factory, heard, founding, programs, follower, notice)
            .untilInterrupted();
      } finally {
        metrics.ifPresent(CheckMetrics::close);
      }
    }
  }

  /** Data that cannot be read is data, and a record that cannot be read may be there. */
  private static boolean clusterExists(Node node) throws InterruptedException {
    try {
      return node.data().identity().isPresent()
          || node.foundingStore().read().filter(FoundingRecord::isFormed).isPresent();
    } catch (EnvironmentException unknown) {
      return true;
    }
  }

  private static CheckMetrics metrics(OperationContext context, NodeFactory factory, int port) {
    StatusQuery.Sources sources =
        StatusQuery.Sources.of(context, factory, factory.memberClients().api());
    return new CheckMetrics(
        new InetSocketAddress(factory.address(), port),
        "etcd",
        Map.of(factory.cluster(), () -> StatusQuery.reported(sources).checks()),
        context.time(),
        context.progress()::progress);
  }

  /** Refuses a missing program. */
  static void requireProgram(String key, Path program) {
    if (!Files.isExecutable(program)) {
      throw new UsageException(
          "etcd: %s: found no program at %s: install it (Debian: apt-get install etcd-server) or say where it is"
              .formatted(key, program));
    }
  }

  private void untilInterrupted() throws InterruptedException {
    if (server.runs()) {
      context
          .progress()
          .progress("taking over the etcd that an earlier run has left at " + server.clientUrl());
    }
    boolean leaveRequested = false;
    try (relay;
        recovery) {
      while (true) {
        pause(round());
      }
    } catch (InterruptedException | InterruptedOperationException interruption) {
      leaveRequested = true;
      throw interruption;
    } finally {
      ending.end(leaveRequested);
    }
  }

  /**
   * Notifies systemd that the node is up, and leaves the cluster if {@code etcd leave} has asked
   * for it.
   */
  private void notifyAndCheckLeaveRequest() throws InterruptedException {
    if (life.serves() && !ready) {
      ready = true;
      notice.ready();
    }
    if (life.serves() && upgrade.isPresent()) {
      upgrade.get().round();
    }
    if (request.isWanted()) {
      request.answer(ending.leave());
    }
  }

  private Duration round() throws InterruptedException {
    try {
      // First, so that a node that was away starts with the current version.
      if (follower.isPresent() && !life.hasDeparted() && follower.get().round(life.serves())) {
        life.onPlannedStop();
      }
      NodeAgent.Pace pace = life.round();
      relay.round(life.serves());
      notifyAndCheckLeaveRequest();
      if (life.serves()) {
        founding.onServing();
      }
      return pause(pace);
    } catch (Ec2ClusterException failed) {
      if (failed.outcome() != Outcome.ENVIRONMENT_FAILED
          && failed.outcome() != Outcome.NOT_REACHED) {
        throw failed;
      }
      context.progress().progress("trying again: " + failed.getMessage());
      return Duration.ofSeconds(1).plusMillis(context.random().nextInt(1000));
    }
  }

  /** Waits. Returns early if etcd ends or a request to leave arrives. */
  private void pause(Duration pause) throws InterruptedException {
    Time time = context.time();
    long end = time.nanos() + pause.toNanos();
    boolean ran = server.runs();
    do {
      time.sleep(
          ACTIVE_INTERVAL
              .dividedBy(2)
              .plusMillis(context.random().nextInt((int) ACTIVE_INTERVAL.toMillis())));
    } while (time.nanos() - end < 0 && server.runs() == ran && !request.isWanted());
  }

  private static Duration pause(NodeAgent.Pace pace) {
    return switch (pace) {
      case SOON -> ACTIVE_INTERVAL;
      case LATER -> WAITING_INTERVAL;
      case IDLE -> IDLE_INTERVAL;
    };
  }
}
