package io.ec2cluster.cli;

import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.cli.internal.output.GlobalOptions;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.stack.ClusterControl;
import io.ec2cluster.cli.internal.stack.StackEngine;
import io.ec2cluster.internal.commands.config.ConfigQueries;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.role.LeaseReport;
import io.ec2cluster.spi.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Steers a stack's cluster by the commands that a person would run on this machine.
 *
 * @param configuration the text of the stack's file for {@code --config}
 */
record OutsideControl(Core core, CommandCall call, String configuration) implements ClusterControl {
  @Override
  public Optional<String> findPrimary() {
    LeaseReport lease = (LeaseReport) ask("lease show").value();
    return lease.owner().filter(_ -> lease.state().equals(Optional.of("published")));
  }

  @Override
  public Optional<String> findSuccessor() {
    return ((FailoverReport) ask("failover show").value()).next();
  }

  @Override
  public void handOver() {
    Report report =
        change(
            "handover",
            Map.of(),
            "Hand over yourself, and run the command again to replace the last node");
    call.printer().printNotes(report.notes());
  }

  @Override
  public void takeBackup(StackEngine engine) {
    String operation = engine == StackEngine.ETCD ? "snapshot" : "backup now";
    // The file of etcd in several regions names no engine.
    Report report =
        withConfiguration(configured ->
            OperationCommand.change(
                call,
                configured,
                engine.id(),
                operation,
                options(engine.id(), operation, Map.of()),
                false));
    call.printer().printNotes(report.orThrow().notes());
  }

  @Override
  public void storeConfiguration() {
    Query.Answer answer = ask("config get");
    if (answer.value() instanceof ConfigQueries.File current
        && current.version() == 0
        && !current.text().isEmpty()) {
      call.progress().printAside("storing the nodes' settings");
      // By force, because the primary runs them already, and a dead node must not hold the update.
      withFile(
          answer.text(),
          file ->
              change(
                  "config apply",
                  Map.of("file", List.of(file.toString()), "force", List.of("true")),
                  "The stack was not updated"));
    }
  }

  private Query.Answer ask(String operation) {
    return configured((configured, engine) -> {
      try (Core.Node node = configured.open(engine, call.progress())) {
        return node.ask(engine, operation, options(engine, operation, Map.of()));
      }
    });
  }

  private Report change(String operation, Map<String, List<String>> given, String advice) {
    Report report =
        configured((configured, engine) ->
            OperationCommand.change(
                call, configured, engine, operation, options(engine, operation, given), false));
    String message = "%s: %s\n%s".formatted(operation, report.message(), advice);
    return switch (report.outcome()) {
      case DONE -> report;
      case INTERRUPTED -> throw new InterruptedOperationException(message);
      case REFUSED, BAD_USAGE -> throw new RefusedException(message);
      case NOT_REACHED, ENVIRONMENT_FAILED, INTERNAL_ERROR ->
          throw new EnvironmentException(message);
    };
  }

  private Record options(String engine, String operation, Map<String, List<String>> given) {
    return core.operations(engine).stream()
        .filter(one -> one.id().equals(operation))
        .findFirst()
        .map(one -> core.options(one.options(), given))
        .orElseThrow();
  }

  private <T> T configured(BiFunction<Core.Configured, String, T> work) {
    return withConfiguration(
        configured -> work.apply(configured, configured.engine().orElseThrow()));
  }

  private <T> T withConfiguration(Function<Core.Configured, T> work) {
    GlobalOptions given = call.options();
    return withFile(
        configuration,
        file -> {
          Core.Configured configured =
              core.outsideDemos()
                  .configure(
                      new GlobalOptions(
                          Optional.of(file),
                          Optional.empty(),
                          Maps.filterKeys(given.overrides(), "aws.profile"::equals),
                          given.output(),
                          false,
                          given.verbose()));
          return work.apply(configured);
        });
  }

  private static <T> T withFile(String text, Function<Path, T> work) {
    try {
      Path file = Files.createTempFile("ec2cluster-", ".yaml");
      try {
        return work.apply(Files.writeString(file, text));
      } finally {
        Files.delete(file);
      }
    } catch (IOException failed) {
      throw new EnvironmentException("cannot use a temporary file: " + failed, failed);
    }
  }
}
