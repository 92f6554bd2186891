package io.ec2cluster.internal.role.maintenance;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.role.steps.Membership;
import io.ec2cluster.internal.shared.Warnings;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The slots that a handover would leave behind, as any machine can learn them. */
record PrimarySlots(OperationContext context, RoleEngine engine, Member primary) {
  private static final String IN_PLACE = ". So the primary restarts in place";

  /** Their names from the server itself; empty if this machine cannot ask it. */
  private Optional<List<String>> ask() {
    try {
      return Membership.instanceId(context)
          .flatMap(any -> engine.node(context).maintenance())
          .map(server -> server.slotsOf(primary).stream().map(Maintenance.Slot::name).toList());
    } catch (EnvironmentException | UsageException | RefusedException unknown) {
      return Optional.empty();
    }
  }

  /** Whether there are slots, or neither the server nor its agent's report rules that out. */
  boolean mayExist(Optional<MemberFacts> report) {
    return ask()
        .or(() -> report.flatMap(MemberFacts::slots))
        .map(names -> !names.isEmpty())
        .orElseGet(this::engineHasSlots);
  }

  /** Lines that name them, and what else a handover loses according to the agent's report. */
  List<String> warningsOfHandover(Optional<MemberFacts> report) {
    return Stream.concat(notice(report).stream(), losses(report)).map(Warnings::of).toList();
  }

  /** The same for a rolling restart, which keeps the slots. */
  List<String> noticesOfRestart() {
    Optional<MemberFacts> report = lastReport();
    String ending = report.filter(MemberFacts::primaryFirst).isPresent() ? IN_PLACE : "";
    return Stream.concat(
            notice(report).map(line -> line + IN_PLACE).stream(),
            losses(report).map(loss -> Warnings.of(loss + ending)))
        .toList();
  }

  /** It can be minutes old. */
  Optional<MemberFacts> lastReport() {
    String id = primary.instanceId();
    return Optional.ofNullable(MemberFacts.read(context, List.of(id)).get(id));
  }

  private static Stream<String> losses(Optional<MemberFacts> report) {
    return report.stream().flatMap(facts -> facts.losses().stream());
  }

  private Optional<String> notice(Optional<MemberFacts> report) {
    String id = primary.instanceId();
    Optional<List<String>> names = ask();
    if (names.isEmpty()) {
      names = report.flatMap(MemberFacts::slots);
      if (report.isPresent() && names.isEmpty() && engineHasSlots()) {
        return Optional.of(
            "a handover may leave replication slots behind on %s: its agent is too old to report them, and this machine cannot ask the server"
                .formatted(id));
      }
    }
    return names
        .filter(found -> !found.isEmpty())
        .map(found -> String.join(", ", found))
        .map(found -> "a handover leaves these replication slots behind on " + id + ": " + found);
  }

  /** Told by the engine's commands, because a machine that is no node has no server to ask. */
  private boolean engineHasSlots() {
    return engine.operations().stream().anyMatch(operation -> operation.id().startsWith("slots "));
  }
}
