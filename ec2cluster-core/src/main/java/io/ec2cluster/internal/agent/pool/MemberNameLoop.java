package io.ec2cluster.internal.agent.pool;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.state.StateFile;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.steps.LocalCandidate;
import io.ec2cluster.internal.store.MemberNames;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * On the primary: keeps the {@link MemberNames} current, on a thread that nothing waits for. It
 * goes by what the samplers and the pool check have seen.
 */
public final class MemberNameLoop {
  private static final String SUBJECT = "the members' names";
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final OperationContext context;
  private final Samples samples;
  private final Supplier<Collection<Member>> replicas;
  private final AgentLog log;
  private final StateFile failure;
  private final MemberNameSchedule schedule = new MemberNameSchedule();

  /**
   * Starts nothing.
   *
   * @param replicas those that are known to live
   */
  public MemberNameLoop(
      OperationContext context,
      Samples samples,
      Supplier<Collection<Member>> replicas,
      AgentLog log) {
    this.context = context;
    this.samples = samples;
    this.replicas = replicas;
    this.log = log;
    this.failure = NodeFile.MEMBER_NAMES_FAILURE.of(context);
  }

  public void awaitNextRound() throws InterruptedException {
    context.time().sleep(INTERVAL);
  }

  public void round() {
    long now = context.time().nanos();
    if (!samples.isPublished()) {
      schedule.reset();
    } else if (samples.isPrimaryWithin(SampleMaxAges.of(context.settings().agent()).probe(), now)) {
      try {
        updateIfDue(now);
      } catch (EnvironmentException | UsageException | RefusedException failed) {
        String why = String.valueOf(failed.getMessage());
        log.warn(SUBJECT, "cannot be written, will be retried: " + why);
        failure.writeOrReport(why, unwritable -> {});
      }
    }
  }

  private void updateIfDue(long now) {
    MemberNameSchedule.Roster roster =
        new MemberNameSchedule.Roster(
            living(),
            new LastReplicas(context, 0)
                .all().stream().map(Member::instanceId).collect(ImmutableSet.toImmutableSet()),
            RoleStorage.of(context).forwardsTo().map(ClusterAddress::primaryName));
    if (schedule.begin(roster, now)) {
      MemberNames names = MemberNames.of(context);
      roster
          .forwardsTo()
          .map(names::forward)
          .orElseGet(() -> names.update(roster.living(), id -> schedule.isExpected(id, now)))
          .forEach(set -> log.info("a member's name is now " + set));
      schedule.succeeded(now);
      log.clearWarning(SUBJECT);
      failure.delete();
    }
  }

  private List<Member> living() {
    Member self = new Member(samples.self(), new LocalCandidate(context).target(), 0);
    return Stream.concat(
            Stream.of(self),
            replicas.get().stream()
                .filter(member -> !member.instanceId().equals(self.instanceId()))
                .sorted(Comparator.comparing(Member::instanceId)))
        .toList();
  }
}
