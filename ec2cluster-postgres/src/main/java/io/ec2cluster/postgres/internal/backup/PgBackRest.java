package io.ec2cluster.postgres.internal.backup;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.BackupSettings;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Secret;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.Sha256;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.SessionOptions;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * pgBackRest as this node runs it (its "Configuration Reference"). The server's calls read a file
 * beside the data. Ours get the same options by the environment, so that a query writes nothing.
 * The stanza has the cluster's name.
 */
public final class PgBackRest {
  private static final String S3 = "s3://";

  static final int MOST_PROCESSES = 32;
  private static final String PROCESSES = "process-max";
  private static final Pattern COMPLAINT = Pattern.compile("(?:WARN|ERROR: \\[\\d+]): (.*)");

  /** A digest of the program and the file that it last accepted, because one command asks often. */
  private static final AtomicReference<String> ACCEPTED = new AtomicReference<>("");

  private final Server server;
  private final ArchiveCommands commands;
  private final BackupSettings settings;

  public PgBackRest(Server server) {
    this.server = server;
    this.commands = new ArchiveCommands(server);
    this.settings = server.context().settings().backup();
  }

  public boolean isOn() {
    return commands.isOn();
  }

  /** The location that this cluster writes to. */
  public String to() {
    return settings.to().orElseThrow();
  }

  public String stanza() {
    return server.context().cluster();
  }

  public Path folder() {
    return commands.folder();
  }

  /** Refuses an archive of the user's own, and a machine that lacks the program. */
  public void require() {
    Optional<String> own = commands.ownArchive();
    if (own.isPresent()) {
      throw new UsageException(
          "backup.to: found it beside an %s of your own in the server's settings or in postgres.settings, expected one of the two. Remove the one that you do not need"
              .formatted(own.get()));
    }
    var _ = options(to());
    File program = program().toFile();
    if (settings.options().isEmpty() && settings.secretOptions().isEmpty()) {
      return;
    }
    String digest = Sha256.of(program + " " + program.lastModified() + " " + configuration());
    if (digest.equals(ACCEPTED.get())) {
      return;
    }
    Optional<String> complaint = Interruptible.ask(this::complaint);
    if (complaint.isPresent()) {
      throw new UsageException(
          "backup.options: pgBackRest says \"%s\". Expected what its Configuration Reference allows in a file: correct or remove that option"
              .formatted(complaint.get()));
    }
    ACCEPTED.set(digest);
  }

  /** What pgBackRest finds wrong with its file. It reads that even to give help for an option. */
  private Optional<String> complaint() throws InterruptedException {
    try (TemporaryFolder folder = new TemporaryFolder(server)) {
      Path file = folder.path().resolve("pgbackrest.conf");
      server.files().write(file, configuration());
      for (String command : List.of("backup", "archive-push", "restore")) {
        List<String> help =
            List.of(
                program().toString(),
                "--config=" + file,
                "--stanza=" + stanza(),
                "--log-level-stderr=warn",
                "help",
                command,
                "io-timeout");
        Matcher complaint =
            COMPLAINT.matcher(
                server.programs().run(server.programs().as(help).withoutInherited("PG")).errors());
        if (complaint.find()) {
          return Optional.of(
              settings.secretOptions().values().stream()
                  .map(Secret::reveal)
                  .reduce(complaint.group(1), (text, secret) -> text.replace(secret, "...")));
        }
      }
      return Optional.empty();
    }
  }

  public Path program() {
    return server
        .machine()
        .find(ArchiveCommands.PROGRAM)
        .orElseThrow(() ->
            new EnvironmentException(
                "backup.to is set, and there is no program pgbackrest: install it, on Debian 'apt-get install pgbackrest'"));
  }

  public boolean isConfigured() {
    return !isOn()
        || files().entrySet().stream()
            .allMatch(file -> server.files().holds(file.getKey(), file.getValue()));
  }

