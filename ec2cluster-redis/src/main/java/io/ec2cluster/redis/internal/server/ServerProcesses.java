package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.host.UserRights;
import io.ec2cluster.internal.os.process.Proc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The server's processes, as proc(5) shows them: a server makes {@code dir} its working directory.
 * A server may also work elsewhere, after {@code CONFIG SET dir} or if its configuration has
 * changed since it started. Such a server is found by its pid file. A child that saves the data is
 * not counted, because it serves nobody.
 */
public final class ServerProcesses {
  private static final List<String> NAMES = List.of("redis-server", "valkey-server");

  /** The kernel keeps only this much of a program's name (proc(5), /proc/pid/comm). */
  private static final int LONGEST_NAME = 15;

  /**
   * How far two times may differ: a process's start is counted in ticks since the boot, a file's
   * time comes from the clock.
   */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

  private final Path directory;
  private final String ownName;
  private final Optional<Path> pidFile;
  private final UserRights rights;

  /** The processes that work in a directory, without a pid file. */
  public ServerProcesses(Path directory, Path program) {
    this(directory, program, Optional.empty(), UserRights.OWN);
  }

  /**
   * The processes of a server.
   *
   * @param program the configured program, which may have any name
   * @param pidFile the server's pid file, if it has one
   * @param rights those of the server's user, who can write any process id into that file
   */
  public ServerProcesses(Path directory, Path program, Optional<Path> pidFile, UserRights rights) {
    this.rights = rights;
    this.pidFile = pidFile;
    this.directory = directory;
    String name = String.valueOf(program.getFileName());
    this.ownName = name.substring(0, Math.min(name.length(), LONGEST_NAME));
  }

  /**
   * The servers that work in the directory or are named by the pid file. An empty list proves that
   * none runs.
   */
  public List<Long> all() {
    Optional<Long> recordedPid = pidFromFile();
    List<Long> here =
        Proc.pids().stream()
            .filter(pid -> isServerHere(pid) || recordedPid.equals(Optional.of(pid)))
            .toList();
    return here.stream().filter(pid -> !isChildOf(pid, here)).toList();
  }

  /**
   * The command that kills the servers in the directory. Empty if one runs that works elsewhere,
   * which the command would not find.
   */
  public List<String> killCommand() {
    return all().stream().allMatch(this::isServerHere)
        ? ServerKill.command(
            directory, ImmutableList.<String>builder().add(ownName).addAll(NAMES).build())
        : List.of();
  }

  /**
   * The process that the pid file names. If the id was given to another process, that one started
   * after the file was written and does not count.
   */
  private Optional<Long> pidFromFile() {
    return pidFile
        .flatMap(ServerProcesses::read)
        .filter(this::isServer)
        .filter(rights::maySignal)
        .filter(pid -> !Proc.isZombie(pid))
        .filter(pid -> began(pid).isBefore(written(pidFile.orElseThrow()).plus(CLOCK_TOLERANCE)));
  }

  private static Optional<Long> read(Path file) {
    try {
      return Optional.ofNullable(Longs.tryParse(OwnedFiles.read(file).strip()));
    } catch (EnvironmentException endedOrHidden) {
      return Optional.empty();
    }
  }

  private static Instant began(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().startInstant())
        .orElse(Instant.MAX);
  }

  private static Instant written(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (IOException removedMeanwhile) {
      return Instant.MIN;
    }
  }

  private boolean isServer(long pid) {
    return isServer(Proc.read(pid, "comm").strip());
  }

  private boolean isServerHere(long pid) {
    return isServer(pid) && Proc.link(pid, "cwd").equals(Optional.of(directory));
  }

  /**
   * Also accepts names such as {@code redis-server-7.2}. If a running server were missed, it would
   * count as stopped.
   */
  private boolean isServer(String name) {
    return name.equals(ownName) || NAMES.stream().anyMatch(name::startsWith);
  }

  /** Whether a process is a server's child, by its title: it may have outlived the server. */
  static boolean isForked(long pid) {
    return Proc.read(pid, "cmdline").matches("(?s)(redis|valkey)-(rdb|aof)-.*");
  }

  private static boolean isChildOf(long pid, List<Long> servers) {
    Optional<Long> parent =
        ProcessHandle.of(pid).flatMap(ProcessHandle::parent).map(ProcessHandle::pid);
    return parent.isPresent() && servers.contains(parent.get());
  }
}
