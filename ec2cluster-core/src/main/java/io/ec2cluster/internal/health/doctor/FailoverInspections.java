package io.ec2cluster.internal.health.doctor;

import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.cloud.aws.network.TableRoute;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.Watchdog;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.RoleEngine;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What would keep a replica from taking over automatically. */
public final class FailoverInspections {
  private static final String RUN_AGENT =
      "systemctl enable ec2cluster-agent.service, and restart it";

  private final OperationContext context;
  private final ClusterSettings settings;
  private final RoleEngine engine;
  private final Machine machine;

  /** Creates it with the context of the engine, whose settings say how it is killed. */
  public FailoverInspections(OperationContext context, RoleEngine engine, Machine machine) {
    this.context = context;
    this.settings = context.settings();
    this.engine = engine;
    this.machine = machine;
  }

  /** None if failover is off. */
  public List<Inspection> inspections() {
    if (settings.failover() == FailoverPolicy.OFF) {
      return List.of();
    }
    List<Inspection> all = new ArrayList<>();
    all.add(
        new Inspection(
            "failover",
            "automatic failover needs Linux",
            () -> missingPool(settings).orElseGet(this::configuration)));
    all.add(new Inspection("role", "", this::role));
    if (settings.cloud() == CloudKind.AWS) {
      all.add(
          new Inspection(
              "heartbeat lease",
              "run 'ec2cluster coordination create', and add /usr/share/ec2cluster/iam/failover.json to this node's role",
              this::heartbeatLease));
    }
    context
        .cloud()
        .as(AwsCloud.class)
        .map(TableRoute::of)
        .ifPresent(route ->
            all.add(new Inspection("route to DynamoDB", "", () -> route.check(this::nodes))));
    if (isAutomatic()) {
      all.add(new Inspection("agent", "", this::agent));
      all.add(new Inspection("watchdog", "", this::watchdog));
    }
    return List.copyOf(all);
  }

  private boolean isAutomatic() {
    return settings.failover() == FailoverPolicy.AUTOMATIC;
  }

  /** The problem of a failover without a replica pool, which {@code config check} names too. */
  public static Optional<Finding> missingPool(ClusterSettings settings) {
    return settings.failover() != FailoverPolicy.OFF && settings.dns().replicaName().isEmpty()
        ? Optional.of(
            Finding.problem(
                "there is no replica pool, whose members could take over", "set dns.replica-name"))
        : Optional.empty();
  }

  private Finding configuration() {
    // Fails where there is no such clock.
    var _ = new BootClock().nanos();
    if (isAutomatic() && isOutOfReach(settings.agent().address().getAddress())) {
      return Finding.problem(
          "the other nodes cannot reach the agent at %s, so this node would never take over"
              .formatted(settings.agent().listen()),
          "set agent.listen to 0.0.0.0:8008 or this node's address, with the same port on every node, and agent.open-to-network to true");
    }
    return Finding.ok(
        "%s, after %s without a heartbeat"
            .formatted(
                isAutomatic() ? "automatic" : "only observed",
                Durations.text(settings.failoverAfter())));
  }

  /** Nodes that share a machine have a loopback address each. */
  private boolean isOutOfReach(InetAddress listens) {
    return listens.isLoopbackAddress()
        && !context.cloud().metadata().localIpv4().equals(Optional.of(listens.getHostAddress()));
  }

  /** The agent acts only on an engine whose role it knows. */
  private Finding role() {
    EngineNode node = engine.node(context);
    Probe probe = node.probe();
    if (probe.running() != Probe.Running.YES) {
      return Finding.notChecked("the server does not run, or does not answer");
    }
    return ServerStatus.role(node, probe)
        .map(role -> Finding.ok("runs as " + role.label()))
        .orElseGet(() ->
            Finding.problem(
                "%s runs and does not report its role (%s), so this node takes no part in failover"
                    .formatted(engine.id(), probe.description()),
                "run 'ec2cluster init'; give an engine of your own a probe() with the role"));
  }

  /** The instance ids of this node, the primary and the pool. */
  private Set<String> nodes() {
    Set<String> ids = new HashSet<>();
    ids.add(context.cloud().metadata().instanceId());
    RoleSteps.readRecord(context).ifPresent(record -> ids.add(record.owner().instanceId()));
    if (context.names().replica().isPresent()) {
      RoleSteps.pool(context).members().stream()
          .flatMap(set -> set.weighted().stream())
          .forEach(member -> ids.add(member.setIdentifier()));
    }
    return ids;
  }

  private Finding heartbeatLease() {
    TableHeartbeatStore.tryWriting(context);
    return Finding.ok("dynamodb:PutItem is allowed; tested without writing");
  }

  /** Before the first {@code init} no agent runs, so that is only a warning. */
  private Finding agent() {
    AgentClient.CallResult reply = AgentClient.own(context, engine.id()).checkReachability();
    return switch (reply.verdict()) {
      case YES -> Finding.ok(reply.reason());
      case ABSENT ->
          Finding.warning(reply.reason() + ": this node takes no part in failover", RUN_AGENT);
      case NO, NOT_YET -> Finding.problem(reply.reason(), "see the agent's log");
    };
  }

  private Finding watchdog() {
    List<String> kill = engine.node(context).killCommand();
    if (kill.isEmpty()) {
      return Finding.problem(
          "the watchdog has no command that kills %s, so no replica may take over from this node"
              .formatted(engine.id()),
          "set script.kill, or give an engine of your own killCommand()");
    }
    List<String> missing =
        Watchdog.PROGRAMS.stream().filter(program -> machine.find(program).isEmpty()).toList();
    if (!missing.isEmpty()) {
      return Finding.problem(
          "the watchdog cannot start without %s, so no replica may take over from this node"
              .formatted(String.join(" and ", missing)),
          "install util-linux and coreutils, or correct PATH");
    }
    WriteLeaseFile writeLease = WriteLeaseFile.of(context);
    if (new Watchdog(writeLease, kill).runs()) {
      return Finding.ok("runs");
    }
    return writeLease.open().left(new BootClock().nanos()).isPresent()
        ? Finding.problem("does not run, though a replica may take over from this node", RUN_AGENT)
        : Finding.ok("the agent starts it while this node is the primary");
  }
}
