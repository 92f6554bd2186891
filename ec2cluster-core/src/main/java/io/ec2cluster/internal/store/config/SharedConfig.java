package io.ec2cluster.internal.store.config;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.internal.settings.ConfigChange;
import io.ec2cluster.internal.settings.ConfigurationFile;
import io.ec2cluster.internal.settings.SharedKeys;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A machine's own file together with the cluster's configuration. Thread-safe. */
public final class SharedConfig {
  /** How long a node that has a copy waits for the store. */
  public static final Duration BRIEFLY = Duration.ofSeconds(4);

  /** Bound while a service runs, for one that follows the store without an agent. */
  public static final ScopedValue<Optional<SharedConfig>> OF_SERVICE = ScopedValue.newInstance();

  /** The most bytes of a version. Both versions of a rollout fit into the pointer. */
  private static final int LARGEST = 256 << 10;

  private final Configuration own;
  private final EngineModule engine;
  private final OperationContext context;
  private final String location;
  private final Supplier<ConfigStore> store;
  private final NodeCopy copy;
  private final Supplier<Optional<ConfigVersion>> inherited;
  private volatile Optional<Bound> last = Optional.empty();
  private volatile Optional<String> unfit = Optional.empty();

  private volatile Optional<Rejection> rejected = Optional.empty();

  private record Rejection(ClusterSettings settings, String why) {}

  private record Bound(ConfigVersion version, Configuration configuration) {}

  /**
   * Reads nothing yet.
   *
   * @param own the machine's file, which has {@code cluster-config}
   * @param context one with the settings of that file alone
   */
  public SharedConfig(Configuration own, EngineModule engine, OperationContext context) {
    this(own, engine, context, Optional::empty);
  }

  /**
   * The same for a machine that may be a node of a cluster that starts from backups.
   *
   * @param backedUp reads the configuration that the backups hold
   */
  public SharedConfig(
      Configuration own,
      EngineModule engine,
      OperationContext context,
      Supplier<Optional<String>> backedUp) {
    this.own = own;
    this.engine = engine;
    this.context = context;
    this.location = own.cluster().clusterConfig().orElseThrow();
    this.store = Suppliers.memoize(() -> ConfigStore.at(location, context));
    this.copy = new NodeCopy(context, location);
    this.inherited =
        Suppliers.memoize(() ->
            backedUp
                .get()
                .map(text -> inherit(text, engine.id(), context).text())
                .map(ConfigVersion::initial));
  }

  /** Whether an engine has a configuration that its members share. */
  public static boolean isFor(EngineModule engine) {
    return engine instanceof RoleEngine || !engine.sharedKeys().isEmpty();
  }

  /** That of the service which this thread runs; empty without {@code cluster-config}. */
  public static Optional<SharedConfig> ofService() {
    return OF_SERVICE.orElse(Optional.empty());
  }

  public EngineModule engine() {
    return engine;
  }

  public ConfigStore store() {
    return store.get();
  }

  public NodeCopy copy() {
    return copy;
  }

  /** The text of a file that somebody has written for the cluster. */
  public static String read(Path file) {
    try {
      return TextFile.typed(TextFile.read(file, LARGEST));
    } catch (IOException unreadable) {
      throw new UsageException(
          "%s cannot be read: %s. Expected a file with the cluster's configuration"
              .formatted(file, TextFile.reason(unreadable)),
          unreadable);
    }
  }

  /** Version 0: that of the backups in {@code backup.from}, or else this machine's file. */
  public Optional<ConfigVersion> initial() {
    return ofBackups().or(() -> initialText(context).map(ConfigVersion::initial));
  }

  /** A node reads the backups once. Its copy has the result from then on. */
  private Optional<ConfigVersion> ofBackups() {
    if (own.cluster().backup().from().isEmpty()) {
      return Optional.empty();
    }
    Optional<CopyState> held = copy.find();
    return held.isPresent()
        ? held.map(CopyState::version).filter(InheritedConfig::is)
        : inherited.get();
  }

  /** What a cluster with the settings of this context makes of a configuration in backups. */
  public static InheritedConfig inherit(String text, String engine, OperationContext context) {
    return InheritedConfig.of(
        engine, text, initialText(context).orElse(""), new Passwords(context));
  }

  private static Optional<String> initialText(OperationContext context) {
    return context.settings().clusterConfigInitial().map(SharedConfig::read);
  }

  /**
   * The machine's file with a text of the cluster's configuration.
   *
   * @throws UsageException if they do not fit, or the text has what is not allowed
   */
  public Configuration bind(String name, String text) {
    List<SharedKey> former =
        engine instanceof RoleEngine role ? role.formerSharedKeys() : List.of();
    return own.withShared(
        name, text, Stream.concat(former.stream(), engine.sharedKeys().stream()).toList());
  }

  /** Refuses what a text adds or changes, if only earlier releases have allowed it. */
  public void requireAllowed(String name, String text, List<ConfigChange> changes) {
    SharedKeys keys = new SharedKeys(engine.id(), engine.sharedKeys());
    Problems all = new Problems();
    keys.check(keys.normalized(ConfigurationFile.parse(name, text, all), all), all);
    Problems changed = new Problems();
    changes.forEach(change -> all.at(change.key()).forEach(changed::add));
    changed.throwIfAny("the configuration");
  }

