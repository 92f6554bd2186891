package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.role.BackupOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A cluster with backups in a folder, whose operations run in the test's process. They run on its
 * first node unless another is named.
 */
final class StandbySite implements AutoCloseable {
  private final TestCluster servers = new TestCluster();
  private final PostgresEngine engine = new PostgresEngine(PackagedServer.machine());
  private final Path repository = servers.ownedFolder("backups");
  private final String name;
  private final Node node;
  private String source = "";
  private String more = "";

  StandbySite(String name, int number) {
    this.name = name;
    this.node = servers.node(number);
  }

  /** Names the source for the operations that follow. */
  void follow(StandbySite other, boolean stream) {
    follow(
        other.repository(),
        stream ? "\"%s:%d\"".formatted(other.node.address(), other.servers.port()) : "");
  }

  /** The same by the settings' values. */
  void follow(String from, String stream) {
    source = "standby: {from: %s, stream: [%s]}".formatted(from, stream);
  }

  void followNobody() {
    source = "";
  }

  /** Gives the operations that follow these further lines of the configuration. */
  void configure(String lines) {
    more = lines;
  }

  private Ec2Cluster open(Node node) {
    Path file =
        write(
            servers.folder().resolve("config.yaml"),
            """
            cluster: %1$s
            engine: postgres
            cloud: local
            local-dir: %2$s/cloud
            state-dir: %2$s/state
            dns: {zone: example.com, primary-name: primary.%1$s.example.com, replica-name: replica.%1$s.example.com}
            backup: {to: %3$s}
            postgres:
              data-directory: %4$s
              port: %5$d
              user: %6$s
              initdb-args: [--encoding=UTF8, --locale=C.UTF-8, --no-sync, --wal-segsize=1]
              settings: {fsync: "off", shared_buffers: 16MB, archive_timeout: 0, autovacuum: "off", wal_retrieve_retry_interval: 200ms}
              %7$s
            %8$s
            """
                .formatted(
                    name,
                    servers.folder(),
                    repository,
                    node.data(),
                    servers.port(),
                    TestCluster.serverUser(),
                    source,
                    more));
    return Ec2Cluster.builder()
        .catalog(EngineCatalog.of(engine))
        .configuration(file)
        .metadata(() ->
            InstanceMetadata.of(Map.of("instance-id", node.id(), "local-ipv4", node.address())))
        .program(List.of("ec2cluster"))
        .build();
  }

  /** Runs an operation, expects an exit code, and returns the message. */
  String run(String operation, Record options, int exitCode) {
    return run(node, operation, options, exitCode);
  }

  String run(Node on, String operation, Record options, int exitCode) {
    try (Ec2Cluster cluster = open(on)) {
      Report report = cluster.run(PostgresEngine.ID, operation, options, false);
      assertThat(report.outcome().exitCode()).as(report.message()).isEqualTo(exitCode);
      return report.message();
    }
  }

  void init() {
    run("init", InitOptions.defaults(), 0);
  }

  /** Runs the plan that a function makes from an operation's context. */
  Report run(Node on, Planner planner) {
    try (Ec2Cluster cluster = open(on)) {
      Change<NoSettings> change =
          new Change<>(
              "test", "A test's plan", NoSettings.class, (context, _) -> planner.plan(context));
      return cluster.run(PostgresEngine.ID, change, new NoSettings(), false);
    }
  }

  interface Planner {
    Plan plan(OperationContext context) throws InterruptedException;
  }

  PostgresEngine engine() {
    return engine;
  }

  /** Runs a plan as the agent does. */
  private void runAsAgent(Function<Site, Plan> planner) {
    Report report =
        run(node, context -> planner.apply(Site.of(engine.node(context)).orElseThrow()));
    assertThat(report.outcome().exitCode()).as(report.message()).isZero();
  }

  /**
   * What a refused command leaves as it was: the zone with the role record, the mark, and of each
   * node its server's process and the folders beside its data.
   */
  List<Object> snapshot(Node... others) {
    List<Object> all = new ArrayList<>();
    all.add(read(servers.folder().resolve("cloud/zone/example.com.zone")));
    all.add(mark());
    for (Node one : Lists.asList(node, others)) {
      all.add(read(one.data().resolve("postmaster.pid")).lines().findFirst());
      all.add(Files.exists(one.data().resolve("standby.signal")));
      all.add(
          FileAccess.listIfPresent(one.data().resolveSibling(""), "data*").stream()
              .filter(Files::isDirectory)
              .sorted()
              .toList());
    }
    return all;
  }

  Optional<String> whyMustStop() {
    List<String> found = new ArrayList<>();
    runAsAgent(site -> {
      site.whyMustStop().ifPresent(found::add);
      return Plan.empty();
    });
    return found.stream().findFirst();
  }

  void announceTimeline() {
    runAsAgent(site -> Plan.builder().steps(site.announceTimeline()).build());
  }

  void rewindIfDue() {
    runAsAgent(site -> site.rewindStandby().orElse(Plan.empty()));
  }

  TestCluster servers() {
    return servers;
  }

  Node node() {
    return node;
  }

  String sql(String sql) {
    return servers.sql(node, sql);
  }

  /** Commits a row, and waits until it is archived. */
  void archiveRow(int row) {
    sql("INSERT INTO kept VALUES (%d)".formatted(row));
    String file = sql("SELECT pg_walfile_name(pg_switch_wal())");
    servers.awaitSql(
        node, "SELECT last_archived_wal >= '%s' FROM pg_stat_archiver".formatted(file), "t");
  }

  void awaitRows(String rows) {
    servers.awaitSql(node, "SELECT string_agg(x::text, ',' ORDER BY x) FROM kept", rows);
  }

  /** A file in the archive's top folder. */
  Path archived(String file) {
    String version = read(node.data().resolve("PG_VERSION")).strip();
    return repository.resolve("archive/%s/%s-1/%s".formatted(name, version, file));
  }

  String repository() {
    return repository.toString();
  }

  /** Blank without one. */
  String mark() {
    return read(archived("ec2cluster.replaced"));
  }

  void mark(String text) {
    archive("ec2cluster.replaced", text);
  }

  /** Puts a file into the archive, as another node or cluster would. */
  void archive(String file, String text) {
    write(archived(file), text);
    servers.server(node).files().give(archived(file));
  }

  /** Lets it look as if a command had been cut off here; empty ends that. */
  void noteDeparture(Optional<Departure> departure) {
    Planner noting =
        context -> {
          StateFile file = NodeFile.STANDBY.of(context);
          departure.ifPresentOrElse(one -> file.write(one.name()), file::delete);
          return Plan.empty();
        };
    var _ = run(node, noting).orThrow();
  }

  /** Makes this a primary with the row 1 and a backup, and the other its standby. */
  void feed(StandbySite standby) {
    init();
    sql("CREATE TABLE kept AS SELECT 1 AS x");
    run("backup now", new BackupOptions(false), 0);
    standby.follow(this, false);
    standby.init();
  }

  static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static Path write(Path file, String text) {
    try {
      return Files.writeString(file, text);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    servers.close();
  }
}
