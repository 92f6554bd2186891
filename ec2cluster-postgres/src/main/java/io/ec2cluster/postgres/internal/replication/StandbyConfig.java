package io.ec2cluster.postgres.internal.replication;

import com.google.common.base.Splitter;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.ConfFile;
import io.ec2cluster.postgres.internal.format.Conninfo;
import io.ec2cluster.postgres.internal.format.RecoverySettings;
import io.ec2cluster.postgres.internal.format.RecoveryTemplate;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.FailoverSlots;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The recovery settings of this node: the built-in ones, or the user's template. */
public final class StandbyConfig {
  /** From 13 on a changed primary_conninfo does not need a restart (release notes). */
  public static final int RELOADS_CONNINFO = 13;

  static final String CONNINFO = "primary_conninfo";
  private static final String SLOT = "primary_slot_name";
  private static final String RESTORE = "restore_command";
  private static final String TIMELINE = "recovery_target_timeline";
  private static final String CONNECT_SECONDS = "10";

  private final Server server;
  private final boolean byAddress;

  public StandbyConfig(Server server) {
    this(server, false);
  }

  private StandbyConfig(Server server, boolean byAddress) {
    this.server = server;
    this.byAddress = byAddress;
  }

  /** A plan that names the primary by its address, whatever its name resolves to. */
  public static StandbyConfig byAddress(Server server) {
    return new StandbyConfig(server, true);
  }

  /** Whether the replica streams. Otherwise it only replays an archive. */
  public boolean streams() {
    return server.settings().streaming()
        && template(server.settings().recoveryTemplateReplica())
            .map(recovery -> recovery.find(CONNINFO).isPresent())
            .orElse(true);
  }

  /** Whether we write the connection to the primary, and not the user's template. */
  public boolean ownsConnection() {
    return streams() && server.settings().recoveryTemplateReplica().isEmpty();
  }

  /** The slot that keeps the log for this replica, if it streams. */
  public Optional<String> slot(Assignment assignment) {
    return streams() ? replica(assignment).find(SLOT) : Optional.empty();
  }

  /** A replica's settings, by their names in the server's version. */
  public RecoverySettings replica(Assignment assignment) {
    RecoverySettings recovery =
        template(server.settings().recoveryTemplateReplica())
            .map(this::completed)
            .orElseGet(() -> builtIn(assignment));
    Optional<String> restore =
        server
            .settings()
            .restoreCommand()
            .or(() ->
                Optional.of(new ArchiveCommands(server))
                    .filter(ArchiveCommands::isOn)
                    .map(ArchiveCommands::historyCommand));
    if (restore.isPresent() && recovery.find(RESTORE).isEmpty()) {
      recovery = recovery.with(RESTORE, restore.get());
    }
    if (recovery.find(TIMELINE).isEmpty()) {
      recovery = recovery.with(TIMELINE, "latest");
    }
    return recovery.with("standby_mode", "on").translatedFor(server.layout().version());
  }

  /** A founding primary's settings, if it starts from a backup or an archive. */
  public Optional<RecoverySettings> primary() {
    return template(server.settings().recoveryTemplatePrimary())
        .map(recovery ->
            recovery.find("recovery_target_action").isPresent()
                    || recovery.find("pause_at_recovery_target").isPresent()
                ? recovery
                : recovery.with("recovery_target_action", "promote"))
        .map(recovery -> recovery.translatedFor(server.layout().version()));
  }

  /**
   * The host for connections to the primary: its name once that is safe to resolve, else its
   * address.
   */
  public String host(Assignment assignment) {
    if (byAddress) {
      return assignment.primary().address();
    }
    return safeName(assignment)
        .or(() -> writtenHost().filter(assignment.names().primary().text()::equals))
        .orElse(assignment.primary().address());
  }

