package io.ec2cluster.spi;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The backups of a role engine, as this node reaches them. Core supplies the commands, the schedule
 * and the order of a restore; the engine moves the data. Its settings are {@link
 * io.ec2cluster.config.ClusterSettings#backup()}.
 *
 * <p>A restore calls {@link #flush}, {@link #fetch} and, once the engine is stopped, {@link
 * #install}. It then starts the node as {@code init} starts a returning primary. The other nodes
 * come back by {@link EngineNode#rejoin} with a fresh copy. The process can be killed anywhere, so
 * each method removes what an earlier call has left.
 */
public interface Backups {
  /**
   * A complete backup.
   *
   * @param id its name in the repository
   * @param kind the engine's own word, such as {@code full} or {@code snapshot}
   * @param started when it began
   * @param finished the earliest time that it can restore
   * @param bytes the size of the data once it is restored
   */
  record Backup(String id, String kind, Instant started, Instant finished, long bytes) {}

  /**
   * Times that can be restored from one backup.
   *
   * @param backup the backup's id
   * @param from the first of these times
   * @param until the last one
   * @param latest whether it ends with the latest state that the repository has
   * @param obstacle what is missing at its end, if the repository holds later log
   */
  record Span(
      String backup, Instant from, Instant until, boolean latest, Optional<String> obstacle) {}

  /**
   * What a repository holds.
   *
   * @param backups the oldest first
   * @param logUntil the end of the archived log. Empty for an engine without a log, which restores
   *     the last backup before a time
   * @param spans what can be restored. They may overlap
   * @param flaws by a backup's id, what the engine knows to be wrong with it
   * @param notes the texts that {@link Backups#note} has kept, by their names
   */
  record Catalog(
      List<Backup> backups,
      Optional<Instant> logUntil,
      List<Span> spans,
      Map<String, String> flaws,
      Map<String, String> notes) {
    /** Copies the collections. */
    public Catalog {
      backups = List.copyOf(backups);
      spans = List.copyOf(spans);
      flaws = Map.copyOf(flaws);
      notes = Map.copyOf(notes);
    }

    /** A repository without gaps, flaws and notes. */
    public Catalog(List<Backup> backups, Optional<Instant> logUntil) {
      this(backups, logUntil, unbroken(backups, logUntil), Map.of(), Map.of());
    }

    private static List<Span> unbroken(List<Backup> backups, Optional<Instant> logUntil) {
      List<Span> spans = new ArrayList<>();
      for (int index = 0; index < backups.size(); index++) {
        Backup backup = backups.get(index);
        Backup next = backups.get(Math.min(index + 1, backups.size() - 1));
        spans.add(
            new Span(
                backup.id(),
                backup.finished(),
                logUntil.filter(backup.finished()::isBefore).orElse(next.finished()),
                logUntil.isPresent() || index == backups.size() - 1,
                Optional.empty()));
      }
      return spans;
    }

    /** The newest backup. */
    public Optional<Backup> last() {
      return backups.stream().reduce((older, newer) -> newer);
    }
  }

  /**
   * What core asks of a backup beside the settings.
   *
   * @param full whether it must not depend on an earlier one
   * @param kept the ids of backups that stay, though not the log after them
   * @param since the last backup that began up to this time stays, with all that follows it
   */
  record Request(boolean full, Set<String> kept, Optional<Instant> since) {
    /** Copies the ids. */
    public Request {
      kept = Set.copyOf(kept);
    }
  }

  /**
   * What {@code restore --table} asks for.
   *
   * @param location {@code backup.to} or {@code backup.from}
   * @param time empty for the latest state
   * @param tables the tables' names, as the user has typed them
   * @param withDependents whether the tables that refer to them are wanted too
   * @param database empty for the only one that has such a table
   * @param merge whether today's tables get the rows that they lack
   */
  record TableRequest(
      String location,
      Optional<Instant> time,
      List<String> tables,
      boolean withDependents,
      Optional<String> database,
      boolean merge) {
    /** Copies the names. */
    public TableRequest {
      tables = List.copyOf(tables);
    }
  }

  /** Gets single tables back on the running primary, without the node's lock. */
  interface Tables {
    /** Refuses what is wrong without a look into the backup. Changes nothing. */
    void check(TableRequest request, StepContext step) throws InterruptedException;

    /**
     * Puts a copy of each table beside today's. {@link Backups#discard} deletes what a killed call
     * has left.
     *
     * @return what a person may want to do next; the step's notes say where the copy is and how it
     *     differs
     */
    String restore(TableRequest request, StepContext step) throws InterruptedException;
  }

  /**
   * Works without a second copy of the data. {@code restore --discard} calls {@link #checkFiles},
   * stops the engine, and calls {@link #deleteData} before {@link Backups#fetch}.
   */
  interface InPlace {
    /** Why no restore can keep this node's data aside, however much room there is. */
    Optional<String> whyNeeded();

    /** The bytes that {@link #deleteData} would add to the room for a restore; 0 without data. */
    long roomGained() throws InterruptedException;

    /**
     * Reads the files that a restore needs, and fails unless they are whole. The engine may be
     * running.
     */
    void checkFiles(String location, Optional<Instant> time, StepContext step)
        throws InterruptedException;

    /**
     * Deletes the stopped engine's data, unless that time can no longer be restored. The engine
     * must not start on what is left.
     */
    void deleteData(String location, Optional<Instant> time, StepContext step)
        throws InterruptedException;

    /** Like {@link Backups#verify}, but only reads the files. */
    void verifyFiles(StepContext step) throws InterruptedException;
  }

  /** A backup's files are damaged or missing, as opposed to out of reach. */
  final class DamageException extends EnvironmentException {
    private static final long serialVersionUID = 1L;

    private final ImmutableSet<String> backups;

    /** Creates it with the ids of all backups that may need the damaged files. */
    public DamageException(String message, Set<String> backups) {
      super(message);
      this.backups = ImmutableSet.copyOf(backups);
    }

    /** The ids of all backups that may need the damaged files. */
    public Set<String> backups() {
      return backups;
    }
  }

  /**
   * Reads a repository, and writes nothing. It is called every few minutes, so it may leave older
   * log unchecked, and the ends of spans inexact. A repository that nobody has written yet is
   * empty.
   *
   * @param location {@code backup.to} or {@code backup.from}
   * @throws io.ec2cluster.Ec2ClusterException if it cannot be read, or if {@code backup.to} belongs
   *     to another cluster; never returns an empty catalog then
   */
  Catalog list(String location) throws InterruptedException;

  /** Like {@link #list}, but complete and exact. */
  default Catalog survey(String location) throws InterruptedException {
    return list(location);
  }

  /** Whether the engine implements {@link #note} and {@link #take(Request, StepContext)}. */
  default boolean keepsNotes() {
    return false;
  }

  /**
   * Keeps a short text of core's in {@code backup.to}, once that has a backup. It replaces the one
   * with the same name, which consists of small letters.
   */
  default void note(String name, String text) throws InterruptedException {}

  /**
   * Whether applying the settings makes the server write to {@code backup.to} by itself, in a way
   * that it has not done before. False by default.
   */
  default boolean isUnapplied() {
    return false;
  }

  /**
   * Takes a backup of the running primary to {@code backup.to}, and deletes what {@code
   * backup.keep} no longer needs. Runs without the node's lock, so the engine may be stopped
   * meanwhile.
   */
  void take(StepContext step) throws InterruptedException;

  /** The same with core's wishes, which are ignored by default. */
  default void take(Request request, StepContext step) throws InterruptedException {
    take(step);
  }

  /**
   * The steps that keep the primary's clients from writing until the engine stops, so that the
   * backup before a shutdown has everything. None by default, for an engine that archives a log.
   */
  default List<Step> holdWrites() {
    return List.of();
  }

  /**
   * The users that are in force on this node, by each source that can tell now. A restore is
   * refused if a source's text changes while the cluster serves beside the fetch. Empty by default,
   * which is right for an engine whose users are no part of its data.
   */
  default Map<String, String> usersInForce() throws InterruptedException {
    return Map.of();
  }

  /** Why the running primary's log does not reach the repository; empty by default. */
  default Optional<String> archiveProblem() throws InterruptedException {
    return Optional.empty();
  }

  /**
   * Sends the log that only this node has to {@code backup.to}, whether the engine runs or not, and
   * also as a replica. Does nothing by default.
   */
  default void flush(StepContext step) throws InterruptedException {}

  /**
   * Whether this node counts as one without data although {@link EngineNode#data} finds some, as
   * with the empty server that a package starts. False by default.
   */
  default boolean isBlank() {
    return false;
  }

  /**
   * Whether a stopped primary without data has lost nothing that the latest backup holds: that
   * backup is empty too, or the data was deleted on purpose after it. False by default.
   */
  default boolean explainsEmptiness(String location, Backup latest) {
    return false;
  }

  /**
   * Why the stopped engine's data is beyond use, if {@link EngineNode#data} could not even describe
   * it. A restore then replaces it. Empty by default.
   */
  default Optional<String> ruin() throws InterruptedException {
    return Optional.empty();
  }

  /** The folder on whose disk {@link #fetch} and {@link #verify} need room. It need not exist. */
  Path folder();

  /**
   * Restores beside the node's data and checks the result. Changes neither that data nor the
   * repository. The engine may be running.
   *
   * @param time empty for the latest state
   */
  void fetch(String location, Optional<Instant> time, StepContext step) throws InterruptedException;

  /**
   * Keeps the stopped engine's data aside ({@link EngineNode#keptAside}), and puts what this object
   * has fetched in its place, as a primary's data.
   */
  void install(StepContext step) throws InterruptedException;

  /**
   * Restores into a folder, and leaves a server running there that nobody reaches from outside and
   * that reaches nobody. Needs neither this node's data nor its metadata. Deletes the folder if it
   * fails.
   *
   * @param folder an absolute path that does not exist
   * @return how to use that server and how to remove it, for people
   */
  default String restoreInto(String location, Optional<Instant> time, Path folder, StepContext step)
      throws InterruptedException {
    throw new UsageException("--into: this engine cannot restore into a folder");
  }

  /** Empty by default, for an engine without tables. */
  default Optional<Tables> tables() {
    return Optional.empty();
  }

  /** Empty by default, for an engine that always needs room for a second copy. */
  default Optional<InPlace> inPlace() {
    return Optional.empty();
  }

  /** Deletes what was fetched and not installed. */
  void discard() throws InterruptedException;

  /**
   * Proves that the latest state in {@code backup.to} restores: in a scratch folder, which is
   * deleted afterwards. Runs without the node's lock, but never twice at once on a node.
   *
   * @throws DamageException if the newest backup is damaged
   */
  void verify(StepContext step) throws InterruptedException;
}