  /** Writes the file that the server's calls read. */
  public void configure() {
    if (isConfigured()) {
      return;
    }
    if (!Files.isDirectory(folder())) {
      server.files().createDirectory(folder());
    }
    files().forEach(server.files()::write);
  }

  private Map<Path, String> files() {
    Map<Path, String> files = new HashMap<>(Map.of(commands.file(), configuration()));
    StandbySignal.find(server)
        .ifPresent(
            source -> files.put(sourceFile(), configuration(source.from(), source.stanza())));
    return files;
  }

  private Path sourceFile() {
    return folder().resolve("source.conf");
  }

  /** The {@code restore_command} of a standby cluster. */
  public String sourceCommand(String stanza) {
    return "%s --config=%s --stanza=%s --no-archive-async archive-get %%f \"%%p\""
        .formatted(ArchiveCommands.quoted(program()), ArchiveCommands.quoted(sourceFile()), stanza);
  }

  /** Reads one note of {@code backup.to} by a single call, for which the node needs its data. */
  public Optional<String> note(String name, Duration timeout) throws InterruptedException {
    try (TemporaryFolder folder = new TemporaryFolder(server)) {
      Path file = folder.path().resolve(Archive.NOTE + name);
      Command get = get(to(), stanza(), file).within(timeout);
      CommandResult result = server.programs().run(get);
      if (!result.succeeded() && result.exitCode() != ArchivedTimelines.MISSING) {
        throw ServerPrograms.failed(get, "reading " + to(), result);
      }
      return result.succeeded() ? Optional.of(OwnedFiles.readVerbatim(file)) : Optional.empty();
    }
  }

  /** The call that fetches the archived file of the same name. */
  Command get(String location, String stanza, Path file) {
    return command(
        location,
        "--stanza=" + stanza,
        "--no-archive-async",
        "archive-get",
        String.valueOf(file.getFileName()),
        file.toString());
  }

  private String configuration() {
    return configuration(to(), stanza());
  }

  private String configuration(String location, String stanza) {
    StringBuilder text =
        new StringBuilder(
            "# Written by ec2cluster from the setting backup: changes are lost.\n[global]\n");
    options(location).forEach((name, value) -> text.append(name + "=" + value + "\n"));
    return text + "[%s]\npg1-path=%s\n".formatted(stanza, server.data().path());
  }

  /**
   * How many processes move files. They often wait for the repository, so a small machine has more
   * of them than cores.
   *
   * @param wholeMachine false to leave half of the cores to the server
   */
  String processes(boolean wholeMachine) {
    int cores = Runtime.getRuntime().availableProcessors();
    return settings
        .options()
        .getOrDefault(
            PROCESSES,
            Integer.toString(
                Ints.constrainToRange(wholeMachine ? 2 * cores : cores / 2, 4, MOST_PROCESSES)));
  }

  private Map<String, String> options(String location) {
    Map<String, String> options = new TreeMap<>();
    options.put("compress-type", "zst");
    options.put("repo1-bundle", "y");
    options.put("start-fast", "y");
    options.put(PROCESSES, processes(false));
    options.putAll(BackupRetention.options(settings.keep()));
    options.put("lock-path", folder().toString());
    options.put("spool-path", folder().toString());
    options.put("log-level-file", "off");
    options.put("log-level-console", "off");
    options.put("log-level-stderr", "warn");
    // YAML's words for yes and no are not pgBackRest's.
    settings
        .options()
        .forEach((name, value) ->
            options.put(name, Map.of("true", "y", "false", "n").getOrDefault(value, value)));
    settings.secretOptions().forEach((name, value) -> options.put(name, value.reveal()));
    if (location.startsWith(S3)) {
      addBucket(location, options);
    } else {
      options.put("repo1-path", location);
    }
    return options;
  }

