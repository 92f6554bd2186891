package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.os.text.QueryString;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Parallel;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.election.Candidate;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Pooler;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Holds the clients of the poolers while the primary stops. The pause is noted first, with its
 * deadline, so that the agent can end one whose command has died or hangs.
 */
public final class PoolerPause {
  /** How long to wait for the agents to point the poolers at the new primary. */
  private static final Duration REPOINTING = Duration.ofSeconds(25);

  /**
   * How long to wait for interrupted calls to end. None may arrive after the clients are resumed.
   */
  private static final Duration CANCELLING = Duration.ofSeconds(15);

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final String UNTIL = "until";
  private static final String POOLERS = "poolers";
  private static final String MEMBERS = "members";

  private final OperationContext context;
  private final String engine;
  private final EngineNode node;
  private final StateFile file;

  public PoolerPause(LocalEngine local) {
    this.context = local.context();
    this.engine = local.id();
    this.node = local.node();
    this.file = note(context);
  }

  /** The note that exists while a pooler may be paused. */
  public static StateFile note(OperationContext context) {
    return NodeFile.CLIENTS_PAUSED.of(context);
  }

  /** Whether the engine has poolers. */
  public static boolean isConfigured(EngineNode node) {
    return !node.poolers(Set.of("localhost")).isEmpty();
  }

  /**
   * Adds the pause, and its end on every way out.
   *
   * @param required whether the plan fails without the pause
   */
  public void addTo(
      Plan.Builder plan, Candidate self, Supplier<PoolMembers> pool, boolean required) {
    // Forwarded clients do not use this primary, and their poolers will not lead to its successor.
    if (!isConfigured(node) || RoleStorage.of(context).forwardsTo().isPresent()) {
      return;
    }
    Optional<String> lacking = withoutAgent();
    if (lacking.isPresent()) {
      boolean neverPaused =
          context.settings().failover() != FailoverPolicy.AUTOMATIC
              && node.poolers(Set.of("localhost")).stream().allMatch(Pooler::isManaged);
      if (required && !neverPaused) {
        throw new RefusedException(lacking.get() + ". Nothing was stopped");
      }
      context.progress().note("no client is paused: " + lacking.get());
      return;
    }
    Map<String, String> members = members(self.self(), pool.get(), required);
    plan.step(
            Step.named("pause the clients")
                .description(
                    "Hold new transactions in "
                        + poolers(members).stream()
                            .map(Pooler::name)
                            .collect(Collectors.joining(", ")))
                .action(step -> {
                  if (required) {
                    awaitLongTransactions(poolers(members), step);
                  }
                  RunTrace.of(context).stopWrites();
                  announce(members);
                  pause(members, required, step);
                }))
        .finalizer("leave no client paused", this::endByRecord);
  }

  private static void awaitLongTransactions(List<Pooler> poolers, StepContext step)
      throws InterruptedException {
    for (Pooler pooler : poolers) {
      pooler.awaitLongTransactions(step);
    }
  }

  /**
   * The hosts of the members whose poolers are paused, by instance id.
   *
   * @param required whether a member without an agent is a reason to refuse
   */
  public Map<String, String> members(Owner self, PoolMembers pool, boolean required) {
    Map<String, String> members = new TreeMap<>();
    pool.others().forEach(other -> members.put(other.instanceId(), other.host()));
    if (node.poolers(Set.of("a", "b")).size() > node.poolers(Set.of("a")).size()) {
      includeAgents(members, required);
    }
    members.put(self.instanceId(), self.address());
    return members;
  }

  /** Lets the members' agents log in to their poolers now. */
  public void announce(Map<String, String> members) {
    call(context, engine, listed(members), AgentClient::announcePause);
  }

  /**
   * Adjusts the members whose own poolers are paused. Each such pooler needs its node's agent to
   * repoint it. A member outside the pool is added if its agent answers.
   */
  private void includeAgents(Map<String, String> members, boolean required) {
    Map<String, String> all = new TreeMap<>();
    try {
      all.putAll(context.cloud().members(context.cluster()));
    } catch (EnvironmentException unknown) {
      context
          .progress()
          .note("only the replica pool's members are paused: " + unknown.getMessage());
    }
    all.putAll(members);
    all.forEach((id, host) -> {
      AgentClient.CallResult reply =
          AgentClient.of(context, engine, new Member(id, host, 0)).checkReachability();
      if (reply.verdict() != AgentClient.Status.ABSENT) {
        members.put(id, host);
      } else if (members.containsKey(id) && isOff(id)) {
        members.remove(id);
        context.progress().note(id + " is left out: its instance does not run");
      } else if (required && members.containsKey(id)) {
        throw new RefusedException(
            reply.reason()
                + ", and only it can point that node's pooler at a new primary: start it. Nothing was stopped");
      }
    });
  }

  private boolean isOff(String instanceId) {
    return context.cloud().instances(context.cluster(), Set.of(instanceId)).values().stream()
        .anyMatch(state -> state.life() != OwnerLife.NOT_PROVEN);
  }

