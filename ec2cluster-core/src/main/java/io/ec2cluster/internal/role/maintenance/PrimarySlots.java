package io.ec2cluster.internal.role.maintenance;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.role.steps.Membership;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.List;
import java.util.Optional;

/** The slots that a handover would leave behind, as any machine can learn them. */
record PrimarySlots(OperationContext context, RoleEngine engine, Member primary) {
  /** Their names from the server itself; empty if this machine cannot ask it. */
  Optional<List<String>> ask() {
    try {
      return Membership.instanceId(context)
          .flatMap(any -> engine.node(context).maintenance())
          .map(server -> server.slotsOf(primary).stream().map(Maintenance.Slot::name).toList());
    } catch (EnvironmentException | UsageException | RefusedException unknown) {
      return Optional.empty();
    }
  }

  /** A line that names them. It decides nothing, so the agent's last report is good enough. */
  Optional<String> notice() {
    String id = primary.instanceId();
    return ask()
        .or(
            () ->
                Optional.ofNullable(MemberFacts.read(context, List.of(id)).get(id))
                    .map(MemberFacts::slots))
        .filter(names -> !names.isEmpty())
        .map(
            names ->
                "a handover leaves these replication slots behind on %s: %s"
                    .formatted(id, String.join(", ", names)));
  }
}
