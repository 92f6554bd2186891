package io.ec2cluster.cli.internal.stack;

import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.aws.AwsClients;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.Route53StandIn;
import io.ec2cluster.testing.standin.Route53Zone;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** The stack commands in this process, over an empty account whose nodes only pretend. */
final class StackStage implements AccountStandIn.Machines, ClusterControl, AutoCloseable {
  static final String NAME = "maindb";
  static final String ETCD_SUM = "5".repeat(64);

  final AccountStandIn account;
  final AwsAccount aws;
  final Path folder;

  /** What the command has said of its progress. */
  final List<String> said = new CopyOnWriteArrayList<>();

  /** What has happened to the cluster, in order. */
  final List<String> happened = new CopyOnWriteArrayList<>();

  /** The nodes that serve, the primary first. */
  final List<String> nodes = new CopyOnWriteArrayList<>();

  volatile boolean setUpFails;
  volatile boolean handoverFails;
  volatile boolean backupFails;

  /** The replicas that could not take over. */
  final Set<String> unsound = ConcurrentHashMap.newKeySet();

  /** Runs in the command's thread for each line of its progress. */
  volatile Consumer<String> onProgress = _ -> {};

  volatile CountDownLatch boot = new CountDownLatch(0);

  private final Route53StandIn route53 = Route53StandIn.start();
  private final Route53Client records =
      AccountStandIn.client(Route53Client.builder(), route53.endpoint());

  /** A replacement needs longer to boot than its predecessor to leave. */
  private final Semaphore departures = new Semaphore(0);

  private final Set<String> founded = new HashSet<>();
  private final AwsClients clients;
  private final Path jar;

