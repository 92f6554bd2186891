package io.ec2cluster.cli.internal.stack;

import com.google.common.base.Suppliers;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsClients;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.config.ClusterSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Plans the commands of {@code ec2cluster stack}. */
public final class StackCommands {
  /** A name for a stack, an Auto Scaling group and a DNS label at once. */
  private static final Pattern NEW_NAME = Pattern.compile("[a-z]([a-z0-9-]{0,38}[a-z0-9])?");

  /** What CloudFormation allows. */
  private static final Pattern ANY_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9-]{0,127}");

  private final Supplier<Stacks> stacks;
  private final Path jar;
  private final Function<String, ClusterControl> control;
  private final EtcdRelease etcdRelease;

  /**
   * Asks AWS nothing yet.
   *
   * @param printer gets the progress
   * @param jar the program for the nodes
   * @param control steers the cluster of a configuration's text
   */
  public StackCommands(
      AwsClients clients,
      Time time,
      Consumer<String> printer,
      Path jar,
      Function<String, ClusterControl> control) {
    this(clients, time, printer, jar, control, EtcdRelease::download);
  }

  StackCommands(
      AwsClients clients,
      Time time,
      Consumer<String> printer,
      Path jar,
      Function<String, ClusterControl> control,
      EtcdRelease etcdRelease) {
    AwsRetry retry =
        new AwsRetry(time, new Random(), ClusterSettings.Aws.defaults().retryDeadline());
    this.stacks =
        Suppliers.memoize(
            () -> new Stacks(new AwsAccount(clients, retry), new Progress(time, printer)));
    this.jar = jar;
    this.control = control;
    this.etcdRelease = etcdRelease;
  }

  /** Plans a creation, which ends by writing the operator's file. */
  public StackPlan create(
      String name,
      StackEngine engine,
      Map<String, String> parameters,
      Path file,
      Optional<String> email) {
    require(NEW_NAME, name, "up to 40 lower-case letters, digits and hyphens");
    email
        .filter(address -> !address.matches("[^@\\s]+@[^@\\s]+"))
        .ifPresent(address -> {
          throw new UsageException(
              "--email: found '%s', expected an address such as ops@example.com"
                  .formatted(address));
        });
    return new StackCreation(this, name, engine, new Parameters(parameters), file, email).plan();
  }

  /** Plans an update to this version and these parameters. */
  public StackPlan update(String name, Map<String, String> parameters, boolean replaceNodes) {
    require(ANY_NAME, name, "letters, digits and hyphens");
    return new StackUpdate(this, name, parameters, replaceNodes).plan();
  }

  /** Plans a deletion, which begins with a last backup unless that is skipped. */
  public StackPlan delete(String name, boolean withData, boolean skipBackup) {
    require(ANY_NAME, name, "letters, digits and hyphens");
    return new StackRemoval(this, name, withData, skipBackup).plan();
  }

  private static void require(Pattern pattern, String name, String expected) {
    if (!pattern.matcher(name).matches()) {
      throw new UsageException(
          "found the name '%s', expected %s, beginning with a letter, such as maindb"
              .formatted(name, expected));
    }
  }

  Stacks stacks() {
    return stacks.get();
  }

  Path jar() {
    return jar;
  }

  Function<String, ClusterControl> control() {
    return control;
  }

  EtcdRelease etcdRelease() {
    return etcdRelease;
  }
}
