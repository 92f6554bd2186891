package io.ec2cluster.postgres.internal.pooler;

import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps the built-in PgBouncer running with the right files. Not thread-safe. */
final class PoolerUpkeep implements AutoCloseable {
  private static final Duration STOPPING = Duration.ofSeconds(10);

  /**
   * The pause between two updates while nothing happens. Only they notice this node's TLS files.
   */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** While no client uses the pooler, rounds and updates are so many times rarer. */
  private static final int UNUSED = 3;

  private final Server server;
  private final PoolerFiles files;
  private final PoolerConfig config;
  private final PoolerProcess process;
  private final AccessWatch watch;
  private final ScramKeys keys;
  private final PoolSizing sizing;
  private Set<String> closed = Set.of();
  private boolean configured;
  private long rounds;
  private Optional<Settled> settled = Optional.empty();

  /** What the last update has begun with, if it has left nothing to do. */
  private record Settled(
      List<String> activity,
      Instant entries,
      long pid,
      AccessWatch.Reading reading,
      TimeLimit rest) {}

  PoolerUpkeep(Server server) {
    this.server = server;
    this.files = new PoolerFiles(server);
    this.config = new PoolerConfig(server);
    this.process = new PoolerProcess(server);
    this.watch = new AccessWatch(server);
    this.keys = new ScramKeys(server);
    this.sizing = new PoolSizing(server);
  }

  /** For a pooler that has been turned off. */
  void remove() throws InterruptedException {
    if (files.exists(PoolerFiles.DATABASES)) {
      var _ = process.stop(STOPPING);
      OwnedFiles.deleteTree(files.folder());
    }
  }

  void round(Optional<Member> primary) throws InterruptedException {
    if (settled.isPresent() && sizing.isUnused() && ++rounds % UNUSED != 0) {
      return;
    }
    Optional<List<String>> activity = primary.flatMap(watch::activity);
    Instant entries = files.changed();
    if (activity.isPresent()
        && settled.filter(last -> isCurrent(last, activity.get(), entries)).isPresent()) {
      // Clients begin to wait without any change on the primary.
      if (!sizing.isUnused()) {
        resize(settled.orElseThrow().reading(), primary.orElseThrow());
      }
      return;
    }
    settled = Optional.empty();
    Optional<AccessWatch.Reading> reading = update(primary);
    if (reading.isPresent() && activity.isPresent()) {
      TimeLimit rest =
          TimeLimit.of(
              server.context().time(), IDLE.multipliedBy(sizing.isUnused() ? UNUSED : 1), "");
      settled =
          process
              .find()
              .map(running ->
                  new Settled(activity.get(), entries, running.pid(), reading.get(), rest));
    }
  }

  private static boolean isCurrent(Settled last, List<String> activity, Instant entries) {
    return last.activity().equals(activity)
        && last.entries().equals(entries)
        && !last.rest().isOver()
        && !Proc.read(last.pid(), "cmdline").isEmpty();
  }

  /**
   * Returns the primary's reading if all was up to date. The file for TLS exists from when this
   * node's server first answers until the node leaves.
   */
  private Optional<AccessWatch.Reading> update(Optional<Member> primary)
      throws InterruptedException {
    Optional<String> tls = config.tls();
    // Another sslmode waits for a login with it, or a mere edit could cut all clients off.
    tls.filter(text -> PoolerConfig.keepsSslmode(files.read(PoolerFiles.TLS), text))
        .ifPresent(text -> files.update(PoolerFiles.TLS, text));
    if (!files.exists(PoolerFiles.TLS)) {
      watch.close();
      return Optional.empty();
    }
    Optional<AccessWatch.Reading> reading;
    try {
      reading = primary.isPresent() ? watch.find(primary.get()) : Optional.empty();
      if (reading.isPresent()) {
        tls.ifPresent(text -> files.update(PoolerFiles.TLS, text));
        write(reading.get().access());
        sizing.prepare(reading.get());
        replaceOutdatedSessions(reading.get().access());
      }
    } catch (EnvironmentException unknown) {
      run();
      throw unknown;
    }
    boolean changed = files.exists(PoolerFiles.UNREAD);
    run();
    if (reading.isPresent()) {
      PoolerAccess access = reading.get().access();
      reconnect(files.leadsTo(primary.orElseThrow()) ? access.closed() : Set.of());
      if (!files.exists(PoolerFiles.UNREAD)) {
        resize(reading.get(), primary.orElseThrow());
      }
      keys.renew(access);
    }
    return reading.filter(
        any -> tls.isPresent() && !changed && !files.exists(PoolerFiles.UNREAD) && keys.isDone());
  }

  private void resize(AccessWatch.Reading reading, Member primary) throws InterruptedException {
    sizing.apply(reading, !files.leadsTo(primary));
  }

  /**
   * PgBouncer notices new users by itself, but new rules only at RELOAD (janitor.c). Until then a
   * removed user has to stay, or the old rules would admit it with an empty password.
   */
  private void write(PoolerAccess access) {
    keys.notice(access, files.read(PoolerFiles.USERS));
    files.update(
        PoolerFiles.HBA,
        access.hbaFile(
            server
                .context()
                .cloud()
                .metadata()
                .localIpv4()
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)));
    files.update(
        PoolerFiles.USERS,
        access.authFile(files.exists(PoolerFiles.UNREAD) ? files.read(PoolerFiles.USERS) : ""));
    files.serve(access.databases());
  }

  /**
   * Else a new role would get the sessions of one that had its name, and no client new defaults.
   */
  private void replaceOutdatedSessions(PoolerAccess access) throws InterruptedException {
    Set<String> before = Set.copyOf(files.read(PoolerFiles.PREMISES).lines().toList());
    if (!access.premises().containsAll(before)) {
      BuiltInPgBouncer.own(server).reconnect(access.databases());
    }
    if (!access.premises().equals(before)) {
      files.write(PoolerFiles.PREMISES, String.join("\n", access.premises()));
    }
  }

  private void run() throws InterruptedException {
    if (!Stream.of(PoolerFiles.TLS, PoolerFiles.SIZE, PoolerFiles.USERS, PoolerFiles.DATABASES)
        .allMatch(files::exists)) {
      return;
    }
    if (!configured || process.find().isEmpty()) {
      configure();
    }
    if (process.find().isEmpty()) {
      // It may be repointed after it has read its files, and before its console is open.
      files.write(PoolerFiles.UNREAD, "");
      process.start();
    }
    if (files.exists(PoolerFiles.UNREAD) && BuiltInPgBouncer.own(server).readFiles()) {
      files.delete(PoolerFiles.UNREAD);
    }
  }

  private void configure() throws InterruptedException {
    String text = config.main(process.version());
    if (process.find().isPresent() && !files.read(PoolerFiles.MAIN).startsWith(config.atStart())) {
      var _ = process.stop(STOPPING);
    }
    files.provideForeignTls();
    files.update(PoolerFiles.MAIN, text);
    configured = true;
  }

  /**
   * Leaves it to the server to refuse the clients of a database that has just been closed. The
   * rules must not, because a migration closes it while they wait to be sent to another server.
   */
  private void reconnect(Set<String> nowClosed) throws InterruptedException {
    if (!closed.containsAll(nowClosed)) {
      BuiltInPgBouncer.own(server).reconnect(Sets.difference(nowClosed, closed));
    }
    closed = nowClosed;
  }

  @Override
  public void close() {
    watch.close();
  }
}
