package io.ec2cluster.aws;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CoordinationProvider;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.internal.cloud.aws.AwsHostedZone;
import io.ec2cluster.internal.cloud.aws.AwsInspections;
import io.ec2cluster.internal.cloud.aws.DynamoDbTable;
import io.ec2cluster.internal.cloud.aws.Ec2Fencing;
import io.ec2cluster.internal.cloud.aws.Ec2Instances;
import io.ec2cluster.internal.cloud.aws.Ec2Liveness;
import io.ec2cluster.internal.cloud.aws.Ec2Lookup;
import io.ec2cluster.internal.cloud.aws.ImdsMetadata;
import io.ec2cluster.internal.cloud.aws.SecretsManagerSecret;
import io.ec2cluster.internal.cloud.aws.SsmCommands;
import io.ec2cluster.internal.cloud.aws.SsmParameters;
import io.ec2cluster.internal.cloud.aws.SsmShell;
import io.ec2cluster.internal.cloud.aws.client.AwsLibraries;
import io.ec2cluster.internal.cloud.dns.ZoneRecordTable;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.metadata.MetadataSource;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Fencing;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.Presence;
import io.ec2cluster.spi.RemoteShell;
import io.ec2cluster.spi.SharedSecret;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.ssm.SsmClient;

/**
 * The AWS back end. Names and the role record are in Route 53, EC2 proves that an instance is dead,
 * and the metadata comes from the instance metadata service. Everything is created on first use.
 * Thread-safe.
 */
public final class AwsCloud implements Cloud {
  private static final Logger LOG = LoggerFactory.getLogger(AwsCloud.class);

  private final ClusterSettings settings;
  private final Time time;
  private final Supplier<InstanceMetadata> metadata;
  private final AwsClients clients;
  private final Supplier<Ec2Instances> instances;
  private final Supplier<Ec2Lookup> lookup;
  private final Supplier<OwnerLiveness> liveness;
  private final Supplier<DynamoDbClient> dynamoDb;
  private final Supplier<Optional<String>> caller;
  private final Supplier<HostedZone> zone;
  private final AwsRetry retry;
  private final Supplier<SsmCommands> remoteCommands;
  private final Supplier<RemoteShell> shell;
  private final Supplier<SsmParameters> parameters;
  private final Map<PasswordReference, SharedSecret> secrets = new ConcurrentHashMap<>();

  private AwsCloud(Builder builder) {
    settings = builder.settings;
    time = builder.time;
    metadata = Suppliers.memoize(() -> builder.source().read());
    clients = builder.clients.metadataRegion(() -> metadata.get().region()).build();
    retry = new AwsRetry(time, builder.random, settings.aws().retryDeadline(), builder.listener);
    instances = made(() -> new Ec2Instances(clients::ec2, retry));
    lookup = made(() -> new Ec2Lookup(clients::ec2, retry));
    liveness = made(() -> new Ec2Liveness(instances.get(), metadata, time));
    dynamoDb = made(() -> clients.regional("DynamoDB", DynamoDbClient.builder()));
    caller = Suppliers.memoize(() -> CallerIdentity.find(clients, dynamoDb));
    Supplier<SdkClient> ssm = made(() -> clients.regional("SSM", SsmClient.builder()));
    RandomGenerator random = builder.random;
    remoteCommands = made(() -> new SsmCommands(() -> (SsmClient) ssm.get(), retry, time, random));
    shell = made(() -> new SsmShell(remoteCommands.get(), time, random));
    parameters = made(() -> new SsmParameters(() -> (SsmClient) ssm.get(), retry, metadata));
    zone = made(() -> builder.zone.orElseGet(this::configuredZone));
  }

  /** Made at its first use, so that an application needs only the libraries that it uses. */
  private static <C> Supplier<C> made(Supplier<C> client) {
    return Suppliers.memoize(() -> AwsLibraries.using(client));
  }

  /**
   * Starts building a back end. By default the metadata comes from the instance metadata service,
   * and clients and credentials are found as by other AWS tools.
   */
  public static Builder builder(ClusterSettings settings) {
    return new Builder(settings);
  }

  @Override
  public String id() {
    return "aws";
  }

  @Override
  public InstanceMetadata metadata() {
    return metadata.get();
  }

  @Override
  public HostedZone zone() {
    return zone.get();
  }

  @Override
  public OwnerLiveness liveness() {
    return liveness.get();
  }

  /** Not needed, because EC2 knows which instances are alive. */
  @Override
  public Presence presence(String cluster) {
    return Presence.none();
  }

