package io.ec2cluster.cli;

import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import io.ec2cluster.cli.internal.parser.LazyCommand;
import io.ec2cluster.internal.commands.stack.NodeArrival;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.spi.Query;
import java.time.Duration;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code node await-arrival}, which unlike the other {@code node} queries needs no configuration.
 */
record ArrivalCommand(Core core) implements CommandCall.Action {
  private static final String NAME = "await-arrival";
  private static final String SUMMARY =
      "For a stack's scripts: wait until a new node's unit shows whether it works; exit 0 if it does or may, 10 if it has failed, 11 if the cluster has neither a primary nor a backup";

  private static final String PATIENCE = "--patience";

  /** Longer than an engine's start-timeout, for which init may wait without making progress. */
  private static final int SECONDS = 360;

  LazyCommand branch() {
    return new LazyCommand(
        NAME,
        SUMMARY,
        () ->
            CommandSpecs.plain(NAME, SUMMARY, this)
                .addPositional(
                    CommandSpecs.argument(
                        "UNIT", "ec2cluster-init.service or ec2cluster-etcd.service"))
                .addOption(
                    OptionSpec.builder(PATIENCE)
                        .type(int.class)
                        .paramLabel("SECONDS")
                        .description("how long one start may take (default: " + SECONDS + ")")
                        .build()));
  }

  @Override
  public int run(CommandCall call) {
    String unit = call.command().matchedPositionalValue(0, "");
    Duration patience = Duration.ofSeconds(call.command().matchedOptionValue(PATIENCE, SECONDS));
    NodeArrival.Verdict verdict =
        Interruptible.ask(
            new NodeArrival(unit, patience, new ProcessCommands(core.environment()), call.time())
                ::await);
    call.printer().printMessage(unit + " " + verdict.reason());
    return call.printer()
        .answer(call.subject(), new Query.Answer(verdict, verdict.state(), verdict.exitCode()));
  }
}
