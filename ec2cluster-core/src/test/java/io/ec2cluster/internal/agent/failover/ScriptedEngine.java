package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An engine in memory, whose answers and faults a test sets. */
final class ScriptedEngine implements RoleEngine, EngineNode, ClientSessions {
  volatile Optional<Role> running = Optional.empty();
  volatile long offset = 100;
  boolean crashed;
  boolean restarted;
  boolean hangs;
  boolean reportsPositions = true;
  boolean awaitsDisk;
  Optional<String> damage = Optional.empty();
  boolean diskError;
  boolean canSynchronise = true;
  List<String> kill = List.of("true");
  List<String> followers = List.of();
  Map<String, Long> unconfirmed = Map.of();
  Runnable whileDisconnecting = () -> {};
  final Map<String, Standing> others = new ConcurrentHashMap<>();

  /** The names of the steps that fail. */
  final Set<String> failing = new HashSet<>();

  /** The steps that have acted. */
  final List<String> steps = new CopyOnWriteArrayList<>();

  volatile Runnable beforeAnotherAnswers = () -> {};
  Runnable whilePromoting = () -> {};
  Optional<String> outdated = Optional.empty();
  List<Path> directories = List.of();
  Runnable whileStopping = () -> {};
  Consumer<Assignment> whilePreparing = assignment -> {};

  NodeData data = NodeData.empty("nothing");

  void crash() {
    running = Optional.empty();
    crashed = true;
  }

  @Override
  public String id() {
    return "scripted";
  }

  @Override
  public String summary() {
    return "an engine in memory";
  }

  @Override
  public EngineNode node(OperationContext context) {
    return this;
  }

  @Override
  public int port() {
    return 5432;
  }

  @Override
  public Optional<String> outdatedReturn(List<Member> replicas) {
    return outdated;
  }

  @Override
  public List<Path> dataDirectories() {
    return directories;
  }

  @Override
  public Optional<Member> successor(List<Member> replicas) {
    return others.keySet().stream()
        .sorted()
        .findFirst()
        .map(id -> new Member(id, "127.0.0.1", port()));
  }

  @Override
  public NodeData data() {
    return data;
  }

  @Override
  public Probe probe() {
    if (failing.contains("probe")) {
      throw new EnvironmentException("its files are gone");
    }
    if (hangs) {
      return Probe.of(Probe.Running.UNKNOWN, "it hangs");
    }
    return new Probe(
        running.isPresent() ? Probe.Running.YES : Probe.Running.NO,
        running,
        data.identity(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        "in memory");
  }

  @Override
  public Standing standing() {
    Optional<Role> role = running;
    if (!reportsPositions) {
      return Standing.untold("it has no positions");
    }
    if (hangs || role.isEmpty()) {
      return Standing.silent("no answer");
    }
    return standingAs(role.get());
  }

  Standing standingAs(Role role) {
    return new Standing(
        Standing.Answer.YES,
        Optional.of(role),
        data.identity(),
        Optional.of(Standings.at(offset)),
        Optional.empty(),
        Optional.empty(),
        "in memory",
        diskError ? Optional.of("it cannot write") : Optional.empty());
  }

  @Override
  public Standing standingOf(Member member) {
    beforeAnotherAnswers.run();
    return others.getOrDefault(member.instanceId(), Standing.silent("no answer"));
  }

  @Override
  public List<Follower> followers() {
    return followers.stream()
        .map(id -> new Follower(id, true, "streaming", false, OptionalLong.of(0), Optional.empty()))
        .toList();
  }

  @Override
  public Map<String, Long> unconfirmedFollowers() {
    return unconfirmed;
  }

  @Override
  public Optional<ClientSessions> clientSessions() {
    return Optional.of(this);
  }

  @Override
  public int disconnectWriters() {
    return 0;
  }

  @Override
  public boolean disconnectOlderThan(Duration age) {
    return true;
  }

  @Override
  public int disconnectWaitingCommits() {
    whileDisconnecting.run();
    return 1;
  }

  @Override
  public boolean hasRestarted(Member replica) {
    return restarted;
  }

  @Override
  public boolean hasCrashed() {
    return crashed;
  }

  @Override
  public Optional<String> damage() {
    return damage;
  }

  @Override
  public boolean awaitsDisk() {
    return awaitsDisk;
  }

  @Override
  public boolean hasDiskError() {
    return diskError;
  }

  @Override
  public boolean canSynchronise() {
    return canSynchronise;
  }

  @Override
  public List<String> killCommand() {
    return kill;
  }

  @Override
  public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
    return step(
        "prepare",
        () -> {
          whilePreparing.accept(assignment.get());
          holds(role);
        });
  }

  @Override
  public List<Step> start(Role role, Supplier<Assignment> assignment) {
    return step("start", () -> running = Optional.of(role));
  }

  @Override
  public List<Step> verify(Role role, Supplier<Assignment> assignment) {
    return List.of();
  }

  @Override
  public List<Step> promote(Supplier<Assignment> assignment) {
    return step(
        "promote",
        () -> {
          whilePromoting.run();
          running = Optional.of(Role.PRIMARY);
          holds(Role.PRIMARY);
        });
  }

  @Override
  public List<Step> demote(Supplier<Assignment> assignment) {
    return step("demote", () -> holds(Role.REPLICA));
  }

  @Override
  public List<Step> synchronise(Supplier<Set<String>> instanceIds) {
    return step("await " + instanceIds.get().stream().sorted().toList(), () -> {});
  }

  @Override
  public List<Step> stop() {
    return step(
        "stop",
        () -> {
          whileStopping.run();
          running = Optional.empty();
        });
  }

  private void holds(Role role) {
    data =
        new NodeData(
            NodeData.Kind.PRESENT, Optional.of("data-1"), Optional.of(role), "data in memory");
  }

  private List<Step> step(String name, Runnable act) {
    return List.of(
        Step.named(name)
            .action(context -> {
              if (failing.contains(name)) {
                throw new EnvironmentException(name + " fails");
              }
              act.run();
              steps.add(name);
            }));
  }
}