  /**
   * Uses DescribeInstances with one request for every 200 ids; the cluster does not matter. {@code
   * terminated} proves that an instance is dead, {@code stopped} without hibernation that it is not
   * running; other states prove nothing. Instances that EC2 no longer knows are left out. If EC2
   * answers with an error, the instance's state is {@code unknown}; only a missing permission is
   * thrown.
   */
  @Override
  public Map<String, InstanceState> instances(String cluster, Set<String> instanceIds) {
    return lookup.get().states(instanceIds);
  }

  /**
   * The method {@code ec2}: StopInstances, with force after three quarters of {@code
   * aws.fence-deadline}. Needs the permission {@code ec2:StopInstances}.
   */
  @Override
  public Optional<Fencing> fencing() {
    return Optional.of(new Ec2Fencing(instances.get(), metadata, settings.aws().fenceDeadline()));
  }

  /**
   * The shell {@code ssm}: Systems Manager with the document AWS-RunShellScript. Needs the
   * permissions {@code ssm:SendCommand}, {@code ssm:GetCommandInvocation}, {@code ssm:ListCommands}
   * and {@code ssm:CancelCommand}, and an SSM Agent on the other node.
   */
  @Override
  public Optional<RemoteShell> remoteShell() {
    return Optional.of(shell.get());
  }

  /**
   * Needs the permission {@code ssm:GetParameter}, and for Secrets Manager also {@code
   * secretsmanager:GetSecretValue}.
   */
  @Override
  public Optional<Secret> secret(PasswordReference reference) {
    return parameters.get().find(reference);
  }

  /**
   * Needs {@code secretsmanager:GetSecretValue} and {@code PutSecretValue}, and {@code
   * CreateSecret} if the secret is missing.
   */
  @Override
  public SharedSecret sharedSecret(PasswordReference reference) {
    return secrets.computeIfAbsent(
        reference,
        any ->
            AwsLibraries.<SharedSecret>using(
                () -> new SecretsManagerSecret(reference, clients, retry)));
  }

  /**
   * A DynamoDB table, or TXT records of the zone, as {@code coordination.provider} says.
   *
   * @throws UsageException if TXT records are chosen but no name is configured for them
   */
  @Override
  public RecordTable records() {
    ClusterSettings.Coordination chosen = settings.coordination();
    return chosen.provider().equals(Optional.of(CoordinationProvider.ROUTE53))
        ? new ZoneRecordTable(zone(), recordsName(chosen))
        : dynamoDb(chosen.table());
  }

  /** The ARN that STS reports, unless the credentials are those of the instance's role. */
  @Override
  public Optional<String> callerIdentity() {
    return caller.get();
  }

  /** The records in a DynamoDB table, even if another provider is chosen. */
  public RecordTable dynamoDb(String table) {
    return AwsLibraries.using(() -> new DynamoDbTable(dynamoDb, table, retry));
  }

  private DnsName recordsName(ClusterSettings.Coordination chosen) {
    return chosen
        .name()
        .map(DnsName::of)
        .or(() -> settings.dns().zone().map(zone -> DnsName.of("_ec2cluster." + zone)))
        .orElseThrow(() ->
            new UsageException(
                "coordination: provider is route53, and no name is known for its records;"
                    + " expected coordination: name, such as _ec2cluster.example.com, or the"
                    + " zone's name in dns: zone"));
  }

  /**
   * Checks region, credentials, the clock, and those permissions that can be tested without
   * changing anything.
   */
  @Override
  public List<Inspection> inspections() {
    Optional<SsmCommands> remote =
        shell.get().isChosenBy(settings) ? Optional.of(remoteCommands.get()) : Optional.empty();
    return new AwsInspections(clients, metadata, settings.aws(), remote, retry, time).all();
  }

  /** The clients of this back end, for engines that also use other AWS services. */
  public AwsClients clients() {
    return clients;
  }

  /**
   * The retry policy for calls of {@link #clients}, for engines that also use other AWS services.
   * It retries until {@code aws.retry-deadline}.
   */
  public AwsRetry retry() {
    return retry;
  }

  /**
   * The name itself, once {@code dns: settle} has passed since its publication. Route 53 usually
   * has a change on all its servers within 60 seconds (Developer Guide, "How Route 53 checks…
   * propagation"). An earlier look-up could be answered with "no such name", which resolvers cache
   * for minutes.
   */
  @Override
  public Optional<String> hostFor(DnsName name, Optional<Instant> publishedAt) {
    boolean early =
        publishedAt.map(at -> time.now().isBefore(at.plus(settings.dns().settle()))).orElse(false);
    return early ? Optional.empty() : Optional.of(name.text());
  }

