package io.ec2cluster.internal.os.host;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.text.CommandText;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RemoteShell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Runs ec2cluster on another node, in the way that the setting {@code remote} says. This is either
 * an argument vector, to which the node's host and the arguments of the command are appended, or
 * the back end's own {@link RemoteShell}. Either way (with a vector, through {@code ssh}) a shell
 * on the node parses the arguments, so all but plain words are quoted. Immutable and thread-safe.
 */
public final class OtherNode {
  private static final int LAST_LINES = 8;

  /** Excludes options of the program that connects, and characters that a shell would interpret. */
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_\\[][A-Za-z0-9._:%\\[\\]-]*");

  private final Commands commands;
  private final ClusterSettings settings;
  private final Member member;
  private final Optional<RemoteShell> shell;

  private OtherNode(
      Commands commands, ClusterSettings settings, Member member, Optional<RemoteShell> shell) {
    this.commands = commands;
    this.settings = settings;
    this.member = member;
    this.shell = shell;
  }

  /**
   * Another node, reached as {@code remote} says. Runs nothing and sends no request yet.
   *
   * @param member the node; an argument vector uses its host, {@code ssm} its instance id
   * @throws UsageException if the node has no address for this way
   * @throws RefusedException if its host is not a host name or address; it may come from a record
   *     that others can write
   */
  public static OtherNode of(OperationContext context, Member member) {
    Optional<RemoteShell> shell = shell(context);
    shell.ifPresent(own -> own.requireAddress(member));
    if (shell.isEmpty() && !HOST.matcher(member.host()).matches()) {
      throw new RefusedException(
          "found '%s' as the host of %s, expected a host name or an address; nothing was run. Check who writes the role record and the DNS names"
              .formatted(member.host(), member.instanceId()));
    }
    return new OtherNode(context.commands(), context.settings(), member, shell);
  }

  /** Whether {@code remote} names the back end's own shell instead of an argument vector. */
  public static boolean isByBackEnd(OperationContext context) {
    return shell(context).isPresent();
  }

  private static Optional<RemoteShell> shell(OperationContext context) {
    return context.cloud().remoteShell().filter(own -> own.isChosenBy(context.settings()));
  }

  /** Whether {@code remote} is set, so that other nodes can be reached. */
  public static boolean isReachable(ClusterSettings settings) {
    return !settings.remote().isEmpty();
  }

  /**
   * Refuses a command that needs to reach other nodes if {@code remote} is not set.
   *
   * @param before the beginning of the message, such as the option that needs it; may be empty
   * @param instead what the user can run instead
   * @throws UsageException if {@code remote} is not set
   */
  public static void requireReachable(ClusterSettings settings, String before, String instead) {
    if (!isReachable(settings)) {
      throw new UsageException(
          before
              + "'remote' is not set: expected the argument vector that runs a command on another"
              + " node, such as remote: [ssh, -oBatchMode=yes], or remote: ssm; or run "
              + instead);
    }
  }

  /** The command as a user would type it on that node. */
  public String shown(List<String> words) {
    return shown(settings, words);
  }

  /** A command as a user would type it on a node of the cluster. */
  public static String shown(ClusterSettings settings, List<String> words) {
    List<String> all = new ArrayList<>(settings.remoteProgram());
    all.addAll(words);
    return CommandText.of(all);
  }

  /**
   * Runs a command on the node. A non-zero exit code is not an error.
   *
   * @param words the arguments of the command, without the program
   * @param timeout the time after which the command is ended here; it may continue on the node
   * @return how the command ended; {@code ssm} keeps the first 24,000 characters of its output and
   *     the first 8,000 of its errors
   */
  public CommandResult run(List<String> words, Duration timeout) throws InterruptedException {
    if (shell.isPresent()) {
      return shell.get().run(member, shown(words), timeout);
    }
    List<String> vector = new ArrayList<>(settings.remote());
    vector.add(member.host());
    settings.remoteProgram().forEach(word -> vector.add(CommandText.word(word)));
    words.forEach(word -> vector.add(CommandText.word(word)));
    return commands.run(Command.of(vector).within(timeout));
  }

  /**
   * Throws if the command failed on the node.
   *
   * @throws io.ec2cluster.Ec2ClusterException of the kind that its exit code stands for, with the
   *     last lines of its output
   */
  public void require(CommandResult result, List<String> words) {
    if (result.succeeded()) {
      return;
    }
    String message = "'" + shown(words) + "' on " + member + " " + ExitText.of(result, LAST_LINES);
    throw switch (result.exitCode()) {
      case 2 -> new UsageException(message);
      case 3 -> new RefusedException(message);
      case 4 -> new DeadlineException(message);
      default -> new EnvironmentException(message);
    };
  }
}
