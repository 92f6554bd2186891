package io.ec2cluster.cli;

import io.ec2cluster.cli.internal.completion.Shell;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import io.ec2cluster.cli.internal.parser.LazyCommand;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.RoleEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The commands, built from what the engine modules declare. If the command line names a command,
 * only that one is built, because picocli creates a table of types for each command.
 */
final class CommandTree {
  static final String PROGRAM = "ec2cluster";
  private static final String SUMMARY = "Keeps databases and services on EC2 available.";
  private static final String COMPLETION = "completion";
  private static final String COMPLETION_SUMMARY =
      "print the script that lets a shell complete command lines";

  /** The JSON answer of {@code completion}. */
  record Completion(String shell, String script) {}

  private final Core core;
  private final String version;

  CommandTree(Core core, String version) {
    this.core = core;
    this.version = version;
  }

  /**
   * The root command with the named subcommand. If there is no such command, the root has all
   * commands, but only with name and summary.
   */
  CommandSpec rootFor(String name) {
    CommandSpec root = options();
    Optional<LazyCommand> named =
        branches().stream().filter(branch -> branch.name().equals(name)).findFirst();
    named.ifPresentOrElse(
        branch -> branch.addTo(root),
        () -> branches().forEach(branch -> branch.addOutlineTo(root)));
    return root;
  }

  /** The root command with all subcommands. */
  CommandSpec whole() {
    CommandSpec root = options();
    branches().forEach(branch -> branch.addTo(root));
    return root;
  }

  /** The root command without subcommands, for a first pass over a command line. */
  CommandSpec options() {
    return CommandSpecs.root(PROGRAM, SUMMARY, version);
  }

  /** The engines that have a command of their own with this first word. */
  List<String> enginesWith(String word) {
    return modules()
        .filter(module ->
            module.operations().stream().anyMatch(one -> (one.id() + " ").startsWith(word + " ")))
        .map(EngineModule::id)
        .toList();
  }

  private List<LazyCommand> branches() {
    Map<Boolean, List<Operation<?>>> ofConfig =
        roleOperations().stream()
            .collect(
                Collectors.partitioningBy(one -> one.id().startsWith(ConfigCommand.NAME + " ")));
    List<LazyCommand> branches =
        new ArrayList<>(
            LazyCommand.of(
                ofConfig.getOrDefault(false, List.of()),
                operation -> new OperationCommand(core, Optional.empty(), operation)));
    branches.replaceAll(branch ->
        branch.name().equals("node") ? branch.with(new ArrivalCommand(core).branch()) : branch);
    branches.add(
        LazyCommand.leaf(
            "engines", "list the engines and their operations", new EnginesCommand(core)));
    branches.add(new ConfigCommand(core).branch(ofConfig.getOrDefault(true, List.of())));
    branches.add(new StackCommand(core).branch());
    branches.add(DoctorCommand.branch(core));
    branches.add(AgentCommand.branch(core));
    branches.addAll(coordinationCommands());
    branches.addAll(engineCommands("migrate", RoleEngine.class));
    branches.addAll(engineCommands("standby", RoleEngine.class));
    branches.addAll(engineCommands("certificates", EngineModule.class));
    DemoCommand.branch(core).ifPresent(branches::add);
    branches.add(new LazyCommand(COMPLETION, COMPLETION_SUMMARY, this::completionCommand));
    modules().map(this::engine).forEach(branches::add);
    return branches;
  }

  private CommandSpec completionCommand() {
    return CommandSpecs.plain(COMPLETION, COMPLETION_SUMMARY, this::completion)
        .addPositional(
            PositionalParamSpec.builder()
                .index("0")
                .arity("0..1")
                .type(String.class)
                .paramLabel("SHELL")
                .completionCandidates(Shell.names())
                .description(String.join(", ", Shell.names()) + " (default: bash)")
                .build());
  }

  private int completion(CommandCall call) {
    String name = call.command().matchedPositionalValue(0, "bash");
    String script = Shell.named(name).script(whole());
    return call.printer().listing(script, new Completion(name, script));
  }

  private LazyCommand engine(EngineModule module) {
    return LazyCommand.group(
        module.id(),
        module.summary(),
        () ->
            LazyCommand.of(
                core.operations(module.id()),
                operation -> new OperationCommand(core, Optional.of(module.id()), operation)));
  }

  /**
   * The coordination commands. They are the same for every engine that coordinates, so they are
   * taken from the first one.
   */
  private List<LazyCommand> coordinationCommands() {
    Optional<EngineModule> any = modules().filter(EngineModule::coordinates).findFirst();
    return any.map(module ->
            LazyCommand.of(
                core.operations(module.id()).stream()
                    .filter(operation -> operation.id().startsWith("coordination "))
                    .toList(),
                operation -> new OperationCommand(core, Optional.of(module.id()), operation)))
        .orElseGet(List::of);
  }

  /** A group of an engine's commands that also works without the engine's name. */
  private List<LazyCommand> engineCommands(String group, Class<? extends EngineModule> kind) {
    for (EngineModule module : modules().filter(kind::isInstance).toList()) {
      List<Operation<?>> operations =
          module.operations().stream().filter(one -> one.id().startsWith(group + " ")).toList();
      if (!operations.isEmpty()) {
        return LazyCommand.of(
            operations, one -> new OperationCommand(core, engineOf(one, module), one));
      }
    }
    return List.of();
  }

  /** The authority's certificate is the same for every engine, so none has to be configured. */
  private static Optional<String> engineOf(Operation<?> operation, EngineModule module) {
    return Optional.of(module.id())
        .filter(any -> operation.id().equals(CertificateOperations.AUTHORITY));
  }

  /**
   * The operations that core supplies to every role engine. At the top level they apply to the
   * configured engine. They are the same for all role engines, so any one of them can provide the
   * list.
   */
  private List<Operation<?>> roleOperations() {
    Optional<EngineModule> any = modules().filter(RoleEngine.class::isInstance).findFirst();
    if (any.isEmpty()) {
      return List.of();
    }
    Set<String> own =
        any.get().operations().stream().map(Operation::id).collect(Collectors.toSet());
    return core.operations(any.get().id()).stream()
        .filter(operation -> !own.contains(operation.id()))
        .toList();
  }

  private Stream<EngineModule> modules() {
    return core.catalog().entries().stream().map(EngineCatalog.Entry::module);
  }
}
