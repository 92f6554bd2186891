package io.ec2cluster.internal.os.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats an argument vector as a user would type it into a POSIX shell. */
public final class CommandText {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:=@%+,-]+");

  private CommandText() {}

  public static String of(List<String> arguments) {
    return arguments.stream().map(CommandText::word).collect(Collectors.joining(" "));
  }

  /** One argument, quoted for a shell if it needs that. */
  public static String word(String argument) {
    return PLAIN.matcher(argument).matches() ? argument : quoted(argument);
  }

  /** One argument in single quotes. */
  public static String quoted(String argument) {
    return "'" + argument.replace("'", "'\\''") + "'";
  }
}
