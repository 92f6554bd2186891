package io.ec2cluster.postgres.internal.server;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.host.MemoryShares;
import io.ec2cluster.internal.os.host.WorkingSettings;
import io.ec2cluster.postgres.internal.connection.HbaFile;
import io.ec2cluster.postgres.internal.format.MemorySettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The server settings that an operation writes: those that last worked on this node, unless it puts
 * the configuration on trial. Without a note of them, the generated files say what has worked.
 */
public final class LastWorkingSettings {
  private static final String LISTEN = "listen_addresses";
  private static final String PORT = "port";

  private static final String DATA = "data";
  private static final String ADDRESS = "address";
  private static final String HBA = "hba";
  private static final String USERS = "users";

  /** These belong to the role, like all that begin with {@code recovery_target}. */
  private static final Set<String> OF_ROLE =
      ImmutableSet.of(
          "primary_conninfo",
          "primary_slot_name",
          "restore_command",
          "archive_cleanup_command",
          "recovery_end_command",
          "recovery_min_apply_delay",
          "promote_trigger_file",
          "synchronous_standby_names",
          "synchronized_standby_slots");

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
  private final Supplier<WorkingSettings> note;
  private Source source = Source.WORKING;
  private boolean loaded;
  private Optional<WorkingSettings.Snapshot> working = Optional.empty();

  /** The settings without those that waited for a restart; empty if none did. */
  private Optional<WorkingSettings.Snapshot> beforeRestart = Optional.empty();

  LastWorkingSettings(Server server) {
    this.server = server;
    this.note = Suppliers.memoize(() -> new WorkingSettings(server.context(), server.files()));
  }

  public Source source() {
    return source;
  }

  /** Call this before the data directory changes: a copy brings the primary's generated files. */
  public void use(Source wanted) {
    load();
    source = wanted;
  }

  /** Whether {@code init} has to bring the server back, and must not try anything. */
  public boolean isEmergency() throws InterruptedException {
    return noted().isPresent() && (note.get().isFromEarlierBoot() || hasCrashed());
  }

  private boolean hasCrashed() throws InterruptedException {
    DataDirectory data = server.data();
    return server.processes().postmaster().isEmpty()
        && !data.isEmpty()
        && !data.isRestoredBackup()
        && !data.control().stoppedInOrder();
  }

  /** Whether the settings that last worked are known, and are in use. */
  public boolean keepsWorking() {
    return source == Source.WORKING && working().isPresent();
  }

  /** Whether no settings have worked here yet, so that a failed start has none to go back to. */
  public boolean isFirstTrial() {
    return working().isEmpty();
  }

  /** Whether no server that ec2cluster has set up has ever worked here, whatever its data. */
  public boolean isNewNode() {
    return server.settings().manage() && note.get().find().isEmpty();
  }

  /** The settings of both roles that the configuration asks for. */
  public Map<String, String> configured() {
    Map<String, String> values = server.serverSettings().of(server.config().userValues());
    values.putAll(new ClusterCertificate(server).settings());
    values.putAll(server.sizedSettings());
    values.putAll(new ArchiveCommands(server).serverSettings());
    return values;
  }

  /** The settings of both roles that are in use. */
  public Map<String, String> values() {
    return keepsWorking() ? new LinkedHashMap<>(working().orElseThrow().values()) : configured();
  }

  /** Our lines in pg_hba.conf that last worked; empty if the configuration's are in use. */
  public Optional<List<String>> keptHba() {
    Optional<WorkingSettings.Snapshot> kept = working();
    return kept.isPresent() && keepsWorking()
        ? Optional.of(kept.get().detail(HBA).lines().toList())
        : Optional.empty();
  }

  /** Whether the configuration has other settings or lines than those that last worked. */
  public boolean hasUntried(List<String> hba) {
    Optional<WorkingSettings.Snapshot> kept = working();
    return kept.isPresent()
        && (!untried().isEmpty() || !kept.get().detail(HBA).equals(String.join("\n", hba)));
  }

  /** The names of the settings in which the configuration differs from what last worked. */
  public Set<String> untried() {
    Map<String, String> configured = configured();
    return differing(
        configured, working().map(WorkingSettings.Snapshot::values).orElse(configured));
  }

  /** The names that only one of two maps has, or that have different values. */
  public static Set<String> differing(Map<String, String> one, Map<String, String> other) {
    Set<String> names = new TreeSet<>(Sets.union(one.keySet(), other.keySet()));
    names.removeIf(name -> Objects.equals(one.get(name), other.get(name)));
    return names;
  }

  /** Whether the configuration has other users or databases than when it last worked. */
  public boolean hasUntriedUsers() {
    Optional<WorkingSettings.Snapshot> kept = noted();
    return kept.isPresent() && !kept.get().detail(USERS).equals(users());
  }

  /** Whether a setting in the generated file comes from the role, not from the configuration. */
  public static boolean isOfRole(String name) {
    return OF_ROLE.contains(name) || name.startsWith("recovery_target");
  }

