package io.ec2cluster.postgres.internal.steps;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.HostAndPort;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.Parallel;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.backup.SourceArchive;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.backup.TimelineNote;
import io.ec2cluster.postgres.internal.format.Conninfo;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.RecoverySettings;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.replication.ReplicationStatusReader;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The cluster that {@code postgres.standby} names, and how this node's server follows it. */
public record StandbySource(Server server, PostgresSettings.Standby settings) {
  /** Refuses a configuration with which no standby cluster can run. */
  public static StandbySource of(Server server) {
    PostgresSettings.Standby settings =
        server
            .settings()
            .standby()
            .orElseThrow(() ->
                new UsageException(
                    "postgres.standby: found nothing, expected {from: REPOSITORY} with the source's backup.to"
                        + StandbySignal.find(server)
                            .map(StandbySignal::from)
                            .map(
                                ", because the data follows %s. Only 'ec2cluster standby promote' or 'detach' ends that"
                                    ::formatted)
                            .orElse("")));
    check(server.context().settings(), settings);
    if (!server.layout().hasStandbySignal()) {
      throw new UsageException(
          "postgres.standby: found PostgreSQL %d, expected 12 or newer"
              .formatted(server.layout().version()));
    }
    return new StandbySource(server, settings);
  }

  /** Refuses what is wrong beside core's settings. */
  public static void check(ClusterSettings cluster, PostgresSettings.Standby settings) {
    if (cluster.backup().to().filter(to -> !to.equals(settings.from())).isEmpty()) {
      throw new UsageException(
          "backup.to: found %s, expected a location of this cluster's own beside postgres.standby.from. It is used from the promotion on"
              .formatted(cluster.backup().to().map(any -> "the source's").orElse("nothing")));
    }
  }

  /** The same for data that follows already, which only {@code standby start} turns elsewhere. */
  public static StandbySource of(Server server, StandbySignal signal) {
    StandbySource source = of(server);
    if (!source.from().equals(signal.from())) {
      throw new UsageException(
          "postgres.standby.from: found %s, and the data follows %s. Correct it, or run 'ec2cluster standby start' to follow the other"
              .formatted(source.from(), signal.from()));
    }
    return source;
  }

  public String from() {
    return settings.from();
  }

  public SourceRepository read() throws InterruptedException {
    return SourceRepository.read(server, from());
  }

  /** The same, but empty if the source's data is no longer this node's. */
  public Optional<SourceRepository> readUnlessUpgraded() throws InterruptedException {
    String own = server.data().control().systemIdentifier();
    try {
      return Optional.of(read()).filter(repository -> repository.identity().equals(own));
    } catch (RefusedException withoutBackup) {
      if (archive().identity().equals(own)) {
        throw withoutBackup;
      }
      return Optional.empty();
    }
  }

  /** The backups and the WAL of this node's data, even if the source has upgraded that since. */
  public SourceRepository readForData() throws InterruptedException {
    return SourceRepository.readFor(server, from(), server.data().control().systemIdentifier());
  }

  public SourceArchive archive() throws InterruptedException {
    return SourceArchive.read(server, from());
  }

  /** The hosts of {@code stream}. */
  public List<Member> members() {
    return settings.stream().stream()
        .map(HostAndPort::fromString)
        .map(host ->
            new Member(
                host.toString(), host.getHost(), host.getPortOrDefault(server.layout().port())))
        .toList();
  }

  /** What they answer now. */
  public Map<Member, Standing> ask() throws InterruptedException {
    return Parallel.flatMap(
            members(),
            member ->
                List.of(
                    Map.entry(
                        member,
                        new ReplicationStatusReader(server.towardsOtherCluster()).of(member))))
        .collect(
            ImmutableMap.toImmutableMap(
                Map.Entry::getKey, Map.Entry::getValue, (one, same) -> one));
  }

  /** The server's settings. */
  public RecoverySettings recovery(StandbySignal signal) {
    Optional<Departure> leaving = Departure.find(server);
    Map<String, String> values = new LinkedHashMap<>();
    boolean left = Interruptible.ask(() -> forkedHistory(server)).isPresent();
    values.put("recovery_target_timeline", left ? "current" : "latest");
    // Set in any case, because the source's own files come with its data.
    values.put(
        "recovery_min_apply_delay",
        leaving.isPresent() ? "0" : Long.toString(settings.delay().toMillis()));
    boolean fed = leaving.isEmpty() || leaving.get() == Departure.CATCHING_UP;
    values.put("restore_command", fed ? TimelineNote.restoreCommand(server, signal.stanza()) : "");
    values.put("primary_conninfo", fed && !members().isEmpty() ? conninfo().text() : "");
    // Without a slot the source keeps nothing for a standby that is away. Its archive does.
    values.put("primary_slot_name", "");
    return new RecoverySettings(values, List.of());
  }

  /**
   * The newest history in pg_wal, if its timeline lacks changes that this data has, as after a
   * restore of the source. A server that aims at that timeline does not start (source, {@code
   * InitWalRecovery}).
   */
  public static Optional<Path> forkedHistory(Server server) throws InterruptedException {
    int newest = server.data().newestHistory();
    if (newest == 1) {
      return Optional.empty();
    }
    ControlFile control = server.data().control();
    Path file = server.data().history(newest);
    boolean leadsOn =
        newest <= control.knownTimeline()
            || TimelineHistory.parse(newest, OwnedFiles.read(file))
                .endOf(control.knownTimeline())
                .filter(fork -> !control.knownEnd().isAfter(fork))
                .isPresent();
    return leadsOn ? Optional.empty() : Optional.of(file);
  }

  private Conninfo conninfo() {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("host", members().stream().map(Member::host).collect(Collectors.joining(",")));
    parameters.put(
        "port",
        members().stream()
            .map(one -> Integer.toString(one.port()))
            .collect(Collectors.joining(",")));
    parameters.put("user", server.login().user());
    StandbyConfig.addSecurity(server.towardsOtherCluster(), parameters);
    // The source takes a receiver of any other name for one of its members.
    parameters.put("application_name", "ec2cluster");
    parameters.put("connect_timeout", "5");
    parameters.put("target_session_attrs", "read-write");
    return new Conninfo(parameters);
  }
}
