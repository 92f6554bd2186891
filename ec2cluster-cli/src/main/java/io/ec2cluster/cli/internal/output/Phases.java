package io.ec2cluster.cli.internal.output;

import io.ec2cluster.internal.os.text.StepTitles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Divides the steps of a long change into the few phases that a terminal shows. A phase begins at
 * one of the steps listed for it, and takes all steps up to the next phase. So the steps of hooks
 * and plug-ins need no entry. Where no phase has begun, each step stands for itself. For one run.
 */
final class Phases {
  /**
   * A phase.
   *
   * @param first how the names of the steps begin that start it; none if the change starts with it
   */
  private record Phase(String title, List<String> first) {
    boolean beginsAt(String step) {
      return first.stream().anyMatch(step::startsWith);
    }
  }

  private final List<Phase> ahead;
  private Optional<String> current;

  Phases(String operation) {
    this.ahead = new ArrayList<>(of(operation));
    this.current =
        ahead.stream().filter(phase -> phase.first().isEmpty()).map(Phase::title).findFirst();
  }

  /** The title of the phase that the next step belongs to. */
  String next(String step) {
    for (int index = 0; index < ahead.size(); index++) {
      if (ahead.get(index).beginsAt(step)) {
        current = Optional.of(ahead.get(index).title());
        ahead.subList(0, index + 1).clear();
        break;
      }
    }
    return current.orElseGet(() -> StepTitles.of(step));
  }

  private static List<Phase> of(String operation) {
    Phase start =
        phase(
            "start the server",
            "start postgres",
            "start redis",
            "start the server",
            "run script.start");
    Phase stop =
        phase(
            "stop the server",
            "pause the clients",
            "stop postgres",
            "stop redis",
            "demote redis",
            "run script.stop");
    Phase publish =
        phase("publish this node in DNS", "publish the primary name", "join the replica pool");
    Phase promote = phase("make this node the primary", "take the role");
    Phase takeOver = phase("let the replica take over", "offer the role", "wait for the candidate");
    return switch (operation) {
      case "init", "rejoin" ->
          List.of(
              phase("prepare this node"),
              phase("copy the primary's data", "wait for the turn to copy", "copy the data"),
              start,
              publish);
      case "promote" ->
          List.of(
              phase("prepare the promotion"),
              phase("promote the other node", "promote the other node"),
              promote,
              publish);
      case "handover" ->
          List.of(
              phase("prepare the handover"),
              phase("let the primary hand over", "let the primary hand over"),
              stop,
              takeOver,
              promote,
              phase(
                  "return as a replica",
                  "retire the write lease",
                  "compare with the primary",
                  "make the data follow"));
      case "reload" -> List.of(phase("apply the configuration"));
      case "restart" ->
          List.of(
              phase("apply the configuration", "write the settings", "reload the settings"),
              stop,
              start);
      case "leave" ->
          List.of(
              phase("prepare to leave"),
              stop,
              takeOver,
              phase(
                  "leave the cluster",
                  "retire the write lease",
                  "leave the role record",
                  "leave the members",
                  "dissolve the cluster"));
      case "restore" ->
          List.of(
              phase("fetch the backup", "begin the restore"),
                  phase("replace the data", "lock the node"),
              phase("start the restored primary", "start the restored primary"),
                  phase("take a backup", "take a backup"));
      case "standby start" ->
          List.of(phase("prepare the data"), phase("start the standby", "start the standby"));
      case "standby promote", "standby detach" ->
          List.of(
              phase("leave the source"),
              phase("promote the standby", "prepare the repository", "promote postgres"),
              phase("take a backup", "take a backup"));
      case "migrate switch" ->
          List.of(
              phase("prepare the switch"),
              phase("compare the tables", "compare the tables"),
              phase("switch the writes over", "catch up", "stop the writes"),
              phase("finish the switch", "turn the replication around", "remove the replication"));
      default -> List.of();
    };
  }

  private static Phase phase(String title, String... first) {
    return new Phase(title, List.of(first));
  }
}
