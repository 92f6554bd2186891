package io.ec2cluster.e2e.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.cli.InProcessProgram;
import io.ec2cluster.cli.internal.parser.Arguments;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.cloud.local.EndedCommand;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Runs commands on threads of the test, which saves the start of a Java for each. It takes only
 * commands that do the same there as in a process of their own.
 */
final class CommandThreads implements AutoCloseable {
  /** These serve until a signal comes, read standard input, load classes, or set up the log. */
  private static final Pattern NEEDS_PROCESS =
      Pattern.compile("agent|run|demo|stack|edit|-v+|--verbose|--plugins.*|--profile.*|@.*");

  /** The program takes these from the environment that it is given, not from its process. */
  private static final Pattern PASSED_ON =
      Pattern.compile("AWS_(ENDPOINT_URL.*|ACCESS_KEY_ID|SECRET_ACCESS_KEY|REGION)");

  /** The AWS SDK reads its process's variables. It has no use for the two that are left out. */
  private static final Pattern READ_BY_SDK = Pattern.compile("AWS_(?!(ENDPOINT_URL|CA_BUNDLE)$).*");

  private static final Pattern LOCAL_CLOUD = Pattern.compile("(?m)^cloud: (local)$");
  private static final Pattern LOCAL_DIR = Pattern.compile("(?m)^local-dir: (/\\S+)$");
  private static final Pattern INSTANCE = Pattern.compile("\"instance-id\": *\"([^\"]+)\"");
  private static final Duration CLEAN_UP = Duration.ofSeconds(30);

  /** By the node's configuration file. A node's second command at a time gets a process. */
  private final Map<Path, Thread> running = new ConcurrentHashMap<>();

  static {
    // The SDK would read ~/.aws. It prefers these properties to its variables.
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
  }

  /** Whether a command to which a test gives these variables can do without a process. */
  static boolean suit(List<String> arguments, Map<String, String> given) throws IOException {
    Set<String> own = System.getenv().keySet();
    return arguments.stream().noneMatch(NEEDS_PROCESS.asMatchPredicate())
        && given.keySet().stream().allMatch(PASSED_ON.asMatchPredicate())
        && own.stream().noneMatch(READ_BY_SDK.asMatchPredicate())
        && Arguments.value(arguments, "--config").isPresent()
        && (hasKeys(given) || find(arguments, "--config", LOCAL_CLOUD).isPresent())
        && findsServers();
  }

  /** The engines search the process's own PATH, which lacks the servers that were downloaded. */
  private static boolean findsServers() {
    return PackagedServer.machine().equals(Machine.current());
  }

  private static boolean hasKeys(Map<String, String> variables) {
    return !variables.getOrDefault("AWS_ACCESS_KEY_ID", "").isBlank()
        && !variables.getOrDefault("AWS_SECRET_ACCESS_KEY", "").isBlank();
  }

  /** Runs a command to its end. Empty if its node has an agent to ask, or another such command. */
  Optional<ToolResult> run(List<String> arguments, Map<String, String> environment, Path outputs)
      throws IOException {
    Map<String, String> variables = new HashMap<>(environment);
    if (!hasKeys(variables)) {
      // Without keys the SDK would search this process, and then ask the machine's metadata
      // service.
      variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "unused", "AWS_SECRET_ACCESS_KEY", "unused"));
    }
    InProcessProgram program = new InProcessProgram(Tool.launcher(), arguments, variables);
    Path node = Path.of(Arguments.value(arguments, "--config").orElseThrow());
    if (program.wouldAskAgent()) {
      return Optional.empty();
    }
    OutputFiles files = OutputFiles.createIn(outputs);
    FutureTask<Integer> command = new FutureTask<>(() -> execute(program, arguments, node, files));
    Thread thread = Thread.ofPlatform().name("command").daemon().unstarted(command);
    if (running.putIfAbsent(node, thread) != null) {
      return Optional.empty();
    }
    thread.start();
    try {
      return Optional.of(files.result(command.get(ToolRun.TIMEOUT_SECONDS, TimeUnit.SECONDS)));
    } catch (ExecutionException | TimeoutException e) {
      throw new AssertionError("did not end: " + files.result(-1), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private int execute(
      InProcessProgram program, List<String> arguments, Path node, OutputFiles files)
      throws IOException {
    try (PrintWriter out = writer(files.output());
        PrintWriter err = writer(files.errors())) {
      Optional<String> localDir = find(arguments, "--config", LOCAL_DIR);
      Optional<String> instance = find(arguments, "--metadata", INSTANCE);
      int exitCode = program.run(out, err);
      if (localDir.isPresent() && instance.isPresent()) {
        EndedCommand.record(Path.of(localDir.get()), instance.get());
      }
      return exitCode;
    } finally {
      running.remove(node);
    }
  }

  /** Unlike a channel, this stream stays open when its thread is interrupted. */
  private static PrintWriter writer(Path file) throws IOException {
    return new PrintWriter(new FileOutputStream(file.toFile()), true, UTF_8);
  }

  /** The first group of a pattern, in the file that an option names. */
  private static Optional<String> find(List<String> arguments, String option, Pattern pattern)
      throws IOException {
    Optional<Path> file =
        Arguments.value(arguments, option).map(Path::of).filter(Files::isRegularFile);
    String text = file.isPresent() ? Files.readString(file.get(), ISO_8859_1) : "";
    return pattern.matcher(text).results().map(found -> found.group(1)).findFirst();
  }

  /** Interrupts the commands that a failed test has left, and lets them clean up. */
  @Override
  public void close() {
    List<Thread> left = List.copyOf(running.values());
    left.forEach(Thread::interrupt);
    left.forEach(thread -> Uninterruptibles.joinUninterruptibly(thread, CLEAN_UP));
  }
}
