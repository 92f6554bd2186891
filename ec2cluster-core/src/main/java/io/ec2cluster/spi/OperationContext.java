package io.ec2cluster.spi;

import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Template;
import io.ec2cluster.coordination.Coordination;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What an operation works with. Anything that costs a request is fetched once, on first use, so an
 * operation that needs no metadata also runs where there is none.
 */
public interface OperationContext {
  /**
   * The cluster's name, from the command's option, the configuration, the user data or an instance
   * tag.
   */
  String cluster();

  /** The back end: metadata, zone, liveness. */
  Cloud cloud();

  /**
   * Small records and leases that all nodes share.
   *
   * @throws io.ec2cluster.UsageException if the configuration does not say where they are kept
   */
  default Coordination coordination() {
    return new Coordination(cloud().records(), time(), random());
  }

  /** The cluster's names. */
  RoleNames names();

  /**
   * Every numbered name that a member can get, from number 1 on. Empty without {@code
   * dns.member-name}.
   */
  default List<DnsName> memberNames() {
    return List.of();
  }

  /**
   * The record sets of the replica pool, read now from where they are kept: the zone may only be a
   * mirror that is behind. Empty if the cluster has no replica name.
   */
  default List<RecordSet> pool() {
    return names().poolIn(names().replica().map(cloud().zone()::list).orElse(List.of()));
  }

  /** Core's settings. */
  ClusterSettings settings();

  /** The engine's settings, as the record type that {@link EngineModule#settings()} declares. */
  <S extends Record> S settings(Class<S> type);

  /**
   * The variables that templates can use: metadata, user data, {@code cluster} and the cluster's
   * names.
   */
  Map<String, String> variables();

  /** Fills a template with {@link #variables()}. */
  default String render(Template template) {
    return render(template, Map.of());
  }

  /** Fills a template with {@link #variables()} and {@code more}; {@code more} takes precedence. */
  String render(Template template, Map<String, String> more);

  /** The backups of this operation's role engine; empty if they are off, or it has none. */
  default Optional<Backups> backups() {
    return Optional.empty();
  }

  /** Runs external programs. */
  Commands commands();

  /** The clock. */
  Time time();

  /** The source of randomness for nonces and jitter. */
  RandomGenerator random();

  /**
   * The directory for ec2cluster's own files on this node. It may not exist yet: code that needs it
   * creates it.
   */
  Path stateDirectory();

  /**
   * The command and arguments that start this program again for the same node, including its
   * configuration file and options; append the arguments of an operation. Used by an init system
   * that starts it later, or by a demonstration that runs it in parallel.
   */
  List<String> program();

  /** Records this node's role in the operation's report. */
  void reportRole(Role role, long epoch);

  /**
   * Gives the last line of the text output once the operation is done: who is what now, and what a
   * person may want to do next. The last call counts; by default nothing is said.
   *
   * @param text asked when all steps have run, and in no dry run; empty if there is nothing to say
   */
  default void conclude(Supplier<Optional<String>> text) {}

  /** Receives progress messages. */
  StepContext progress();

  /** Runs a plan inside a service. */
  Report run(Plan plan) throws InterruptedException;
}
