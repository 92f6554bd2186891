package io.ec2cluster.config;

import io.ec2cluster.config.ClusterSettings.Aws;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.config.ClusterSettings.Coordination;
import io.ec2cluster.config.ClusterSettings.Dns;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.ClusterSettings.Synchronous;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Builds {@link ClusterSettings} in code. Whatever is not set has the default of the configuration
 * file, which alone has all keys. Not thread-safe.
 */
public final class ClusterSettingsBuilder {
  private static final ClusterSettings DEFAULTS =
      ClusterSettings.of("any", CloudKind.AWS, Optional.empty(), Dns.of("Z", "", Optional.empty()));

  private final String cluster;
  private Optional<String> engine = Optional.empty();
  private Optional<Path> localDir = Optional.empty();
  private Optional<Path> stateDir = Optional.empty();
  private Optional<String> region = Optional.empty();
  private Optional<String> profile = Optional.empty();
  private boolean tagRole;
  private Optional<String> zoneId = Optional.empty();
  private Optional<String> zone = Optional.empty();
  private Optional<Template> primaryName = Optional.empty();
  private Optional<Template> replicaName = Optional.empty();
  private Optional<Template> memberName = Optional.empty();
  private Optional<Template> target = Optional.empty();
  private Duration ttl = DEFAULTS.dns().ttl();
  private String table = DEFAULTS.coordination().table();
  private List<String> remote = List.of();
  private Synchronous synchronous = DEFAULTS.synchronous();
  private String listen = DEFAULTS.agent().listen();
  private boolean openToNetwork;
  private FailoverPolicy failover = DEFAULTS.failover();
  private Duration failoverAfter = DEFAULTS.failoverAfter();
  private DataSize failoverLag = DEFAULTS.failoverLag();

  ClusterSettingsBuilder(String cluster) {
    this.cluster = cluster;
  }

  /** The id of the engine that {@code Ec2Cluster.node()} and {@code view()} mean. */
  public ClusterSettingsBuilder engine(String id) {
    engine = Optional.of(id);
    return this;
  }

  /** Uses a folder in the place of AWS, for trials on one machine. */
  public ClusterSettingsBuilder local(Path folder) {
    localDir = Optional.of(folder.toAbsolutePath());
    return this;
  }

  /** The directory for ec2cluster's own files. */
  public ClusterSettingsBuilder stateDir(Path folder) {
    stateDir = Optional.of(folder.toAbsolutePath());
    return this;
  }

  /** The region; else that of the environment, the profile or the instance. */
  public ClusterSettingsBuilder region(String id) {
    region = Optional.of(id);
    return this;
  }

  /** The profile of the shared credentials file. */
  public ClusterSettingsBuilder profile(String name) {
    profile = Optional.of(name);
    return this;
  }

  /** Whether instances are tagged with their roles, and found by these tags. */
  public ClusterSettingsBuilder tagRole(boolean tag) {
    tagRole = tag;
    return this;
  }

  /** The id of the hosted zone. */
  public ClusterSettingsBuilder zoneId(String id) {
    zoneId = Optional.of(id);
    return this;
  }

  /** The name of the hosted zone, instead of its id. */
  public ClusterSettingsBuilder zone(String name) {
    zone = Optional.of(name);
    return this;
  }

  /** The name of the primary, a template. */
  public ClusterSettingsBuilder primaryName(String name) {
    primaryName = Optional.of(Template.of(name));
    return this;
  }

  /** The name of the replica pool, a template. */
  public ClusterSettingsBuilder replicaName(String name) {
    replicaName = Optional.of(Template.of(name));
    return this;
  }

  /** The numbered name of each member, a template with the variable {@code n}. */
  public ClusterSettingsBuilder memberName(String name) {
    memberName = Optional.of(Template.of(name));
    return this;
  }

  /** What the names point at, as {@code dns.target}. */
  public ClusterSettingsBuilder target(String what) {
    target = Optional.of(Template.of(what));
    return this;
  }

  /** The TTL of both names. */
  public ClusterSettingsBuilder ttl(Duration time) {
    ttl = time;
    return this;
  }

  /** The DynamoDB table, for automatic failover and elections. */
  public ClusterSettingsBuilder table(String name) {
    table = name;
    return this;
  }

  /** The command that runs another on another node, such as {@code ssh}, or {@code ssm}. */
  public ClusterSettingsBuilder remote(String... words) {
    remote = List.of(words);
    return this;
  }

  /** How many replicas each commit waits for, and whether also while there is none. */
  public ClusterSettingsBuilder synchronous(int replicas, boolean strict) {
    synchronous = Synchronous.of(replicas, strict);
    return this;
  }

  /** Where the members' agents listen, such as {@code 0.0.0.0:8008}; others need only the port. */
  public ClusterSettingsBuilder agentListen(String address, boolean open) {
    listen = address;
    openToNetwork = open;
    return this;
  }

  /** What follows when the primary dies. */
  public ClusterSettingsBuilder failover(FailoverPolicy policy) {
    failover = policy;
    return this;
  }

  /** How long the primary's agent has to be silent before a replica takes over. */
  public ClusterSettingsBuilder failoverAfter(Duration time) {
    failoverAfter = time;
    return this;
  }

  /** How far behind a replica may be that takes over. */
  public ClusterSettingsBuilder failoverLag(DataSize size) {
    failoverLag = size;
    return this;
  }

  /**
   * The settings.
   *
   * @throws InvalidSettingException if a value is wrong, or contradicts another
   */
  public ClusterSettings build() {
    Aws aws = DEFAULTS.aws();
    Dns dns = DEFAULTS.dns();
    AgentSettings agent = DEFAULTS.agent();
    return new ClusterSettings(
        Optional.of(cluster),
        engine,
        localDir.isPresent() ? CloudKind.LOCAL : CloudKind.AWS,
        localDir,
        stateDir,
        DEFAULTS.templateSyntax(),
        DEFAULTS.roleDeadline(),
        new Aws(region, profile, tagRole, aws.retryDeadline(), aws.fenceDeadline()),
        new Dns(
            zoneId,
            zone,
            dns.privateZone(),
            primaryName,
            replicaName,
            memberName,
            ttl,
            dns.primaryTtl(),
            dns.replicaTtl(),
            target,
            dns.weight(),
            dns.settle()),
        new Coordination(Optional.empty(), table, Optional.empty()),
        DEFAULTS.hooks(),
        DEFAULTS.schedule(),
        DEFAULTS.scheduleAs(),
        remote,
        DEFAULTS.remoteProgram(),
        DEFAULTS.rejoin(),
        synchronous,
        new AgentSettings(
            listen,
            openToNetwork,
            agent.every(),
            agent.recordEvery(),
            agent.recordValid(),
            agent.tasks(),
            Optional.empty()),
        failover,
        failoverAfter,
        failoverLag,
        DEFAULTS.backup(),
        DEFAULTS.clusterConfig(),
        DEFAULTS.clusterConfigInitial(),
        DEFAULTS.certificates(),
        DEFAULTS.acceptLoss(),
        DEFAULTS.staleReads());
  }
}