  /** The primary's name, if the back end says that it is safe to resolve. */
  public Optional<String> safeName(Assignment assignment) {
    PrimaryLocation primary = assignment.primary();
    return primary.published()
        ? RoleStorage.of(server.context())
            .primaryHost(primary.publishedAt())
            .filter(host ->
                writtenHost().equals(Optional.of(host))
                    || PrimaryNameResolution.isReady(
                        host, assignment, server.context().settings().dns()))
        : Optional.empty();
  }

  /** The (first) host in the settings on disk. */
  public Optional<String> writtenHost() {
    Map<String, String> written =
        server.layout().hasStandbySignal()
            ? server.config().ownedValues()
            : ConfFile.values(
                OwnedFiles.read(server.layout().dataDirectory().resolve("recovery.conf")));
    return Optional.ofNullable(written.get(CONNINFO))
        .filter(text -> !Conninfo.isUri(text))
        .flatMap(text -> Conninfo.parse(text).find("host"))
        .map(hosts -> Splitter.on(',').splitToList(hosts).get(0));
  }

  private RecoverySettings builtIn(Assignment assignment) {
    Map<String, String> settings = new LinkedHashMap<>();
    if (streams()) {
      settings.put(CONNINFO, conninfo(assignment).text());
      settings.put(SLOT, SlotName.of(server.instanceId()));
    }
    return new RecoverySettings(settings, List.of());
  }

  private Conninfo conninfo(Assignment assignment) {
    Map<String, String> parameters = new LinkedHashMap<>();
    // All hosts of a list share one port here (libpq documentation, "Specifying Multiple Hosts").
    boolean several =
        server.settings().primaryConninfo() == PostgresSettings.PrimaryConninfo.MULTI_HOST;
    String host = host(assignment);
    parameters.put("host", several ? String.join(",", hosts(host)) : host);
    parameters.put("port", String.valueOf(assignment.primary().port()));
    parameters.put("user", server.login().user());
    if (FailoverSlots.existIn(server.layout().version())) {
      // A standby keeps logical slots ready through a connection to a database.
      parameters.put("dbname", ServerConnection.DATABASE);
    }
    addSecurity(server, parameters);
    parameters.put("application_name", server.instanceId());
    parameters.put("connect_timeout", CONNECT_SECONDS);
    if (several) {
      parameters.put("target_session_attrs", "read-write");
    }
    return new Conninfo(parameters);
  }

  /** Adds the password file and the TLS settings for a connection to the primary. */
  public static void addSecurity(Server server, Map<String, String> parameters) {
    if (server.auth().hasPassword()) {
      parameters.put("passfile", server.layout().passFile().toString());
    }
    parameters.putAll(server.tls().parameters());
  }

  /**
   * The primary's host first, then those of the other pool members, any of which may be the next
   * primary.
   */
  private List<String> hosts(String primary) {
    List<String> hosts = new ArrayList<>(List.of(primary));
    server.otherPoolHosts().stream().filter(host -> !hosts.contains(host)).forEach(hosts::add);
    return hosts;
  }

  /**
   * Adds what the template lacks. Without a slot the primary may remove log that this replica still
   * needs. Without an application name the replica is not recognised.
   */
  private RecoverySettings completed(RecoverySettings template) {
    Optional<String> conninfo = template.find(CONNINFO).filter(text -> !Conninfo.isUri(text));
    RecoverySettings completed = template;
    if (conninfo.isPresent()) {
      Conninfo parsed = Conninfo.parse(conninfo.get());
      if (parsed.find("application_name").isEmpty()) {
        completed =
            completed.with(CONNINFO, parsed.with("application_name", server.instanceId()).text());
      }
    }
    return streams() && completed.find(SLOT).isEmpty()
        ? completed.with(SLOT, SlotName.of(server.instanceId()))
        : completed;
  }

  private Optional<RecoverySettings> template(Optional<Path> file) {
    return file.map(path -> new RecoveryTemplate(path, server.context()).fill());
  }
}
