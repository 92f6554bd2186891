package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Sets;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The primary's lists of replicas while commits wait for none.
 *
 * @param pool supplies the instance ids of the pool's members
 */
public record AsynchronousStandbys(Server server, Supplier<Set<String>> pool) {
  /** None in a cluster that has neither list. */
  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    if (hasOutdatedList(server)) {
      steps.add(
          Step.named("let commits wait for no replica")
              .description("Empty " + SynchronousStandbys.SETTING)
              .neededIf(() -> hasOutdatedList(server))
              .action(step -> write(SynchronousStandbys.SETTING, "")));
    }
    if (new SynchronizedStandbySlots(server).areKept()) {
      steps.add(
          Step.named("let readers of slots wait for the replicas")
              .description("List the connected replicas in " + SynchronizedStandbySlots.SETTING)
              .doneIf(() -> areSlotsWritten())
              .action(step -> write(SynchronizedStandbySlots.SETTING, slots())));
    }
    return steps;
  }

  /**
   * Whether our list is left from the time when commits were synchronous. Nobody keeps it any more,
   * so a replica that dies would block every commit.
   */
  public static boolean hasOutdatedList(Server server) {
    return server.context().settings().synchronousReplicas() == 0
        && !server.settings().settings().containsKey(SynchronousStandbys.SETTING)
        && !server.config().ownedValues().getOrDefault(SynchronousStandbys.SETTING, "").isEmpty();
  }

  private boolean areSlotsWritten() throws InterruptedException {
    return slots().equals(server.config().ownedValues().get(SynchronizedStandbySlots.SETTING));
  }

  /** A replica that is gone would stall the readers. */
  private String slots() throws InterruptedException {
    Set<String> connected =
        new ConnectedReplicas(server)
            .list().stream()
                .filter(Follower::connected)
                .map(Follower::instanceId)
                .collect(Collectors.toSet());
    return SynchronizedStandbySlots.value(Sets.intersection(pool.get(), connected));
  }

  private void write(String name, String value) throws InterruptedException {
    server.config().set(Map.of(name, value), Role.PRIMARY, server.settings().manage());
    if (server.processes().postmaster().isPresent()) {
      server.control().reload();
    }
  }
}
