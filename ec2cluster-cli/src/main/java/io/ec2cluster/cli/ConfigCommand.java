package io.ec2cluster.cli;

import io.ec2cluster.cli.Core.Configured;
import io.ec2cluster.cli.internal.output.ColumnTable;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.parser.LazyCommand;
import io.ec2cluster.config.EffectiveSetting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code config}: checks, shows and imports the configuration. */
record ConfigCommand(Core core) {
  /** The JSON answer of {@code check} for a configuration without problems. */
  record Checked(Optional<String> file, List<Record> problems, List<String> warnings) {}

  /** The JSON answer of {@code show}. */
  record Shown(Optional<String> file, List<EffectiveSetting> settings) {}

  LazyCommand branch() {
    return LazyCommand.group(
        "config",
        "check, show or import the configuration",
        () ->
            List.of(
                LazyCommand.leaf("check", "report every problem of the configuration", this::check),
                LazyCommand.leaf(
                    "show", "show the values in force and where each came from", this::show),
                ConfigImport.branch(core)));
  }

  private int check(CommandCall call) {
    Configured configured = core.configure(call.options());
    configured.requireComplete();
    List<String> warnings = configured.warnings();
    String text =
        warnings.stream().map(warning -> "warning: " + warning + "\n").collect(Collectors.joining())
            + configured.file().orElse("no configuration file")
            + ": no problems";
    return call.printer().listing(text, new Checked(configured.file(), List.of(), warnings));
  }

  /** Shows the values in force, with secrets hidden. */
  private int show(CommandCall call) {
    Configured configured = core.configure(call.options());
    ColumnTable table = new ColumnTable("KEY", "VALUE", "FROM");
    for (EffectiveSetting setting : configured.effective()) {
      table.row(setting.key(), setting.value(), setting.origin());
    }
    return call.printer()
        .listing(table.text(), new Shown(configured.file(), configured.effective()));
  }
}