  StackStage(MotoServer moto, Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    try (HttpClient http = HttpClient.newHttpClient()) {
      http.send(
          HttpRequest.newBuilder(moto.endpoint().resolve("/moto-api/reset"))
              .POST(HttpRequest.BodyPublishers.noBody())
              .build(),
          HttpResponse.BodyHandlers.discarding());
    }
    jar = Files.writeString(folder.resolve("program"), "this version");
    account =
        new AccountStandIn(
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0),
            moto,
            route53,
            this);
    clients =
        AwsClients.builder(ClusterSettings.Aws.defaults())
            .environment(account.environment())
            .build();
    aws = commands().stacks().aws();
  }

  /** Pauses are a hundredth as long. */
  private static final class QuickTime implements Time {
    @Override
    public Instant now() {
      return Instant.now();
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void sleep(Duration pause) throws InterruptedException {
      Thread.sleep(pause.dividedBy(100));
    }
  }

  StackCommands commands() {
    return new StackCommands(
        clients,
        new QuickTime(),
        line -> {
          said.add(line);
          onProgress.accept(line);
        },
        jar,
        _ -> this,
        _ ->
            "%s  etcd-v3.6.16-linux-arm64.tar.gz\n%s  etcd-v3.6.16-linux-amd64.tar.gz\n"
                .formatted("4".repeat(64), ETCD_SUM));
  }

  static Map<String, String> parameters(String... pairs) {
    return Stream.of(pairs)
        .collect(
            Collectors.toMap(
                pair -> pair.substring(0, pair.indexOf('=')),
                pair -> pair.substring(pair.indexOf('=') + 1)));
  }

  StackPlan plan(String name, StackEngine engine, String... parameters) {
    return commands()
        .create(
            name, engine, parameters(parameters), folder.resolve(name + ".yaml"), Optional.empty());
  }

  StackPlan plan(String... parameters) {
    return plan(NAME, StackEngine.POSTGRES, parameters);
  }

  StackPlan.Result create(String... parameters) {
    return plan(parameters).run().get();
  }

  StackPlan.Result update(boolean replaceNodes, String... parameters) {
    return commands().update(NAME, parameters(parameters), replaceNodes).run().get();
  }

  StackPlan.Result delete(String name, boolean withData) {
    return commands().delete(name, withData, false).run().get();
  }

  StacksStandIn.Stack stack() {
    return account.stacks().get(NAME);
  }

  GroupStandIn group() {
    return stack().group.orElseThrow();
  }

  void upgradeProgram() throws IOException {
    Files.writeString(jar, "the next version");
  }

  String vpc() {
    return aws.ec2
        .describeVpcs(request -> request.filters(VpcNetwork.filter("is-default", "true")))
        .vpcs()
        .getFirst()
        .vpcId();
  }

  /** Makes a zone, which is private if it has a VPC, and returns its id. */
  String zone(String name, Optional<String> vpc) {
    return aws.route53
        .createHostedZone(request -> {
          request.name(name).callerReference(UUID.randomUUID().toString());
          vpc.ifPresent(id ->
              request
                  .vpc(link -> link.vpcId(id).vpcRegion(aws.region))
                  .hostedZoneConfig(config -> config.privateZone(true)));
        })
        .hostedZone()
        .id()
        .replace("/hostedzone/", "");
  }

  void putRecord(String zone, String name, RRType type, String value) {
    ResourceRecordSet set =
        ResourceRecordSet.builder()
            .name(name)
            .type(type)
            .ttl(5L)
            .resourceRecords(ResourceRecord.builder().value(value).build())
            .build();
    Change change = Change.builder().action(ChangeAction.CREATE).resourceRecordSet(set).build();
    records.changeResourceRecordSets(
        request -> request.hostedZoneId(zone).changeBatch(batch -> batch.changes(change)));
  }

  /** The names in a zone, without its own. */
  List<String> names(String zone) {
    Route53Zone found = account.zone(zone);
    return found.contents().stream()
        .filter(set -> !set.name().equals(found.name()))
        .map(set -> set.name().text())
        .toList();
  }

  @Override
  public boolean arrive(StacksStandIn.Stack stack, String instance) throws InterruptedException {
    boot.await();
    if (!stack.status.equals("CREATE_IN_PROGRESS")) {
      departures.acquire();
    }
    synchronized (founded) {
      if (founded.add(stack.id)) {
        found(stack, instance);
      }
    }
    if (setUpFails) {
      String group = SetUpLog.groupOf(stack.name);
      aws.find(
          "logs:CreateLogGroup",
          () -> aws.logs.createLogGroup(request -> request.logGroupName(group)),
          "ResourceAlreadyExistsException");
      aws.logs.createLogStream(
          request -> request.logGroupName(group).logStreamName(instance + "/set-up"));
      InputLogEvent line =
          InputLogEvent.builder()
              .timestamp(System.currentTimeMillis())
              .message("\033[1mE: Unable to locate package htpo")
              .build();
      aws.logs.putLogEvents(request ->
          request.logGroupName(group).logStreamName(instance + "/set-up").logEvents(line));
      return false;
    }
    nodes.add(instance);
    happened.add("arrival");
    return true;
  }

  /** Writes the records, unless another cluster has them. */
  private void found(StacksStandIn.Stack stack, String instance) {
    String zone = stack.parameter("HostedZoneId");
    String domain = new Parameters(stack.parameters).domain(stack.name);
    if (names(zone).stream().anyMatch(name -> name.endsWith("." + domain))) {
      return;
    }
    String address =
        aws.ec2
            .describeInstances(request -> request.instanceIds(instance))
            .reservations()
            .getFirst()
            .instances()
            .getFirst()
            .privateIpAddress();
    if (stack.parameters.containsKey("EtcdVersion")) {
      putRecord(zone, "_ec2cluster-etcd." + domain, RRType.TXT, "\"v=1\"");
      putRecord(zone, domain, RRType.A, address);
    } else {
      putRecord(
          zone,
          "_ec2cluster.primary." + domain,
          RRType.TXT,
          "\"v=2\" \"table=%s\" \"owner=i-0gone\"".formatted(stack.output("Table")));
      putRecord(zone, "primary." + domain, RRType.A, address);
      putRecord(zone, "node1." + domain, RRType.CNAME, "primary." + domain);
    }
  }

  @Override
  public void depart(String instance) {
    happened.add(instance.equals(nodes.getFirst()) ? "departure of the primary" : "departure");
    nodes.remove(instance);
    departures.release();
  }

  @Override
  public void end(String instance) {
    nodes.remove(instance);
  }

  @Override
  public Optional<String> findPrimary() {
    return nodes.stream().findFirst();
  }

  @Override
  public Optional<String> findSuccessor() {
    return nodes.stream().skip(1).filter(node -> !unsound.contains(node)).findFirst();
  }

  @Override
  public void handOver() {
    if (handoverFails) {
      throw new RefusedException("unlogged tables would be lost");
    }
    happened.add("handover");
    nodes.add(nodes.removeFirst());
  }

  @Override
  public void takeBackup(StackEngine engine) {
    if (backupFails) {
      throw new DeadlineException("the agent did not take the request");
    }
    happened.add("backup of %s with %d nodes".formatted(engine.id(), nodes.size()));
  }

  @Override
  public void storeConfiguration() {
    happened.add("configuration stored");
  }

  @Override
  public void close() {
    account.close();
    clients.close();
    records.close();
    route53.close();
  }
}
