package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.host.MemoryShares;
import io.ec2cluster.internal.os.host.WorkingSettings;
import io.ec2cluster.redis.internal.format.MemorySettings;
import io.ec2cluster.redis.internal.format.RedisConf;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The server settings that an operation writes: those that last worked on this node, unless it puts
 * the configuration on trial. Without a note of them, the generated file says what has worked.
 */
public final class SettingsInUse {
  private static final String DATA = "data";
  private static final String ADDRESS = "address";

  /** Always those of the configuration, with which ec2cluster itself logs in. */
  private static final Set<String> LOGIN = Set.of("requirepass", "masteruser", "masterauth");

  /** These choose the data files. With outdated values a server would load outdated data. */
  private static final Set<String> DATA_FILES =
      Set.of("appendonly", "dbfilename", "appendfilename", "appenddirname");

  /** Where the settings come from. */
  public enum Source {
    /** Those that last worked. */
    WORKING,
    /** The configuration, which is taken back if the server does not work with it. */
    TRIAL,
    /** The configuration, after a reload. If a restart follows, it takes back what fails. */
    RELOADED
  }

  private final Server server;
  private volatile Source source = Source.WORKING;

  /** What had worked when the trial began. */
  private volatile Optional<WorkingSettings.Snapshot> beforeTrial = Optional.empty();

  SettingsInUse(Server server) {
    this.server = server;
  }

  /** Call this before anything is written. */
  public void use(Source wanted) {
    beforeTrial = wanted == Source.TRIAL ? working() : beforeTrial;
    source = wanted;
  }

  /** Whether {@code init} has to bring the server back, and must not try anything. */
  public boolean isEmergency() {
    return noted().isPresent() && (note().isFromEarlierBoot() || server.lastRun().hasCrashed());
  }

  /** The settings that last worked, if they are known and in use. */
  private Optional<WorkingSettings.Snapshot> kept() {
    return source == Source.WORKING ? working() : Optional.empty();
  }

  /** Whether this operation puts the configuration in force. */
  public boolean isChanging() {
    return source != Source.WORKING;
  }

  public boolean keepsWorking() {
    return kept().isPresent();
  }

  /** Whether no settings have worked here yet, so that a failed start has none to go back to. */
  public boolean isFirstTrial() {
    return working().isEmpty();
  }

  /** The settings of both roles that are in use. */
  Map<String, String> values() {
    Map<String, String> configured = server.serverSettings().configured();
    return kept().map(working -> merged(working, configured)).orElse(configured);
  }

  /** Those that decide which data files the server loads, and maybe others. */
  Map<String, String> ofPersistence() {
    return kept()
        .map(working -> Maps.filterKeys(working.values(), name -> !isOfAddress(name)))
        .orElseGet(server.serverSettings()::ofUserOrDefault);
  }

  /** ec2cluster looks for the server where the configuration says. */
  private Map<String, String> merged(
      WorkingSettings.Snapshot working, Map<String, String> configured) {
    boolean moved = !working.detail(ADDRESS).equals(address());
    Predicate<String> isCurrent = name -> LOGIN.contains(name) || (moved && isOfAddress(name));
    Map<String, String> values = new LinkedHashMap<>(configured);
    values.keySet().removeIf(name -> !isCurrent.test(name) && !working.values().containsKey(name));
    values.putAll(Maps.filterKeys(working.values(), name -> !isCurrent.test(name)));
    return values;
  }

  private static boolean isOfAddress(String name) {
    return name.equals("bind")
        || name.equals("port")
        || name.startsWith("tls-")
        || name.startsWith("replica-announce-");
  }

  /** The names of the settings in which the configuration differs from what last worked. */
  public Set<String> untried() {
    Map<String, String> configured = server.serverSettings().configured();
    Map<String, String> worked = working().map(kept -> merged(kept, configured)).orElse(configured);
    Set<String> names = new TreeSet<>(Sets.union(configured.keySet(), worked.keySet()));
    names.removeIf(name -> Objects.equals(configured.get(name), worked.get(name)));
    if (!worked.containsKey(AppendOnlyStart.SETTING)) {
      // Nobody has edited anything: AppendOnlyStart brings the default.
      names.remove(AppendOnlyStart.SETTING);
    }
    return names;
  }

  /** Whether the generated file has the configuration's settings. */
  public boolean hasWrittenConfiguration() {
    Map<String, String> configured = server.serverSettings().configured();
    Map<String, String> written = Maps.filterKeys(written(), configured::containsKey);
    return ConfigFiles.content(new TreeMap<>(configured))
        .equals(ConfigFiles.content(new TreeMap<>(written)));
  }

  /** Whether the server is being given something that can be taken back. */
  public boolean isOnTrial() {
    return source == Source.TRIAL && !untried().isEmpty();
  }

  /**
   * Notes that the server works with the configuration.
   *
   * @param pending what waits for a restart, with the values that the server runs with
   */
  public void accept(Map<String, String> pending) {
    save(
        snapshot(
            server.serverSettings().configured(),
            Maps.filterKeys(pending, name -> !DATA_FILES.contains(name))));
  }

  /** Notes that the settings that last worked are in the file, in this boot. */
  public void confirm() {
    noted().flatMap(any -> working()).ifPresent(this::save);
  }

  /** Call this before the working settings are written over some that wait for a restart. */
  public void dropPending() {
    if (source == Source.WORKING && noted().filter(kept -> !kept.pending().isEmpty()).isPresent()) {
      confirm();
    }
  }