  private void addBucket(String location, Map<String, String> options) {
    List<String> parts = Splitter.on('/').limit(2).splitToList(location.substring(S3.length()));
    ClusterSettings core = server.context().settings();
    if (core.cloud() == ClusterSettings.CloudKind.LOCAL && !options.containsKey("repo1-s3-key")) {
      throw new UsageException(
          "backup.to: found a bucket where cloud is local, which has no instance role; expected repo1-s3-key and repo1-s3-key-secret in backup.secret-options, or a folder");
    }
    String region =
        server
            .settings()
            .standby()
            .filter(source -> source.from().equals(location))
            .flatMap(PostgresSettings.Standby::region)
            .or(() -> Optional.ofNullable(options.get("repo1-s3-region")))
            .or(() -> core.aws().region())
            .or(() -> server.context().cloud().metadata().region())
            .orElseThrow(() ->
                new UsageException(
                    "backup.to: found a bucket and no region, expected aws.region, or repo1-s3-region in backup.options"));
    options.put("repo1-type", "s3");
    options.put("repo1-s3-bucket", parts.get(0));
    options.put("repo1-path", "/" + (parts.size() > 1 ? parts.get(1) : ""));
    options.put("repo1-s3-region", region);
    options.putIfAbsent(
        "repo1-s3-endpoint",
        "s3.%s.amazonaws.com%s".formatted(region, region.startsWith("cn-") ? ".cn" : ""));
    // S3's certificate does not cover a bucket with dots as part of the host name.
    options.putIfAbsent("repo1-s3-uri-style", parts.get(0).contains(".") ? "path" : "host");
    // auto: the credentials of the instance's role.
    options.putIfAbsent(
        "repo1-s3-key-type", options.containsKey("repo1-s3-key") ? "shared" : "auto");
  }

  /**
   * The options for a location as variables, of which a command ignores those it has no use for.
   */
  public Map<String, String> environment(String location) {
    Map<String, String> options = options(location);
    options.put("pg1-path", server.data().path().toString());
    server
        .processes()
        .postmaster()
        .ifPresent(running -> {
          options.put("pg1-port", Integer.toString(running.port()));
          running.socketDirectory().ifPresent(socket -> options.put("pg1-socket-path", socket));
        });
    Map<String, String> variables = new TreeMap<>();
    options.forEach((name, value) ->
        variables.put("PGBACKREST_" + Ascii.toUpperCase(name).replace('-', '_'), value));
    return variables;
  }

  /**
   * The call that archives any file at once. Without {@code pg1-path} it needs no data, and checks
   * a segment against the repository (source, {@code archivePushCheck}).
   */
  public Command push(Path file) {
    return push(to(), stanza(), file);
  }

  Command push(String location, String stanza, Path file) {
    Set<String> unwanted =
        Set.of(
            "PGBACKREST_PG1_PATH", "PGBACKREST_ARCHIVE_ASYNC", "PGBACKREST_ARCHIVE_PUSH_QUEUE_MAX");
    return command(
        Maps.filterKeys(environment(location), name -> !unwanted.contains(name)),
        "--stanza=" + stanza,
        "archive-push",
        file.toString());
  }

  /** A call for a location. */
  public Command command(String location, String... arguments) {
    return command(environment(location), arguments);
  }

  private Command command(Map<String, String> environment, String... arguments) {
    return server
        .programs()
        .as(
            ImmutableList.<String>builder()
                .add(program().toString(), "--no-config")
                .add(arguments)
                .build())
        .withoutInherited("PG")
        // A label has the local time, and must be later than the one before.
        .withoutInherited("TZ")
        .withEnvironment(environment)
        .withEnvironment(session().environment())
        .withWholeOutput();
  }

  /** The role that {@code pg1-user} names need not be a superuser. */
  private SessionOptions session() {
    int version = server.layout().version();
    return settings.options().containsKey("pg1-user")
        ? SessionOptions.of(version)
        : SessionOptions.ofSuperuser(version);
  }
}
