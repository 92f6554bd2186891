package io.ec2cluster.e2e.manual;

import io.ec2cluster.Time;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.PythonProgram;
import io.ec2cluster.testing.standin.SsmNode;
import io.ec2cluster.testing.standin.SsmStandIn;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the script {@code deploy/cloudformation/try} meets: the AWS CLI over moto, and a stand-in
 * for commands on nodes. Closing it ends the script.
 */
final class TryStage implements AutoCloseable {
  private static final String REGION = "eu-west-1";
  private static final Pattern NAME = Pattern.compile("ec2cluster-try-[0-9a-f]{8}");
  private static final Path SCRIPTS = Path.of("deploy", "cloudformation");

  /** What shows everything that costs money, or is in the way of the next try. */
  private static final List<String> LISTS =
      List.of(
          "s3api list-buckets",
          "ssm get-parameters --query Parameters --names /NAME/password",
          "route53 list-hosted-zones",
          "cloudformation describe-stacks",
          "autoscaling describe-auto-scaling-groups",
          "dynamodb list-tables",
          "iam list-roles",
          "ec2 describe-security-groups",
          "ec2 describe-volumes",
          "ec2 describe-instances --filters Name=instance-state-name,Values=running");

  private final SsmStandIn ssm = SsmStandIn.start(Time.system());
  private final List<Process> started = new ArrayList<>();
  private final Map<String, String> environment;
  private final Path directory;
  private final Path output;

  TryStage(MotoServer moto, Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    this.output = Files.createFile(directory.resolve("output"));
    this.environment = new HashMap<>(moto.environment(REGION));
    environment.put("AWS_DEFAULT_REGION", REGION);
    environment.put("AWS_CONFIG_FILE", "/dev/null");
    environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("TRY_PAUSE", "1");
    Files.copy(SCRIPTS.resolve("try"), directory.resolve("try"));
    Files.copy(SCRIPTS.resolve("postgres.yaml"), directory.resolve("postgres.yaml"));
    Files.writeString(directory.resolve("ec2cluster.jar"), "a program");
    writeProgram(
        Files.createDirectory(directory.resolve("bin")).resolve("aws"),
        """
        #!/bin/sh
        if [ -e '%1$s/refused' ] && printf '%%s' "$*" | grep -q -f '%1$s/refused'; then
          echo 'AccessDenied, says the test' >&2
          exit 254
        fi
        case "$*" in
          *'ssm send-command'* | *'ssm get-command-invocation'*) export AWS_ENDPOINT_URL_SSM='%2$s' ;;
        esac
        exec '%3$s' "$@"
        """
            .formatted(directory, ssm.endpoint(), PythonProgram.AWS.path()));
  }

  /** Writes a program that can be run. */
  static void writeProgram(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** From now on AWS refuses what has these words. */
  void refuse(String message) throws IOException {
    Files.writeString(directory.resolve("refused"), message + "\n");
  }

  /** From now on it allows everything. */
  void allow() throws IOException {
    Files.delete(directory.resolve("refused"));
  }

  /** From now on no wait of the script is longer. */
  void hurry(int seconds) {
    environment.put("TRY_LONGEST", Integer.toString(seconds));
  }

  /** Has commands on an instance run. */
  void register(String instance, SsmNode node) {
    ssm.register(instance, node);
  }

  /** Starts the script with a jar that nobody runs. */
  Process start(String... arguments) throws IOException {
    // A build that runs in the background passes on an ignored SIGINT, which no shell can trap.
    List<String> command =
        new ArrayList<>(
            List.of("env", "--default-signal=INT", "sh", directory.resolve("try").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    builder.environment().keySet().removeIf(key -> key.startsWith("AWS_"));
    builder.environment().putAll(environment);
    builder
        .environment()
        .merge("PATH", directory.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /** The same, for a try from its beginning. */
  Process startTry() throws IOException {
    return start("--yes", "--jar", directory.resolve("ec2cluster.jar").toString());
  }

  /** All that the script has said. */
  String said() throws IOException {
    return Files.readString(output);
  }

  /** The name of everything that the script makes; empty before it has said it. */
  Optional<String> name() throws IOException {
    return Optional.of(NAME.matcher(said())).filter(Matcher::find).map(Matcher::group);
  }

  /** The lists of AWS in which something of this name is. */
  List<String> left(String name) throws IOException, InterruptedException {
    List<String> found = new ArrayList<>();
    for (String list : LISTS) {
      if (aws(list.replace("NAME", name).split(" ")).contains(name)) {
        found.add(list);
      }
    }
    return found;
  }

  /** How many lists {@link #left} knows. */
  static int lists() {
    return LISTS.size();
  }

  /** What the AWS CLI says. */
  String aws(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Stream.concat(Stream.of(PythonProgram.AWS.path().toString()), Stream.of(arguments))
                    .toList())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(key -> key.startsWith("AWS_"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    String message = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new AssertionError(String.join(" ", arguments) + ": " + message);
    }
    return message;
  }

  @Override
  public void close() throws IOException {
    started.forEach(process -> process.destroyForcibly().onExit().join());
    ssm.close();
    System.out.println(said());
  }
}
