package io.ec2cluster.cli;

import io.ec2cluster.UsageException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A request for help or for the version, anywhere on the command line. It takes precedence over
 * everything else on the line, even if the rest is wrong.
 *
 * @param command the last command on the line that exists
 * @param version whether the user asked for the version and not for help
 */
record HelpRequest(CommandLine command, boolean version) {
  private static final String VERSION = "--version";

  /** {@code --help}, or {@code -h} alone or combined with other short flags. */
  private static final Pattern HELP = Pattern.compile("--help|-[dv]*h[dhv]*");

  /** Ends the options; everything after it is an argument. */
  private static final String END = "--";

  /** Looks for a request. {@code help COMMAND} and {@code version} are requests too. */
  static Optional<HelpRequest> of(CommandTree tree, List<String> arguments) {
    if (arguments.equals(List.of("version"))) {
      return Optional.of(new HelpRequest(new Walk(tree).command(), true));
    }
    boolean asked = !arguments.isEmpty() && arguments.get(0).equals("help");
    List<String> given = asked ? arguments.subList(1, arguments.size()) : arguments;
    int end = given.indexOf(END);
    List<String> words = end < 0 ? given : given.subList(0, end);
    boolean help = asked || words.stream().anyMatch(HelpRequest::isHelp);
    if (!help && !words.contains(VERSION)) {
      return Optional.empty();
    }
    Walk walk = new Walk(tree);
    words.forEach(walk::next);
    return help || walk.version
        ? Optional.of(new HelpRequest(walk.command(), !help))
        : Optional.empty();
  }

  private static boolean isHelp(String word) {
    return HELP.matcher(word).matches();
  }

  /** Follows the commands on the line and skips every word that it does not know. */
  private static final class Walk {
    private final CommandTree tree;
    private Optional<CommandLine> command = Optional.empty();
    private boolean version;
    private boolean isValue;

    Walk(CommandTree tree) {
      this.tree = tree;
    }

    void next(String word) {
      if (isHelp(word) || (isValue && !word.equals(VERSION))) {
        isValue = false;
      } else if (word.startsWith("-")) {
        option(word);
      } else {
        command = Optional.ofNullable(from(word).getSubcommands().get(word)).or(() -> command);
      }
    }

    /**
     * An operation may have its own option with the name of a global one, and that option may take
     * a value.
     */
    private void option(String word) {
      CommandSpec known = command.map(CommandLine::getCommandSpec).orElseGet(tree::options);
      Optional<OptionSpec> option = Optional.ofNullable(known.optionsMap().get(word));
      version |= word.equals(VERSION) && option.map(OptionSpec::versionHelp).orElse(true);
      isValue = option.isPresent() && option.get().arity().max() > 0;
    }

    CommandLine command() {
      return from("");
    }

    private CommandLine from(String word) {
      return command.orElseGet(() -> new CommandLine(root(word)));
    }

    /** Help must work even if the plug-ins cannot be read. */
    private CommandSpec root(String word) {
      try {
        return tree.rootFor(word);
      } catch (UsageException unreadable) {
        return tree.options();
      }
    }
  }
}