  /** Goes back to these values from before a restart. */
  public void goBack(Map<String, String> running) {
    working()
        .map(kept ->
            new WorkingSettings.Snapshot(kept.values(), running, kept.details()).beforeRestart())
        .ifPresent(this::save);
    source = Source.WORKING;
  }

  /**
   * Starts the server with the settings in use. If those that last worked do so no more, nothing is
   * lost by trying the configuration.
   */
  void start(Action start, StepContext step) throws InterruptedException {
    if (!keepsWorking() || !server.config().isManaged()) {
      start.run(step);
      return;
    }
    try {
      write();
    } catch (EnvironmentException unwritable) {
      step.skipped("the server starts with the files that it has: " + unwritable.getMessage());
    }
    try {
      start.run(step);
    } catch (EnvironmentException failed) {
      Set<String> untried = untried();
      // The checks of the data that precede a start hold only for the same files.
      if (server.isRunning() || untried.isEmpty() || !Collections.disjoint(untried, DATA_FILES)) {

        throw failed;
      }
      startWithConfiguration(start, failed, step);
    }
  }

  private void startWithConfiguration(Action start, EnvironmentException before, StepContext step)
      throws InterruptedException {
    use(Source.TRIAL);
    try {
      write();
      start.run(step);
    } catch (EnvironmentException failed) {
      use(Source.WORKING);
      write();
      throw new EnvironmentException(
          "%s. With the changed configuration instead: %s"
              .formatted(before.getMessage(), failed.getMessage()),
          before);
    }
    step.note("the settings that last worked did not start the server, and the configuration did");
    accept(Map.of());
  }

  /** Puts the settings in use into the generated file, and leaves the role as it is. */
  public void write() {
    Map<String, String> written = written();
    Map<String, String> values = new LinkedHashMap<>(server.serverSettings().places());
    values.putAll(values());
    values.putAll(Maps.filterKeys(written, ServerSettings.REPLICAOF::equals));
    dropPending();
    if (!values.equals(written)) {
      new RemovedSettings(server).remember();
      server.config().write(values);
    }
  }

  /** What the generated file sets now. */
  public Map<String, String> written() {
    Path own = server.layout().includeFile();
    Map<String, String> values = new LinkedHashMap<>();
    for (RedisConf.Directive line : RedisConf.lines(own, OwnedFiles.read(own))) {
      if (!line.name().equals("user")) {
        values.put(line.name(), ConfigFiles.value(line));
      }
    }
    return values;
  }

  private void save(WorkingSettings.Snapshot snapshot) {
    note().save(snapshot);
    beforeTrial = Optional.empty();
  }

  /** Read anew each time: the agent keeps a server for long. */
  private Optional<WorkingSettings.Snapshot> working() {
    return beforeTrial
        .or(() -> noted().map(kept -> wasRestarted() ? kept.afterRestart() : kept.beforeRestart()))
        .or(this::generated);
  }

  /** The server writes its pid file once it listens (source, {@code main}). */
  private boolean wasRestarted() {
    Optional<Path> pidFile = server.pidFile();
    return pidFile.isPresent() && note().isOlderThan(pidFile.get());
  }

  private Optional<WorkingSettings.Snapshot> noted() {
    return note()
        .find()
        .filter(kept -> kept.detail(DATA).equals(server.layout().directory().toString()))
        .map(kept -> MemorySettings.SHARES.resized(kept, server::memory))
        .map(this::withWrittenPersistence);
  }

  /** The data files follow the generated file, also if the note was not saved after that. */
  private WorkingSettings.Snapshot withWrittenPersistence(WorkingSettings.Snapshot kept) {
    Map<String, String> values = new LinkedHashMap<>(kept.values());
    values.putAll(Maps.filterKeys(written(), AppendOnlyStart.SETTING::equals));
    return new WorkingSettings.Snapshot(values, kept.pending(), kept.details());
  }

  /** A file that listens elsewhere has come with another node's disk. */
  private Optional<WorkingSettings.Snapshot> generated() {
    Map<String, String> written = written();
    if (written.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> configured = server.serverSettings().configured();
    written.keySet().removeAll(server.serverSettings().places().keySet());
    written.remove(ServerSettings.REPLICAOF);
    return Stream.of("bind", "port", "replica-announce-ip")
            .allMatch(name -> Objects.equals(written.get(name), configured.get(name)))
        ? Optional.of(snapshot(written, Map.of()))
        : Optional.empty();
  }

  private WorkingSettings.Snapshot snapshot(
      Map<String, String> values, Map<String, String> pending) {
    return new WorkingSettings.Snapshot(
        Maps.filterKeys(values, name -> !LOGIN.contains(name)),
        pending,
        ImmutableMap.of(
            DATA,
            server.layout().directory().toString(),
            ADDRESS,
            address(),
            MemoryShares.DETAIL,
            MemorySettings.SHARES.detail(server.settings().settings(), server::memory)));
  }

  private String address() {
    return "%s %s:%s tls=%s"
        .formatted(
            server.localAddress().orElse(""),
            server.serverSettings().ownHost(),
            server.layout().port(),
            new ClusterCertificate(server).find().isPresent()
                ? "cluster"
                : server.settings().tls());
  }

  private WorkingSettings note() {
    return new WorkingSettings(server.context(), server.files());
  }
}
