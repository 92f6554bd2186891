package io.ec2cluster.cli;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsClients;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import io.ec2cluster.cli.internal.parser.LazyCommand;
import io.ec2cluster.cli.internal.parser.OptionRecord;
import io.ec2cluster.cli.internal.stack.StackCommands;
import io.ec2cluster.cli.internal.stack.StackEngine;
import io.ec2cluster.cli.internal.stack.StackPlan;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Setting;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** {@code stack}: shows the plan for a stack on AWS, asks, and carries it out. */
record StackCommand(Core core) {

  /** The options of {@code stack create}. */
  public record CreateOptions(
      @Setting(value = "the stack's name, which is also the cluster's", positional = true)
          String name,
      @Setting("what the cluster runs") StackEngine engine,
      @Setting("id of the VPC; by default the region's default VPC") Optional<String> vpc,
      @Setting("a parameter of the template, such as InstanceType=m7i.large")
          Map<String, String> parameter,
      @Setting("an address that gets the alarms") Optional<String> email,
      @Setting("the file for --config; by default NAME.yaml") Optional<Path> outputFile,
      @Setting(value = "do not ask", defaultValue = "false") boolean yes) {}

  /** The options of {@code stack update}. */
  public record UpdateOptions(
      @Setting(value = "the stack's name", positional = true) String name,
      @Setting("a parameter of the template that is to change") Map<String, String> parameter,
      @Setting(value = "replace the nodes one by one, the primary last", defaultValue = "false")
          boolean replaceNodes,
      @Setting(value = "do not ask", defaultValue = "false") boolean yes) {}

  /** The options of {@code stack delete}. */
  public record DeleteOptions(
      @Setting(value = "the stack's name", positional = true) String name,
      @Setting(
              value = "also delete the volumes, backups and logs, for good",
              defaultValue = "false")
          boolean deleteData,
      @Setting(value = "take no last backup", defaultValue = "false") boolean skipBackup,
      @Setting(value = "do not ask", defaultValue = "false") boolean yes) {}

  LazyCommand branch() {
    return LazyCommand.group(
        "stack",
        "Create, update or delete a cluster on AWS",
        () ->
            List.of(
                command(
                    "create",
                    "check the account, create a cluster, and print how to connect",
                    CreateOptions.class,
                    StackCommand::create),
                command(
                    "update",
                    "bring a stack to this version, change its parameters, or replace its nodes",
                    UpdateOptions.class,
                    (commands, options) ->
                        commands.update(
                            options.name(), options.parameter(), options.replaceNodes())),
                command(
                    "delete",
                    "take a last backup, delete a stack with its nodes and DNS records, and keep the data",
                    DeleteOptions.class,
                    (commands, options) ->
                        commands.delete(
                            options.name(), options.deleteData(), options.skipBackup()))));
  }

  private static StackPlan create(StackCommands commands, CreateOptions options) {
    Map<String, String> parameters = new LinkedHashMap<>(options.parameter());
    options
        .vpc()
        .ifPresent(vpc -> {
          if (!parameters.computeIfAbsent("VpcId", _ -> vpc).equals(vpc)) {
            throw new UsageException(
                "--vpc and --parameter VpcId name different VPCs: give only one of them");
          }
        });
    Path file = options.outputFile().orElseGet(() -> Path.of(options.name() + ".yaml"));
    return commands.create(options.name(), options.engine(), parameters, file, options.email());
  }

  private <O extends Record> LazyCommand command(
      String name, String summary, Class<O> type, BiFunction<StackCommands, O, StackPlan> planner) {
    return new LazyCommand(
        name,
        summary,
        () ->
            CommandSpecs.withOptions(
                name,
                summary,
                type,
                call -> {
                  O options =
                      type.cast(core.options(type, OptionRecord.of(type).given(call.command())));
                  try (AwsClients clients = clients(call)) {
                    StackCommands commands =
                        new StackCommands(
                            clients,
                            call.time(),
                            call.progress()::printAside,
                            jar(),
                            text -> new OutsideControl(core, call, text));
                    return carryOut(planner.apply(commands, options), call);
                  }
                }));
  }

  private AwsClients clients(CommandCall call) {
    ClusterSettings.Aws defaults = ClusterSettings.Aws.defaults();
    ClusterSettings.Aws settings =
        new ClusterSettings.Aws(
            option(call, "aws.region"),
            option(call, "aws.profile"),
            false,
            defaults.retryDeadline(),
            defaults.fenceDeadline());
    return AwsClients.builder(settings).environment(core.environment()).build();
  }

  private static Optional<String> option(CommandCall call, String key) {
    return Optional.ofNullable(call.options().overrides().get(key)).map(given -> given.value());
  }

  private static Path jar() {
    return Path.of(
        URI.create(
            StackCommand.class.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  private int carryOut(StackPlan plan, CommandCall call) {
    if (call.options().dryRun()) {
      String text = plan.text().isEmpty() ? "nothing to do" : plan.text();
      return call.printer().listing(text, new Planned(text));
    }
    if (!plan.text().isEmpty()) {
      call.printer().printMessage(plan.text());
      if (!call.command().matchedOptionValue("--yes", false)) {
        confirm(call);
      }
    }
    try {
      StackPlan.Result result = plan.run().get();
      return call.printer().listing(result.message(), result);
    } catch (InterruptedOperationException interrupted) {
      throw new InterruptedOperationException(StackPlan.UNFINISHED, interrupted);
    }
  }

  /** The JSON answer of a dry run. */
  record Planned(String plan) {}

  private void confirm(CommandCall call) {
    String answer =
        new Operator(core.environment(), call.printer())
            .ask("Go on? [y]es, [N]o:", "no", "yes")
            .orElseThrow(() ->
                new UsageException(
                    "found no answer, expected yes or no, or the option --yes. Nothing was changed"));
    if (answer.equals("no")) {
      throw new RefusedException("you have answered no, so nothing was changed");
    }
  }
}
