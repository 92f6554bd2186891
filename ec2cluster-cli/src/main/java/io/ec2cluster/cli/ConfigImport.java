package io.ec2cluster.cli;

import io.ec2cluster.UsageException;
import io.ec2cluster.cli.internal.parser.CommandCall;
import io.ec2cluster.cli.internal.parser.CommandCall.Action;
import io.ec2cluster.cli.internal.parser.CommandSpecs;
import io.ec2cluster.cli.internal.parser.LazyCommand;
import io.ec2cluster.cli.internal.predecessor.ImportedConfiguration;
import io.ec2cluster.cli.internal.predecessor.Note;
import io.ec2cluster.cli.internal.predecessor.PythonSettings;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationProblem;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Converts a settings file of the Python predecessor into a configuration of this program. */
record ConfigImport(Core core) implements Action {
  private static final String NAME = "import";
  private static final String SUMMARY =
      "turn an ec2cluster_settings.py of the Python ec2cluster into a configuration";
  private static final String OUTPUT_FILE = "--output-file";

  /**
   * The answer as JSON.
   *
   * @param file the settings that were read
   * @param outputFile the file that the configuration was written to, if any
   * @param yaml the configuration
   * @param notes settings without an equivalent, or with one that behaves differently
   */
  record Imported(String file, Optional<String> outputFile, String yaml, List<Note> notes) {}

  static LazyCommand branch(Core core) {
    return new LazyCommand(NAME, SUMMARY, () -> command(new ConfigImport(core)));
  }

  private static CommandSpec command(ConfigImport action) {
    return CommandSpecs.plain(NAME, SUMMARY, action)
        .addPositional(CommandSpecs.argument("FILE", "the settings; read as data, never executed"))
        .addOption(
            OptionSpec.builder(OUTPUT_FILE)
                .type(String.class)
                .arity("1")
                .paramLabel("FILE")
                .description("write the configuration there, where nothing is yet; else printed")
                .build());
  }

  @Override
  public int run(CommandCall call) {
    Path file = path("FILE", call.command().matchedPositionalValue(0, ""));
    ImportedConfiguration imported = ImportedConfiguration.of(PythonSettings.read(file));
    String yaml = imported.yaml();
    List<ConfigurationProblem> problems = core.problems("(imported)", yaml);
    if (!problems.isEmpty()) {
      throw new ConfigurationException("the configuration made of " + file, problems);
    }
    String outputName = call.command().matchedOptionValue(OUTPUT_FILE, (String) null);
    Optional<Path> output =
        outputName == null || call.options().dryRun()
            ? Optional.empty()
            : Optional.of(path(OUTPUT_FILE, outputName));
    output.ifPresent(path -> new NewFile(path).write(yaml));

    List<String> notes = imported.notes().stream().map(Note::toString).toList();
    call.printer().printNotes(notes);
    output.ifPresent(path -> call.printer().printMessage("wrote " + path));
    return call.printer()
        .listing(
            output.isPresent() ? "" : yaml,
            new Imported(file.toString(), output.map(Path::toString), yaml, imported.notes()));
  }

  private static Path path(String option, String name) {
    try {
      return Path.of(name);
    } catch (InvalidPathException invalid) {
      throw new UsageException(
          option + ": found a name that no file can have (" + invalid.getReason() + ")", invalid);
    }
  }
}
