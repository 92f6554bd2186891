package io.ec2cluster.cli.internal.completion;

import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.text.KebabCase;
import java.util.Arrays;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A shell that completes the program's command lines. */
public enum Shell {
  BASH {
    @Override
    public String script(CommandSpec root) {
      return AutoComplete.bash(root.name(), new CommandLine(root));
    }
  },
  ZSH {
    @Override
    public String script(CommandSpec root) {
      return new ZshScript(root.name()).of(CommandLevel.all(root));
    }
  },
  FISH {
    @Override
    public String script(CommandSpec root) {
      return new FishScript(root.name()).of(CommandLevel.all(root));
    }
  };

  /** The completion script for this shell. The root command must contain all commands. */
  public abstract String script(CommandSpec root);

  /** The names of all shells. */
  public static List<String> names() {
    return Arrays.stream(values()).map(KebabCase::ofConstant).toList();
  }

  /**
   * Finds a shell by name.
   *
   * @throws UsageException if there is no completion for that shell
   */
  public static Shell named(String name) {
    return Arrays.stream(values())
        .filter(shell -> KebabCase.ofConstant(shell).equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new UsageException(
                    "there is no completion for '%s': expected %s"
                        .formatted(name, String.join(", ", names()))));
  }
}