  /** The same with a version. */
  public Configuration bind(ConfigVersion version) {
    if (InheritedConfig.is(version)) {
      return bind("the configuration in the backups", version.text());
    }
    Optional<Path> initial = own.cluster().clusterConfigInitial();
    return bind(
        version.number() == 0 && initial.isPresent()
            ? initial.get().toString()
            : "version " + version.number() + " in " + location,
        version.text());
  }

  public List<ConfigChange> changes(String before, String after) {
    return ConfigChange.between(
        tree(before), tree(after), new SharedKeys(engine.id(), engine.sharedKeys()));
  }

  /** The names of the settings in which two versions differ. */
  public List<String> changedNames(ConfigVersion before, ConfigVersion after) {
    return changes(before.text(), after.text()).stream().map(ConfigChange::name).toList();
  }

  /** Tells whether a text has a key, with or without a value. */
  public static Predicate<List<String>> keysOf(String text) {
    Set<List<String>> paths = ConfigChange.leaves(tree(text)).keySet();
    return key -> paths.stream().anyMatch(path -> Collections.indexOfSubList(path, key) == 0);
  }

  private static ConfigNode.Mapping tree(String text) {
    return ConfigurationFile.parse("version", text, new Problems());
  }

  /** The configuration with this node's copy, if it has one. */
  public Optional<Configuration> withCopy() {
    return copy.find().map(state -> remembered(state.version()));
  }

  private Configuration remembered(ConfigVersion version) {
    Bound bound =
        last.filter(known -> known.version().equals(version))
            .orElseGet(() -> new Bound(version, bind(version)));
    last = Optional.of(bound);
    return bound.configuration();
  }

  /** The configuration in force, if that can be known at once. */
  public Optional<Configuration> quickly() {
    try {
      return withCopy()
          .or(() ->
              store().within(BRIEFLY).read().pointer().current().or(this::initial).map(this::bind));
    } catch (EnvironmentException | UsageException unknown) {
      return Optional.empty();
    }
  }

  /**
   * The configuration with the copy for an agent, which goes on with what it had if the copy is
   * gone or does not fit.
   */
  public Configuration latest() {
    try {
      return withCopy().orElseGet(() -> last.orElseThrow().configuration());
    } catch (EnvironmentException | UsageException unusable) {
      return last.orElseThrow(() -> unusable).configuration();
    }
  }

  /** Whether an agent that runs with these settings has to start again with others. */
  public boolean outdates(ClusterSettings ofAgent) {
    return !latest().cluster().equals(ofAgent) && rejection().isEmpty();
  }

  /** Notes that the agent does not start with some settings. */
  public void reject(ClusterSettings settings, String why) {
    rejected = Optional.of(new Rejection(settings, why));
    copy.update(state -> state.failed(why, false));
  }

  private Optional<String> rejection() {
    return rejected.filter(last -> last.settings().equals(latest().cluster())).map(Rejection::why);
  }

  /** Why this node cannot have the current version, whatever its server does. */
  public Optional<String> obstacle() {
    return unfit.or(this::rejection);
  }

  /**
   * The configuration with the store's current version, for a machine without a copy.
   *
   * @param elsewhere version 0, if this machine lacks its file
   */
  public Configuration withCurrent(Duration limit, Supplier<ConfigVersion> elsewhere) {
    return remembered(
        store().within(limit).read().pointer().current().or(this::initial).orElseGet(elsewhere));
  }

  /**
   * Brings the copy up to date before the node starts. A node that has one needs no store.
   *
   * @param warnings receives why the copy stays as it is
   */
  public Configuration refresh(Consumer<String> warnings) {
    Optional<CopyState> seen = copy.find();
    try {
      follow(seen, (seen.isPresent() ? store().within(BRIEFLY) : store()).read().pointer());
    } catch (EnvironmentException | UsageException failed) {
      if (seen.isEmpty()) {
        throw failed;
      }
      warnings.accept(
          "going on with this node's copy of the cluster's configuration, version %d: %s"
              .formatted(seen.get().version().number(), failed.getMessage()));
    }
    return withCopy().orElseThrow();
  }

  /**
   * Lets the copy be the current version, unless it is the candidate of a rollout that goes on.
   *
   * @param seen the copy, read before the pointer. If it has changed since, it stays
   */
  public void follow(Optional<CopyState> seen, ConfigPointer pointer) {
    Optional<ConfigVersion> held = seen.map(CopyState::version);
    if (held.isPresent() && held.equals(pointer.candidate(context.time().now()))) {
      return;
    }
    if (pointer.current().isEmpty() && seen.filter(CopyState::filled).isPresent()) {
      throw new EnvironmentException(
          "%s has no current version any more: put its object 'current' back, or store one with 'ec2cluster config apply'"
              .formatted(location));
    }
    ConfigVersion current =
        pointer.current().or(this::initial).orElseGet(() -> ConfigVersion.initial(""));
    CopyState next = held.equals(Optional.of(current)) ? seen.orElseThrow() : taking(seen, current);
    unfit = Optional.empty();
    var _ = copy.replace(seen, current.number() > 0 ? next.ofFilledStore() : next);
  }

  private CopyState taking(Optional<CopyState> seen, ConfigVersion current) {
    try {
      var _ = bind(current);
    } catch (UsageException wrong) {
      unfit = Optional.of(String.valueOf(wrong.getMessage()));
      seen.ifPresent(state -> copy.replace(seen, state.failed(unfit.orElseThrow(), true)));
      throw wrong;
    }
    return seen.map(state -> state.wanting(current, changedNames(state.version(), current)))
        .orElseGet(() -> CopyState.first(location, current));
  }
}