  /** No decision depends on the tag, so a failure to set it is logged and otherwise ignored. */
  @Override
  public void tagRole(Role role) {
    tag(Ec2Instances.ROLE_TAG, role.label());
  }

  /** Sets a second tag, by which the other nodes find the members of the cluster. */
  @Override
  public void tagRole(String cluster, Role role) {
    tagRole(role);
    tag(Ec2Instances.roleTag(cluster), role.label());
  }

  @Override
  public void leave(String cluster) {
    tag(Ec2Instances.roleTag(cluster), Ec2Instances.LEFT);
  }

  private void tag(String key, String value) {
    if (!settings.aws().tagRole()) {
      return;
    }
    String instanceId = metadata().instanceId();
    try {
      instances.get().tag(instanceId, key, value);
    } catch (EnvironmentException | UsageException e) {
      LOG.warn(
          "instance {} was not tagged {}={}, which changes no role: {}",
          instanceId,
          key,
          value,
          e.getMessage());
    }
  }

  /** The instances with the role's tag. Without {@code aws.tag-role} there are none to find. */
  @Override
  public Map<String, String> members(String cluster) {
    return settings.aws().tagRole()
        ? lookup
            .get()
            .tagged(
                Ec2Instances.roleTag(cluster), Stream.of(Role.values()).map(Role::label).toList())
        : Map.of();
  }

  /**
   * The zone that the settings name, by id or else by name. Finding it by name costs a request.
   *
   * @throws UsageException if the settings name no zone, or one that does not exist
   */
  private HostedZone configuredZone() {
    ClusterSettings.Dns dns = settings.dns();
    Route53Client client = clients.route53();
    if (dns.zoneId().isPresent()) {
      return AwsHostedZone.withId(client, dns.zoneId().get(), retry);
    }
    DnsName name =
        dns.zone()
            .map(AwsCloud::zoneName)
            .orElseThrow(() ->
                new UsageException(
                    "the configuration names no hosted zone: expected dns.zone-id (its id in"
                        + " Route 53) or dns.zone (its name)"));
    return AwsHostedZone.named(client, name, dns.privateZone(), retry);
  }

  private static DnsName zoneName(String text) {
    try {
      return DnsName.of(text);
    } catch (IllegalArgumentException e) {
      throw new UsageException("dns.zone: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    clients.close();
  }

  /** Builds the back end. Not thread-safe. */
  public static final class Builder {
    private final ClusterSettings settings;
    private final AwsClients.Builder clients;
    private Map<String, String> environment = Map.of();
    private Optional<MetadataSource> metadata = Optional.empty();
    private Time time = Time.system();
    private RandomGenerator random = new Random();
    private Optional<HostedZone> zone = Optional.empty();
    private ProgressListener listener = ProgressListener.none();

    private Builder(ClusterSettings settings) {
      this.settings = settings;
      this.clients = AwsClients.builder(settings.aws());
    }

    /** The environment variables. None by default; the SDK still reads the process's own. */
    public Builder environment(Map<String, String> variables) {
      environment = Map.copyOf(variables);
      clients.environment(variables);
      return this;
    }

    /** The source of the instance metadata; by default the instance metadata service. */
    public Builder metadata(MetadataSource source) {
      metadata = Optional.of(source);
      return this;
    }

    /** The application's own credentials. */
    public Builder credentials(AwsCredentialsProvider provider) {
      clients.credentials(provider);
      return this;
    }

    /** The application's own Route 53 client; not closed here. */
    public Builder route53(Route53Client client) {
      clients.route53(client);
      return this;
    }

    /** The application's own EC2 client; not closed here. */
    public Builder ec2(Ec2Client client) {
      clients.ec2(client);
      return this;
    }

    /** The application's own zone; by default the Route 53 zone that the settings name. */
    public Builder zone(HostedZone own) {
      zone = Optional.of(own);
      return this;
    }

    /** The clock. */
    public Builder time(Time clock) {
      time = clock;
      return this;
    }

    /** The source of randomness for the pauses between retries; must be thread-safe. */
    public Builder random(RandomGenerator generator) {
      random = generator;
      return this;
    }

    /**
     * Receives a message when a call is retried, at most every 5 seconds: {@code Route 53
     * ChangeResourceRecordSets: throttled, trying again (12s of 2m)}. By default the messages are
     * discarded. Retries inside a zone that the application supplies are not reported.
     */
    public Builder listener(ProgressListener newListener) {
      listener = newListener;
      return this;
    }

    /** Builds the back end. It opens nothing and sends no request yet. */
    public AwsCloud build() {
      return new AwsCloud(this);
    }

    private MetadataSource source() {
      return metadata.orElseGet(() -> ImdsMetadata.of(environment));
    }
  }
}
