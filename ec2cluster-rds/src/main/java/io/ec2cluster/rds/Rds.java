package io.ec2cluster.rds;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An RDS master and its read replicas. It needs no instance metadata. Each call blocks until it is
 * done; interrupt the thread to cancel it. Thread-safe.
 */
public interface Rds {
  /** A cluster of the section {@code rds} of the configuration. */
  static Rds of(Ec2Cluster cluster, String name) {
    return new DefaultRds(cluster, name, false);
  }

  /**
   * A cluster that is defined in code.
   *
   * @throws io.ec2cluster.UsageException if a setting is wrong, or the configuration already has
   *     this name or one of these instances
   */
  static Rds of(Ec2Cluster cluster, String name, Consumer<Settings> settings) {
    return DefaultRds.defined(cluster, name, settings);
  }

  /** A copy whose changes are only planned. */
  Rds dryRun();

  /** Creates or deletes replicas until the first ones of the list exist, and no other of it. */
  Report scaleTo(int replicas);

  /**
   * Keeps the fleet right, as {@code rds run} does, with a pass each minute. Decisions and failures
   * go to the progress listener.
   *
   * @throws io.ec2cluster.InterruptedOperationException when the thread is interrupted, which is
   *     the way to end it
   * @throws io.ec2cluster.UsageException for a dry run, which has only {@link #runOnce}
   */
  void run();

  /**
   * Makes one pass of {@link #run}. It begins changes without waiting for them; the report's notes
   * say which, and why.
   */
  Report runOnce();

  /**
   * The master, then the listed replicas that exist, then its other replicas.
   *
   * @throws io.ec2cluster.Ec2ClusterException if RDS cannot be asked
   */
  List<Instance> instances();

  /**
   * An instance that exists.
   *
   * @param id its identifier
   * @param master whether it is the cluster's master
   * @param state RDS's word, such as {@code available}
   * @param instanceClass such as {@code db.r6g.large}
   * @param host of its endpoint; empty until it has one
   * @param port of its endpoint
   * @param lag how far a replica is behind; empty if that is unknown, or it does not follow
   */
  record Instance(
      String id,
      boolean master,
      String state,
      String instanceClass,
      Optional<String> host,
      Optional<Integer> port,
      Optional<Duration> lag) {}

  /** A cluster's definition, named like the keys below {@code rds.clusters}. */
  final class Settings {
    String master = "";
    List<String> replicas = List.of();
    Optional<String> replicaClass = Optional.empty();
    Optional<Integer> keepAtLeast = Optional.empty();

    Optional<String> pool = Optional.empty();
    Optional<Integer> cpu = Optional.empty();
    Optional<Integer> connections = Optional.empty();
    final Map<String, Integer> schedule = new LinkedHashMap<>();

    Settings() {}

    /** The identifier of the instance that the replicas follow; required. */
    public Settings master(String id) {
      master = id;
      return this;
    }

    /** The identifiers of all replicas that there may be, in the order of their creation. */
    public Settings replicas(String... ids) {
      replicas = List.of(ids);
      return this;
    }

    /** The replicas' instance class; by default the master's. */
    public Settings replicaClass(String instanceClass) {
      replicaClass = Optional.of(instanceClass);
      return this;
    }

    /** How few replicas may be left; by default 1. */
    public Settings keepAtLeast(int count) {
      keepAtLeast = Optional.of(count);
      return this;
    }

    /**
     * The DNS name that leads readers to the replicas, in the configured hosted zone; none by
     * default.
     */
    public Settings pool(String name) {
      pool = Optional.of(name);
      return this;
    }

    /** The replicas' average CPU use that {@link Rds#run} aims at, from 10 to 95. */
    public Settings autoscaleCpu(int percent) {
      cpu = Optional.of(percent);
      return this;
    }

    /** The average number of connections to a replica that {@link Rds#run} aims at. */
    public Settings autoscaleConnections(int each) {
      connections = Optional.of(each);
      return this;
    }

    /**
     * Adds a time, as cron's five fields, from which {@link Rds#run} keeps at least so many
     * replicas.
     */
    public Settings schedule(String calendar, int replicas) {
      schedule.put(calendar, replicas);
      return this;
    }
  }
}