  /**
   * Notes that the server works with the configuration.
   *
   * @param pending what waits for a restart, with the values that the server runs with
   */
  public void accept(Map<String, String> pending) {
    save(snapshot(configured(), pending, users()));
  }

  /** Notes that the settings that last worked are in the files, in this boot. */
  public void confirm() {
    noted().flatMap(any -> working()).ifPresent(this::save);
  }

  /** Call this before the working settings are written over some that wait for a restart. */
  public void dropPending() {
    if (keepsWorking() && working.equals(beforeRestart)) {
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

  /** Goes back to the values from before the last restart, if those are others. */
  public boolean goBack() {
    if (beforeRestart.isEmpty() || beforeRestart.equals(working)) {
      return false;
    }
    working = beforeRestart;
    return true;
  }

  private void save(WorkingSettings.Snapshot snapshot) {
    note.get().save(snapshot);
    working = Optional.of(snapshot.beforeRestart());
    beforeRestart = Optional.empty();
    loaded = true;
  }

  private Optional<WorkingSettings.Snapshot> working() {
    load();
    return working;
  }

  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    Optional<WorkingSettings.Snapshot> noted =
        noted()
            .map(this::atOwnAddress)
            .map(kept -> MemorySettings.SHARES.resized(kept, server::memory));
    beforeRestart =
        noted
            .filter(kept -> !kept.pending().isEmpty())
            .map(WorkingSettings.Snapshot::beforeRestart);
    working =
        noted
            .map(kept -> wasRestarted() ? kept.afterRestart() : kept.beforeRestart())
            .or(this::generated);
  }

  /**
   * The server writes this file once it has its libraries, memory and sockets (source, {@code
   * PostmasterMain}).
   */
  private boolean wasRestarted() {
    return note.get().isOlderThan(server.data().path().resolve("postmaster.opts"));
  }

  private Optional<WorkingSettings.Snapshot> noted() {
    return server.settings().manage()
        ? note.get().find().filter(kept -> kept.detail(DATA).equals(data()))
        : Optional.empty();
  }

  /** The others look for this node at its present address and port. */
  private WorkingSettings.Snapshot atOwnAddress(WorkingSettings.Snapshot kept) {
    if (kept.detail(ADDRESS).equals(address())) {
      return kept;
    }
    Set<String> moved = Set.of(LISTEN, PORT);
    Map<String, String> values = new LinkedHashMap<>(kept.values());
    values.putAll(Maps.filterKeys(configured(), moved::contains));
    return new WorkingSettings.Snapshot(
        values, Maps.filterKeys(kept.pending(), name -> !moved.contains(name)), kept.details());
  }

  /** A file that listens elsewhere has come with another node's data. */
  private Optional<WorkingSettings.Snapshot> generated() {
    if (!server.settings().manage()) {
      return Optional.empty();
    }
    Map<String, String> configured = configured();
    Map<String, String> written = new LinkedHashMap<>(server.config().ownedValues());
    written.keySet().removeIf(name -> isOfRole(name) && !configured.containsKey(name));
    return Stream.of(LISTEN, PORT)
            .allMatch(name -> Objects.equals(written.get(name), configured.get(name)))
        ? Optional.of(snapshot(written, Map.of(), ""))
        : Optional.empty();
  }

  private WorkingSettings.Snapshot snapshot(
      Map<String, String> values, Map<String, String> pending, String users) {
    String hba = String.join("\n", HbaFile.block(OwnedFiles.read(server.config().hbaFile())));
    String shares = MemorySettings.SHARES.detail(server.settings().settings(), server::memory);
    return new WorkingSettings.Snapshot(
        values,
        pending,
        ImmutableMap.of(
            DATA, data(), ADDRESS, address(), HBA, hba, USERS, users, MemoryShares.DETAIL, shares));
  }

  private String data() {
    return server.layout().version() + " " + server.data().path();
  }

  private String address() {
    return server.context().cloud().metadata().localIpv4().orElse("")
        + ":"
        + server.layout().port();
  }

  /**
   * The users of the configuration that last worked: the first list that {@link #users} wrote. It
   * quotes nothing, so a name that contains a separator comes back in pieces.
   */
  public List<String> notedUsers() {
    String text = notedUsersAndRights();
    int end = text.indexOf("] [");
    return end > 1 ? Splitter.on(", ").splitToList(text.substring(1, end)) : List.of();
  }

  /** A text that changes when a configuration with other users, rights or databases has worked. */
  public String notedUsersAndRights() {
    return noted().map(kept -> kept.detail(USERS)).orElse("");
  }

  private String users() {
    return new TreeSet<>(server.settings().users().keySet())
        + " "
        + new TreeSet<>(server.settings().databases().keySet())
        + SettingsForDriftCheck.rightsAndExtensions(server.settings());
  }
}
