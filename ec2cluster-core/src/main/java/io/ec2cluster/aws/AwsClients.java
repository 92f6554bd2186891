package io.ec2cluster.aws;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.cloud.aws.client.AwsCredentialsResolver;
import io.ec2cluster.internal.cloud.aws.client.AwsEndpoints;
import io.ec2cluster.internal.cloud.aws.client.AwsLibraries;
import io.ec2cluster.internal.cloud.aws.client.AwsRegions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Creates the clients of AWS services on first use and closes them together. They share their
 * connections, one credentials provider and one reading of the profile files.
 *
 * <p>Region, profile, endpoints and credentials come from the same places as for other AWS tools:
 * settings, {@code AWS_REGION}, {@code AWS_PROFILE}, {@code AWS_ENDPOINT_URL}, {@code
 * AWS_ENDPOINT_URL_<SERVICE>}, the shared files, the default credential chain. Clients that the
 * application passes in are used unchanged and not closed.
 *
 * <p>Clients created here do not retry. Their callers retry until a deadline, because only they
 * know what a lost answer means. Thread-safe.
 */
public final class AwsClients implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

  static {
    // Build tools leave on the class path what no module requires, such as the libraries of AWS.
    AwsClients.class.getModule().addReads(AwsClients.class.getClassLoader().getUnnamedModule());
  }

  private final AwsRegions regions;
  private final AwsEndpoints endpoints;
  private final Supplier<Optional<String>> metadataRegion;
  private final Supplier<ProfileFile> profiles;
  private final Supplier<AwsCredentialsProvider> credentials;
  private final Supplier<SdkHttpClient> http = Suppliers.memoize(AwsClients::httpClient);

  // Not of their own types, which Java would load here, also if their libraries are left out.
  private final Supplier<SdkClient> route53;
  private final Supplier<SdkClient> ec2;

  private final Deque<SdkAutoCloseable> opened = new ArrayDeque<>();
  private boolean closed;

  private AwsClients(Builder builder) {
    profiles = Suppliers.memoize(builder.profiles::get);
    regions = new AwsRegions(builder.settings, builder.environment, profiles);
    endpoints = new AwsEndpoints(builder.environment);
    metadataRegion = builder.metadataRegion;
    credentials =
        builder
            .credentials
            .<Supplier<AwsCredentialsProvider>>map(own -> () -> own)
            .orElseGet(() -> Suppliers.memoize(() -> opened(choose(builder, profiles))));
    route53 = orMade(builder.route53, () -> global("Route 53", Route53Client.builder()));
    ec2 = orMade(builder.ec2, () -> regional("EC2", Ec2Client.builder()));
  }

  /** Starts building clients with the region and profile of the settings. */
  public static Builder builder(ClusterSettings.Aws settings) {
    return new Builder(settings);
  }

  AwsCredentialsProvider credentials() {
    return credentials.get();
  }

  /** The Route 53 client. The service is global and needs no region. */
  public Route53Client route53() {
    return (Route53Client) route53.get();
  }

  /**
   * The EC2 client for the node's region.
   *
   * @throws io.ec2cluster.UsageException if no region is known
   */
  public Ec2Client ec2() {
    return (Ec2Client) ec2.get();
  }

  /**
   * The region that regional services are used in.
   *
   * @throws io.ec2cluster.UsageException if none is known; the message names the places where it
   *     can be set
   */
  public String region() {
    return regions.required(metadataRegion).id();
  }

  /**
   * Creates a client of another regional service, for engine modules, with the same region,
   * credentials and endpoints. It is closed with this object.
   *
   * @param serviceId its id in the API model, for example {@code RDS}
   * @param builder the SDK's builder, which may already have other options set
   */
  public <C extends SdkClient, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>>
      C regional(String serviceId, B builder) {
    return AwsLibraries.using(() -> make(serviceId, builder, regions.required(metadataRegion)));
  }

  /**
   * Creates a client of a regional service in another region than the node's, otherwise like {@link
   * #regional(String, AwsClientBuilder)}.
   *
   * @param region the region's id, for example {@code eu-west-1}
   * @param place where the region was configured, for the error message
   * @throws io.ec2cluster.UsageException if there is no such region
   */
  public <C extends SdkClient, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>>
      C regional(String serviceId, B builder, String region, String place) {
    return AwsLibraries.using(() -> make(serviceId, builder, AwsRegions.region(region, place)));
  }

  /**
   * Creates a client of a global service. The region only determines the partition: China and
   * GovCloud have their own Route 53 (AWS General Reference, "Amazon Route 53 endpoints and
   * quotas").
   */
  private <C extends SdkClient, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>>
      C global(String serviceId, B builder) {
    return make(serviceId, builder, partition());
  }

  private Region partition() {
    try {
      return regions.known(metadataRegion).orElse(Region.AWS_GLOBAL);
    } catch (EnvironmentException notOnEc2) {
      return Region.AWS_GLOBAL;
    }
  }

  private <C extends SdkClient, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>>
      C make(String serviceId, B builder, Region region) {
    builder
        .region(region)
        .credentialsProvider(credentials.get())
        .overrideConfiguration(options ->
            options
                .retryStrategy(AwsRetryStrategy.doNotRetry())
                .defaultProfileFileSupplier(profiles));
    endpoints.find(serviceId).ifPresent(builder::endpointOverride);
    return opened(builder.httpClient(http.get()).build());
  }

  /** It need not be closed, because the JVM manages its idle connections. */
  private static SdkHttpClient httpClient() {
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(ANSWER_TIMEOUT)
        .build();
  }

  /** Closes the clients created here, in reverse order, but none that were passed in. */
  @Override
  public synchronized void close() {
    closed = true;
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private synchronized <T> T opened(T resource) {
    if (resource instanceof SdkAutoCloseable closeable) {
      if (closed) {
        closeable.close();
        throw new IllegalStateException("these clients of AWS are closed");
      }
      opened.push(closeable);
    }
    return resource;
  }

  private static AwsCredentialsProvider choose(Builder builder, Supplier<ProfileFile> profiles) {
    return AwsCredentialsResolver.of(builder.settings, builder.environment, profiles);
  }

  private static Supplier<SdkClient> orMade(Optional<SdkClient> own, Supplier<SdkClient> made) {
    return own.<Supplier<SdkClient>>map(client -> () -> client)
        .orElseGet(() -> Suppliers.memoize(() -> AwsLibraries.using(made)));
  }

  /** Builds the clients. Not thread-safe. */
  public static final class Builder {
    private final ClusterSettings.Aws settings;
    private Map<String, String> environment = Map.of();
    private Supplier<Optional<String>> metadataRegion = Optional::empty;
    private Supplier<ProfileFile> profiles = ProfileFile::defaultProfileFile;
    private Optional<AwsCredentialsProvider> credentials = Optional.empty();
    private Optional<SdkClient> route53 = Optional.empty();
    private Optional<SdkClient> ec2 = Optional.empty();

    private Builder(ClusterSettings.Aws settings) {
      this.settings = settings;
    }

    /**
     * The environment variables for region, profile, endpoints and keys. None by default; the SDK
     * still reads the process's own variables.
     */
    public Builder environment(Map<String, String> variables) {
      environment = Map.copyOf(variables);
      return this;
    }

    /**
     * The region from the instance metadata. It is requested only if nothing else names a region.
     */
    public Builder metadataRegion(Supplier<Optional<String>> region) {
      metadataRegion = region;
      return this;
    }

    /** The shared profile files; by default those that the SDK finds. */
    public Builder profiles(Supplier<ProfileFile> files) {
      profiles = files;
      return this;
    }

    /** The application's own credentials; not closed here. */
    public Builder credentials(AwsCredentialsProvider provider) {
      credentials = Optional.of(provider);
      return this;
    }

    /** The application's own client; not closed here. */
    public Builder route53(Route53Client client) {
      route53 = Optional.of(client);
      return this;
    }

    /** The application's own client; not closed here. */
    public Builder ec2(Ec2Client client) {
      ec2 = Optional.of(client);
      return this;
    }

    /** Builds the object; no client is created yet. */
    public AwsClients build() {
      return new AwsClients(this);
    }
  }
}