  private Optional<String> withoutAgent() {
    String why = "only an agent ends a pause whose command was killed";
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC) {
      return Optional.of("a pooler needs 'failover: automatic', because " + why);
    }
    AgentClient.CallResult reply = AgentClient.own(context, engine).checkReachability();
    return reply.verdict() == AgentClient.Status.ABSENT
        ? Optional.of(reply.reason() + ", and " + why + ": start it")
        : Optional.empty();
  }

  private List<Pooler> poolers(Map<String, String> members) {
    return node.poolers(new TreeSet<>(members.values()));
  }

  /** Notes the pause, and begins it. */
  public void pause(Map<String, String> members, boolean required, StepContext step)
      throws InterruptedException {
    List<Pooler> poolers = poolers(members);
    Duration longest = Collections.min(poolers.stream().map(Pooler::maxPause).toList());
    write(step.time().now().plus(longest).toEpochMilli(), members, poolers);
    try {
      // All at once, or the clients of the first would also wait for the others.
      Parallel.forAll(
              poolers, poolers.size(), pooler -> pause(pooler, required), any -> false, CANCELLING)
          .forEach(failure -> failure.ifPresent(step::skipped));
    } finally {
      // The agent may have ended an overdue pause meanwhile, and has to end this one again.
      if (file.find().isEmpty() || isOverdue()) {
        write(0, members, poolers);
      }
    }
    if (required && isOverdue()) {
      throw new DeadlineException(
          "pausing the clients took longer than max-pause, so nothing was stopped: run this again");
    }
  }

  /** Returns why a pause that is not required has failed. */
  private static Optional<String> pause(Pooler pooler, boolean required)
      throws InterruptedException {
    try {
      pooler.pause();
      return Optional.empty();
    } catch (EnvironmentException | DeadlineException | UsageException failed) {
      if (required) {
        throw failed;
      }
      return Optional.of(String.valueOf(failed.getMessage()));
    }
  }

  private void write(long until, Map<String, String> members, List<Pooler> poolers) {
    file.write(
        QueryString.text(
            Map.of(
                UNTIL, Long.toString(until),
                MEMBERS, QueryString.text(members),
                POOLERS, poolers.stream().map(Pooler::name).collect(Collectors.joining("\n")))));
  }

  /** The step that lets the clients go on with a primary; none without poolers. */
  public List<Step> ending(Supplier<PrimaryLocation> primary) {
    return isConfigured(node)
        ? List.of(
            Step.named("resume the clients")
                .description("Wait until the poolers lead to the primary, and end their pause")
                .check(step -> file.find().isPresent() ? Check.State.NEEDED : Check.State.DONE)
                .action(step -> {
                  end(Optional.of(Members.of(primary.get())), step);
                  RoleSteps.resumeWrites(context, node, 0);
                }))
        : List.of();
  }

  /** Whether there is a pause whose deadline has passed. */
  public boolean isOverdue() {
    Optional<String> text = file.find();
    long now = context.time().now().toEpochMilli();
    return text.isPresent() && QueryString.number(QueryString.parse(text.get()), UNTIL) <= now;
  }

  /** Ends the pause, if there is one. A published successor is waited for until the deadline. */
  public void endByRecord(StepContext step) throws InterruptedException {
    Optional<Member> successor = Optional.empty();
    try {
      if (file.find().isPresent() && !isOverdue()) {
        successor =
            RoleSteps.roleStore(context, Duration.ofSeconds(2))
                .view()
                .record()
                .filter(RolePhase::isPublished)
                .filter(record -> !record.isOwnedBy(context.cloud().metadata().instanceId()))
                .map(record -> Members.of(record.owner()));
      }
    } catch (EnvironmentException unknown) {
      step.progress("the primary is not known: " + unknown.getMessage());
    }
    end(successor, step);
  }

  /** Ends the pause, if there is one, once the poolers lead to this primary. */
  public void end(Optional<Member> primary, StepContext step) throws InterruptedException {
    Optional<Map<String, String>> noted = file.find().map(QueryString::parse);
    if (noted.isEmpty()) {
      return;
    }
    Map<String, String> members = QueryString.parse(noted.get().getOrDefault(MEMBERS, ""));
    List<String> names = noted.get().getOrDefault(POOLERS, "").lines().toList();
    TimeLimit limit = TimeLimit.of(step.time(), REPOINTING, "");
    if (primary.isPresent()) {
      wake(context, engine, listed(members));
    }
    List<Pooler> left = new ArrayList<>();
    for (Pooler pooler : poolers(members)) {
      try {
        if (names.contains(pooler.name())) {
          if (primary.isPresent()) {
            awaitRepointed(pooler, primary.get(), limit, step);
          }
          pooler.resume();
        }
      } catch (EnvironmentException | UsageException failed) {
        left.add(pooler);
        step.notDone(
            failed.getMessage() + ". If it is paused, the agent goes on trying to end that");
      }
    }
    if (left.isEmpty()) {
      file.delete();
    } else {
      write(0, members, left);
    }
  }

  /** Has the members' agents read the record and repoint their poolers. Waits for no answer. */
  static void wake(OperationContext context, String engine, List<Member> members) {
    call(context, engine, members, AgentClient::requestReading);
  }

  private static List<Member> listed(Map<String, String> members) {
    return members.entrySet().stream()
        .map(one -> new Member(one.getKey(), one.getValue(), 0))
        .toList();
  }

  private static void call(
      OperationContext context,
      String engine,
      List<Member> members,
      Consumer<AgentClient> request) {
    for (Member member : members) {
      AgentClient agent = AgentClient.of(context, engine, member);
      DaemonThreads.start("wake", () -> request.accept(agent));
    }
  }

  private void awaitRepointed(Pooler pooler, Member primary, TimeLimit limit, StepContext step)
      throws InterruptedException {
    try {
      while (!pooler.leadsTo(primary)) {
        if (limit.isOver() || isOverdue()) {
          step.notDone(
              "%s does not lead to %s yet: see the logs of the agents"
                  .formatted(pooler.name(), primary));
          return;
        }
        step.time().sleep(PAUSE);
      }
    } catch (EnvironmentException unknown) {
      step.progress(String.valueOf(unknown.getMessage()));
    }
  }
}
