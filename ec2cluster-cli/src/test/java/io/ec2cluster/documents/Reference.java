package io.ec2cluster.documents;

import io.ec2cluster.cli.DocumentedCommand;
import io.ec2cluster.cli.DocumentedOption;
import io.ec2cluster.cli.DocumentedProgram;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.text.Fraction;
import io.ec2cluster.internal.settings.DocumentedSetting;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes {@code docs/reference/commands.md} from what the code declares. For one use. */
final class Reference {
  private static final List<Class<?>> FORMS =
      List.of(
          Duration.class, DataSize.class, Fraction.class, DnsName.class, PasswordReference.class);

  private final DocumentedProgram program;
  private final Map<List<DocumentedOption>, String> firstWithOptions = new HashMap<>();
  private final StringBuilder text = new StringBuilder();

  private Reference(DocumentedProgram program) {
    this.program = program;
  }

  /** The whole text. */
  static String of(DocumentedProgram program) {
    return new Reference(program).written();
  }

  private String written() {
    line("<!-- Written from the code by ReferenceTest, which fails where the two differ. -->");
    heading(1, "Commands and settings");
    line(
        "This page lists every command, option and setting. [Configuration](configuration.md) has examples.");
    contents();
    heading(2, "Options of every command");
    line("Before or after the command's name.");
    options(program.options());
    heading(2, "Commands");
    line(
        "A command acts on the configured engine. To choose another, put its name first: `ec2cluster redis status`.");
    program.commands().forEach(this::command);
    heading(2, "Settings");
    forms();
    settings(DocumentedSetting.of(ClusterSettings.class, ""));
    program.engines().forEach(this::engine);
    return text.toString();
  }

  private void contents() {
    line("");
    String engines =
        program.engines().stream()
            .map(engine -> "[" + engine.id() + "](#engine-" + engine.id() + ")")
            .collect(Collectors.joining(" · "));
    line(
        "[Options](#options-of-every-command) · [Exit codes](configuration.md#exit-codes) · [Commands](#commands) · [Settings](#settings) · "
            + engines);
  }

  private void engine(EngineModule engine) {
    heading(2, "Engine " + engine.id());
    line(sentence(CommandSpecs.sentence(engine.id(), engine.summary())));
    if (!(engine instanceof RoleEngine)) {
      sharedCommands(engine);
    }
    program.commands(engine).forEach(this::command);
    List<DocumentedSetting> settings = DocumentedSetting.of(engine.settings(), engine.id());
    if (!settings.isEmpty()) {
      heading(3, "Settings of " + engine.id());
      settings(settings);
    }
  }

  /** Such an engine has only some of the commands at the top. */
  private void sharedCommands(EngineModule engine) {
    line("");
    line(
        "Of the [commands above](#commands), it has these, as in `ec2cluster %s history`: %s."
            .formatted(
                engine.id(),
                program.sharedCommands(engine).stream()
                    .map(Reference::code)
                    .collect(Collectors.joining(", "))));
  }

  private void command(DocumentedCommand command) {
    heading(3, code(command.words()));
    line(sentence(command.summary()));
    String first = firstWithOptions.putIfAbsent(command.options(), command.words());
    if (first != null && command.options().size() > 1) {
      line("It has the options of " + code(first) + ".");
    } else if (!command.options().isEmpty()) {
      options(command.options());
    }
  }

  private void options(List<DocumentedOption> options) {
    line("");
    options.forEach(option ->
        line(
            "- "
                + code(option.name())
                + ": "
                + option.purpose()
                + byDefault(option.defaultValue())));
  }

  private static String byDefault(String value) {
    if (value.isEmpty()) {
      return "";
    }
    return value.equals("(required)") ? " " + value : " (default: " + code(value) + ")";
  }

  private void forms() {
    line(
        "Keys are optional unless they are marked as required, which applies only if you use their section.");
    line(
        "`[]` stands for each item of a list, and `NAME` for a name of yours. Values have these forms:");
    line("");
    FORMS.forEach(form -> line("- " + DocumentedSetting.expectation(form)));
    line("- a secret: " + DocumentedSetting.expectation(Secret.class));
  }

  private void settings(List<DocumentedSetting> settings) {
    table(
        List.of("key", "form", "meaning"),
        settings.stream()
            .map(setting ->
                List.of(
                    code(setting.key()),
                    setting.form(),
                    setting.purpose() + byDefault(setting.defaultValue()))));
  }

  private void heading(int level, String message) {
    if (level > 1) {
      line("");
    }
    line("#".repeat(level) + " " + message);
    line("");
  }

  private void table(List<String> heads, Stream<List<String>> rows) {
    if (!text.toString().endsWith("\n\n")) {
      line("");
    }
    row(heads);
    line("|" + "---|".repeat(heads.size()));
    rows.forEach(this::row);
  }

  private void row(List<String> cells) {
    line(
        cells.stream()
            .map(cell -> cell.replace("|", "\\|"))
            .collect(Collectors.joining(" | ", "| ", " |")));
  }

  private void line(String message) {
    text.append(message).append('\n');
  }

  private static String code(String message) {
    return "`" + message + "`";
  }

  private static String sentence(String message) {
    return message.endsWith(".") ? message : message + ".";
  }
}
