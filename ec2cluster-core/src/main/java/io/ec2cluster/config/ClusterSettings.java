package io.ec2cluster.config;

import com.google.common.base.Ascii;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.RepositoryLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Core's settings: the top level of the configuration file, without the engines' sections. An
 * embedding application creates them with {@link #of} and passes them to the builder.
 */
public record ClusterSettings(
    @Setting("name of the cluster, a DNS label; else from user data or the instance tag 'cluster'")
        Optional<String> cluster,
    @Setting("the engine that 'ec2cluster init' and the other top-level commands mean")
        Optional<String> engine,
    @Setting(value = "the back end: aws or local", defaultValue = "aws") CloudKind cloud,
    @Setting("directory of the local back end") Optional<Path> localDir,
    @Setting("directory for ec2cluster's own files on this node") Optional<Path> stateDir,
    @Setting(value = "how templates name variables: mustache or percent", defaultValue = "mustache")
        TemplateSyntax templateSyntax,
    @Setting(value = "how long init waits for its role to be decided", defaultValue = "10m")
        Duration roleDeadline,
    @Setting("region, profile and the like") Aws aws,
    @Setting("zone and names") Dns dns,
    @Setting("where small records and leases are kept") Coordination coordination,
    @Setting("programs to run around the steps") Hooks hooks,
    @Setting("jobs that run on the primary alone") List<ScheduledJob> schedule,
    @Setting(
            value = "what runs the jobs: cron, systemd, or auto: systemd where it runs, else cron",
            defaultValue = "auto")
        ScheduleForm scheduleAs,
    @Setting(
            value =
                "argument vector that runs a command on another node, such as [ssh, -oBatchMode=yes]; its host and the arguments of the command follow; ssm alone: AWS Systems Manager",
            single = true)
        List<String> remote,
    @Setting(
            value = "argument vector of ec2cluster on the other node",
            defaultValue = "[ec2cluster]")
        List<String> remoteProgram,
    @Setting(
            value =
                "what init does on a former primary: by-hand explains, automatic does the safe part",
            defaultValue = "by-hand")
        RejoinPolicy rejoin,
    @Setting("commits that wait for replicas") Synchronous synchronous,
    @Setting("what 'ec2cluster agent' does, and how often") AgentSettings agent,
    @Setting(
            value =
                "automatic: a replica takes over from a dead primary; observe: agents only say which one would; off",
            defaultValue = "off")
        FailoverPolicy failover,
    @Setting(
            value =
                "how long the primary's agent has to be silent before a replica would take over",
            defaultValue = "10s")
        Duration failoverAfter,
    @Setting(
            value = "how far behind the primary a replica may be that would take over",
            defaultValue = "16MB")
        DataSize failoverLag,
    @Setting("where backups are kept, how often they are taken, and for how long")
        BackupSettings backup,
    @Setting(
            "where the configuration that all members share is stored: s3://BUCKET/PREFIX, or a folder")
        Optional<String> clusterConfig,
    @Setting("file with the shared configuration that counts while that store is empty")
        Optional<Path> clusterConfigInitial,
    @Setting("gives the cluster its own certificate authority, and each node a certificate")
        Optional<CertificateSettings> certificates,
    @Setting(
            "what handover and restart may lose without --accept-data-loss: unreplicated (such as unlogged tables), slots")
        List<AcceptedLoss> acceptLoss,
    @Setting(
            value =
                "whether the last replica keeps its readers beyond max-lag; otherwise the primary serves them",
            defaultValue = "false")
        boolean staleReads) {
  private static final Pattern LABEL =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

  private static final Duration SHORTEST_PACE = Duration.ofSeconds(5);
  private static final Duration SHORTEST_FAILOVER = Duration.ofSeconds(5);
  private static final Duration FAILOVER_AFTER = Duration.ofSeconds(10);
  private static final DataSize FAILOVER_LAG = new DataSize(16_000_000);

  /** Refuses a cluster name that is not a DNS label, because it becomes part of DNS names. */
  public ClusterSettings {
    schedule = List.copyOf(schedule);
    remote = List.copyOf(remote);
    remoteProgram = List.copyOf(remoteProgram);
    acceptLoss = List.copyOf(acceptLoss);
    checkSchedule(schedule, scheduleAs);
    checkProvider(coordination, cloud);
    checkRemote(remote, cloud);
    checkPace(agent, cloud);
    checkFailover(failover, failoverAfter, coordination);
    checkStrict(synchronous, dns);
    clusterConfig = clusterConfig.map(text -> RepositoryLocation.require("cluster-config", text));
    checkShared(clusterConfig, clusterConfigInitial, engine, coordination, backup);
    if (failover == FailoverPolicy.AUTOMATIC) {
      rejoin = RejoinPolicy.AUTOMATIC;
    }
    if (cluster.isPresent() && !LABEL.matcher(cluster.get()).matches()) {
      throw new InvalidSettingException(
          "cluster",
          "found "
              + SafeText.of(cluster.get())
              + ", expected a DNS label: 1 to 63 letters, digits and '-', no '-' at its ends");
    }
  }

  private static void checkShared(
      Optional<String> store,
      Optional<Path> initial,
      Optional<String> engine,
      Coordination coordination,
      BackupSettings backup) {
    if (store.isEmpty()) {
      if (initial.isPresent()) {
        throw new InvalidSettingException(
            "cluster-config-initial", "found it alone, expected cluster-config beside it");
      }
    } else if (engine.isEmpty()) {
      throw new InvalidSettingException(
          "cluster-config", "found it without 'engine', expected that beside it");
    } else if (coordination.provider().equals(Optional.of(CoordinationProvider.ROUTE53))) {
      throw new InvalidSettingException(
          "cluster-config",
          "found it where coordination.provider is route53, expected dynamodb there: 'config apply' reaches the agents through DynamoDB");
    } else if (backup.to().filter(to -> (store.get() + "/").startsWith(to + "/")).isPresent()) {
      throw new InvalidSettingException(
          "cluster-config",
          "found a place inside backup.to, where the nodes may write; expected one outside, such as s3://BUCKET/_config/CLUSTER");
    }
  }

  private static void checkStrict(Synchronous synchronous, Dns dns) {
    if (synchronous.strict() && dns.replicaName().isEmpty()) {
      throw new InvalidSettingException(
          "synchronous",
          "found strict: true without dns.replica-name, so that no commit would ever end; expected"
              + " that name, whose pool lists the replicas that commits wait for");
    }
  }

  private static void checkSchedule(List<ScheduledJob> schedule, ScheduleForm form) {
    Set<String> names = new HashSet<>();
    for (ScheduledJob job : schedule) {
      if (!names.add(job.name())) {
        throw new InvalidSettingException(
            "schedule",
            "found two jobs named " + SafeText.of(job.name()) + ", expected a name for each");
      }
      if (form == ScheduleForm.CRON && !job.isCron()) {
        throw new InvalidSettingException(
            "schedule",
            ("found the calendar %s of job %s, expected cron's five fields, such as '0 3 * * *', "
                    + "where schedule-as is cron")
                .formatted(SafeText.of(job.calendar()), job.name()));
      }
    }
  }

  private static void checkProvider(Coordination coordination, CloudKind cloud) {
    boolean local = coordination.provider().equals(Optional.of(CoordinationProvider.LOCAL));
    if (coordination.provider().isPresent() && local != (cloud == CloudKind.LOCAL)) {
      throw new InvalidSettingException(
          "coordination.provider",
          cloud == CloudKind.LOCAL
              ? "found a provider of AWS where cloud is local, expected local, or nothing"
              : "found local where cloud is aws, expected dynamodb or route53, or cloud: local");
    }
  }

  private static void checkRemote(List<String> remote, CloudKind cloud) {
    if (cloud == CloudKind.LOCAL && remote.equals(List.of("ssm"))) {
      throw new InvalidSettingException(
          "remote",
          "found ssm, which is a service of AWS, where cloud is local, expected an argument vector such as"
              + " [ssh, -oBatchMode=yes], or cloud: aws");
    }
  }

  /** Route 53 allows 10 requests/s for a whole account, and all nodes share them. */
  private static void checkPace(AgentSettings agent, CloudKind cloud) {
    if (cloud == CloudKind.AWS
        && agent.recordEvery().isPresent()
        && agent.recordEvery().get().compareTo(SHORTEST_PACE) < 0) {
      throw new InvalidSettingException(
          "agent.record-every",
          "found "
              + agent.recordEvery().get()
              + ", expected at least 5s where cloud is aws: Route 53 answers 10 requests/s for a whole"
              + " account");
    }
  }

  private static void checkFailover(
      FailoverPolicy failover, Duration after, Coordination coordination) {
    if (after.compareTo(SHORTEST_FAILOVER) < 0) {
      throw new InvalidSettingException(
          "failover-after", "found " + after + ", expected at least 5s, such as 10s");
    }
    if (failover != FailoverPolicy.OFF
        && coordination.provider().equals(Optional.of(CoordinationProvider.ROUTE53))) {
      throw new InvalidSettingException(
          "failover",
          "found "
              + Ascii.toLowerCase(failover.name())
              + " where coordination.provider is route53, which supports no heartbeats, expected"
              + " dynamodb there, or failover: off");
    }
  }

  /** The kind of back end. */
  public enum CloudKind {
    AWS,
    LOCAL
  }

  /** The {@code aws} section. */
  public record Aws(
      @Setting("region; else --region, the environment, the profile, the instance metadata")
          Optional<String> region,
      @Setting("profile of the shared credentials file") Optional<String> profile,
      @Setting(
              value = "tag the instance with its role; 'status' finds lost members by it",
              defaultValue = "false")
          boolean tagRole,
      @Setting(value = "how long a throttled or failing call is retried", defaultValue = "2m")
          Duration retryDeadline,
      @Setting(
              value =
                  "how long fencing waits for an instance to stop; by force after three quarters of it",
              defaultValue = "10m")
          Duration fenceDeadline) {
    /** The defaults. */
    public static Aws defaults() {
      return new Aws(
          Optional.empty(), Optional.empty(), false, Duration.ofMinutes(2), Duration.ofMinutes(10));
    }
  }

  /** The {@code dns} section. */
  public record Dns(
      @Setting("id of the hosted zone") Optional<String> zoneId,
      @Setting("name of the hosted zone, instead of its id") Optional<String> zone,
      @Setting(
              value =
                  "with zone: whether it is the private one; unset: there must be only one of the name")
          Optional<Boolean> privateZone,
      @Setting("name of the primary, a template") Optional<Template> primaryName,
      @Setting("name of the replica pool, a template") Optional<Template> replicaName,
      @Setting("numbered name of each member, a template with the variable n")
          Optional<Template> memberName,
      @Setting(value = "TTL of all names", defaultValue = "60s") Duration ttl,
      @Setting("TTL of the primary name and the members' names") Optional<Duration> primaryTtl,
      @Setting("TTL of the replica pool's records") Optional<Duration> replicaTtl,
      @Setting(
              "what is published: public-hostname, local-hostname, public-ipv4, local-ipv4 or a template")
          Optional<Template> target,
      @Setting(value = "weight of each member of the replica pool, 0 to 255", defaultValue = "10")
          int weight,
      @Setting(
              value = "how long after its publication a name is taken to be known everywhere",
              defaultValue = "60s")
          Duration settle) {
    private static final int LARGEST_WEIGHT = 255;

    /** Refuses a zone given by both id and name, and weights and TTLs that no record can have. */
    public Dns {
      if (zoneId.isPresent() && zone.isPresent()) {
        throw new InvalidSettingException(
            "zone", "found beside zone-id, expected one of zone-id and zone: remove the other");
      }
      if (memberName.isPresent() && replicaName.isEmpty()) {
        throw new InvalidSettingException(
            "member-name",
            "found it without replica-name, expected that beside it: its pool lists the members");
      }
      if (weight < 0 || weight > LARGEST_WEIGHT) {
        throw new InvalidSettingException(
            "weight", "found " + weight + ", expected a weight from 0 to " + LARGEST_WEIGHT);
      }
      checkTtl("ttl", ttl);
      primaryTtl.ifPresent(given -> checkTtl("primary-ttl", given));
      replicaTtl.ifPresent(given -> checkTtl("replica-ttl", given));
    }

    /** A TTL is a whole number of seconds that fits into 31 bits (RFC 2181, section 8). */
    private static void checkTtl(String key, Duration ttl) {
      if (ttl.isNegative() || ttl.getNano() != 0 || ttl.getSeconds() > Integer.MAX_VALUE) {
        throw new InvalidSettingException(
            key, "found " + ttl + ", expected whole seconds, at most " + Integer.MAX_VALUE);
      }
    }

    /** A zone given by its id, with the cluster's names and defaults for everything else. */
    public static Dns of(String zoneId, String primaryName, Optional<String> replicaName) {
      return new Dns(
          Optional.of(zoneId),
          Optional.empty(),
          Optional.empty(),
          Optional.of(Template.of(primaryName)),
          replicaName.map(Template::of),
          Optional.empty(),
          Duration.ofSeconds(60),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          10,
          Duration.ofSeconds(60));
    }
  }

  /** Where small records and leases are kept. */
  public enum CoordinationProvider {
    /** A DynamoDB table; the default if {@code cloud} is {@code aws}. */
    DYNAMODB,
    /** TXT records, which do not support leases. */
    ROUTE53,
    /** The directory of the local back end; the default if {@code cloud} is {@code local}. */
    LOCAL
  }

  /** The {@code coordination} section. */
  public record Coordination(
      @Setting(
              "dynamodb (default where cloud is aws), route53 (no leases) or local (default where cloud is local)")
          Optional<CoordinationProvider> provider,
      @Setting(value = "with dynamodb: the name of the DynamoDB table", defaultValue = "ec2cluster")
          String table,
      @Setting(
              "with route53: the name that the records are below; default: _ec2cluster below dns.zone")
          Optional<String> name) {
    private static final Pattern TABLE = Pattern.compile("[A-Za-z0-9_.-]{3,255}");

    /** Refuses names that no table or DNS record can have. */
    public Coordination {
      if (!TABLE.matcher(table).matches()) {
        throw new InvalidSettingException(
            "table",
            "found "
                + SafeText.of(table)
                + ", expected a name that DynamoDB allows: 3 to 255 letters, digits, '_', '-' and '.'");
      }
      name.ifPresent(Coordination::checkName);
    }

    private static void checkName(String text) {
      try {
        DnsName.of(text);
      } catch (IllegalArgumentException wrong) {
        throw new InvalidSettingException(
            "name", "found " + SafeText.of(text) + ", expected a DNS name in the zone");
      }
    }

    /** The back end's default provider. */
    public static Coordination defaults() {
      return new Coordination(Optional.empty(), "ec2cluster", Optional.empty());
    }
  }

  /** What {@code init} does on a former primary. */
  public enum RejoinPolicy {
    /** It explains what to do and leaves the data alone. */
    BY_HAND,
    /** It does the same as {@code rejoin} without {@code --reclone}. */
    AUTOMATIC
  }

  /** What follows when the primary dies. */
  public enum FailoverPolicy {
    /** Nothing: a person decides. */
    OFF,
    /** The agents say which replica would take over, and do nothing. */
    OBSERVE,
    /** A replica takes over, and the old primary comes back as a replica. */
    AUTOMATIC
  }

  /** What planned work can lose, although no confirmed write of a replicated table is among it. */
  public enum AcceptedLoss {
    /** What only one server has, such as the rows of unlogged tables. */
    UNREPLICATED,
    /** Replication slots of other programs. */
    SLOTS
  }

  /** The {@code synchronous} section. */
  public record Synchronous(
      @Setting(
              "how many replicas every commit of Postgres waits for; 0: none; by default 1 with failover: automatic or strict, else 0")
          Optional<Integer> replicas,
      @Setting(value = "whether commits wait while there is no replica", defaultValue = "false")
          boolean strict) {
    /** Refuses a negative number, and strict commits that wait for no replica. */
    public Synchronous {
      if (replicas.orElse(0) < 0) {
        throw new InvalidSettingException(
            "replicas", "found " + replicas.get() + ", expected 0 or the number of replicas");
      }
      if (strict && replicas.orElse(1) == 0) {
        throw new InvalidSettingException(
            "strict", "found true with replicas: 0, expected replicas: 1 or more beside it");
      }
    }

    /** Commits wait for so many replicas; unless they are strict, for none while there is none. */
    public static Synchronous of(int replicas, boolean strict) {
      return new Synchronous(Optional.of(replicas), strict);
    }

    /** Commits wait for one replica if failover is automatic. */
    public static Synchronous defaults() {
      return new Synchronous(Optional.empty(), false);
    }
  }

  /** How many replicas each commit waits for, if the engine can let commits wait. */
  public int synchronousReplicas() {
    boolean byDefault = failover == FailoverPolicy.AUTOMATIC || synchronous.strict();
    return synchronous.replicas().orElse(byDefault ? 1 : 0);
  }

  /** The keys of the top level of the file, which no engine may use as its id. */
  public static List<String> keys() {
    return Stream.of(ClusterSettings.class.getRecordComponents())
        .map(component -> KebabCase.ofComponent(component.getName()))
        .toList();
  }

  /**
   * The minimum that an embedding application needs: a cluster name, a back end and the DNS
   * settings.
   */
  public static ClusterSettings of(
      String cluster, CloudKind cloud, Optional<Path> localDir, Dns dns) {
    return new ClusterSettings(
        Optional.of(cluster),
        Optional.empty(),
        cloud,
        localDir,
        Optional.empty(),
        TemplateSyntax.MUSTACHE,
        Duration.ofMinutes(10),
        Aws.defaults(),
        dns,
        Coordination.defaults(),
        Hooks.none(),
        List.of(),
        ScheduleForm.AUTO,
        List.of(),
        List.of("ec2cluster"),
        RejoinPolicy.BY_HAND,
        Synchronous.defaults(),
        AgentSettings.defaults(),
        FailoverPolicy.OFF,
        FAILOVER_AFTER,
        FAILOVER_LAG,
        BackupSettings.off(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        false);
  }

  /** Starts building the settings of a cluster in code. */
  public static ClusterSettingsBuilder builder(String cluster) {
    return new ClusterSettingsBuilder(cluster);
  }

  /** A copy with a directory for ec2cluster's own files. */
  public ClusterSettings withStateDir(Path directory) {
    return new ClusterSettings(
        cluster,
        engine,
        cloud,
        localDir,
        Optional.of(directory),
        templateSyntax,
        roleDeadline,
        aws,
        dns,
        coordination,
        hooks,
        schedule,
        scheduleAs,
        remote,
        remoteProgram,
        rejoin,
        synchronous,
        agent,
        failover,
        failoverAfter,
        failoverLag,
        backup,
        clusterConfig,
        clusterConfigInitial,
        certificates,
        acceptLoss,
        staleReads);
  }
}
