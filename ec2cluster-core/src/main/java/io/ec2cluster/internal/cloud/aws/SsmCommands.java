package io.ec2cluster.internal.cloud.aws;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.os.threads.Interruptible;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.Command;
import software.amazon.awssdk.services.ssm.model.CommandFilter;
import software.amazon.awssdk.services.ssm.model.CommandFilterKey;
import software.amazon.awssdk.services.ssm.model.InvalidCommandIdException;
import software.amazon.awssdk.services.ssm.model.InvalidInstanceIdException;
import software.amazon.awssdk.services.ssm.model.InvocationDoesNotExistException;
import software.amazon.awssdk.services.ssm.model.ListCommandsRequest;
import software.amazon.awssdk.services.ssm.model.SendCommandRequest;

/**
 * The Systems Manager (SSM) Run Command calls that core makes.
 *
 * <p>SendCommand has no client token, so a request that is sent twice runs twice. Each command
 * therefore has a nonce in its comment. After an attempt without an answer, the list of commands is
 * searched for the nonce for a while, because the list can be out of date.
 */
public final class SsmCommands {
  private static final String DOCUMENT = "AWS-RunShellScript";

  /** After this time, a command that SSM has accepted is in the list. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(20);

  /** How long the agent may take to fetch the command; SSM accepts no less than 30 seconds. */
  private static final Duration SHORTEST_DELIVERY = Duration.ofSeconds(30);

  private static final Duration LONGEST_DELIVERY = Duration.ofMinutes(1);

  /** More than a node's clock can be wrong; a list that starts too late would miss the command. */
  private static final Duration CLOCK_SKEW = Duration.ofDays(1);

  private static final String NOBODYS_COMMAND = "00000000-0000-0000-0000-000000000000";

  private final Supplier<SsmClient> client;
  private final AwsRetry retry;
  private final Time time;
  private final RandomGenerator random;

  public SsmCommands(
      Supplier<SsmClient> client, AwsRetry retry, Time time, RandomGenerator random) {
    this.client = client;
    this.retry = retry;
    this.time = time;
    this.random = random;
  }

  /**
   * Starts a command.
   *
   * @return its id
   * @throws EnvironmentException if it cannot be started, for example because SSM does not know the
   *     instance id
   */
  String send(SsmRequest order) {
    AwsCall call = AwsCall.changing("run " + order + " by SSM", "ssm:SendCommand");
    return retry
        .atMost(order.timeout())
        .run(
            call,
            earlier ->
                (earlier.open() ? awaitSent(order) : Optional.<String>empty())
                    .orElseGet(() -> sendOnce(order)));
  }

  /**
   * Waits until the list shows the command of an attempt whose answer was lost; empty if it does
   * not appear.
   */
  private Optional<String> awaitSent(SsmRequest order) {
    Backoff backoff = Backoff.betweenRequests(time, random, SETTLE_TIME);
    Optional<String> found = listed(order);
    while (found.isEmpty() && pause(backoff, order)) {
      found = listed(order);
    }
    return found;
  }

  private static boolean pause(Backoff backoff, SsmRequest order) {
    return Interruptible.ask(
        "interrupted before it was known whether SSM runs " + order, backoff::pause);
  }

  /**
   * The id of an order's command, if the list shows it now.
   *
   * @param timeout how long the call is retried
   * @throws EnvironmentException if SSM cannot be asked
   */
  Optional<String> findSent(SsmRequest order, Duration timeout) {
    AwsCall call = AwsCall.reading("check whether SSM runs " + order, "ssm:ListCommands");
    return retry.atMost(timeout).run(call, earlier -> listed(order));
  }

  private Optional<String> listed(SsmRequest order) {
    CommandFilter recent =
        CommandFilter.builder()
            .key(CommandFilterKey.INVOKED_AFTER)
            .value(order.begin().minus(CLOCK_SKEW).truncatedTo(ChronoUnit.SECONDS).toString())
            .build();
    ListCommandsRequest request =
        ListCommandsRequest.builder()
            .instanceId(order.member().instanceId())
            .filters(recent)
            .maxResults(50)
            .build();
    return client.get().listCommandsPaginator(request).commands().stream()
        .filter(command -> command.comment() != null && order.isMarked(command.comment()))
        .map(Command::commandId)
        .findFirst();
  }

  private String sendOnce(SsmRequest order) {
    String instanceId = order.member().instanceId();
    SendCommandRequest request =
        SendCommandRequest.builder()
            .documentName(DOCUMENT)
            .instanceIds(instanceId)
            .comment(order.comment())
            .timeoutSeconds(Math.toIntExact(delivery(order.timeout()).toSeconds()))
            .parameters(
                Map.of(
                    "commands", List.of(order.script()),
                    "executionTimeout", List.of(String.valueOf(order.seconds()))))
            .build();
    try {
      return client.get().sendCommand(request).command().commandId();
    } catch (InvalidInstanceIdException e) {
      throw new EnvironmentException(
          ("SSM cannot run %s: it does not know %s as a node that it manages in this account "
                  + "and region (InvalidInstanceId). Expected a running instance whose SSM Agent runs "
                  + "and is registered: give its role the policy AmazonSSMManagedInstanceCore, and check 'aws ssm describe-instance-information'. Nothing was run")
              .formatted(order, instanceId),
          e);
    }
  }

  /**
   * Kept short, because a command that is delivered late would run when nobody waits for it any
   * more.
   */
  private static Duration delivery(Duration timeout) {
    return Comparators.min(Comparators.max(timeout, SHORTEST_DELIVERY), LONGEST_DELIVERY);
  }

  /**
   * The state of a command; empty while SSM does not show it yet.
   *
   * @throws EnvironmentException if SSM cannot be asked
   */
  Optional<SsmInvocation> find(String id, SsmRequest order) {
    AwsCall call =
        AwsCall.reading(
            "ask SSM what became of command " + id + ", " + order, "ssm:GetCommandInvocation");
    return new AwsService<>(client, retry)
        .atMost(order.timeout())
        .unless(
            InvocationDoesNotExistException.class::isInstance,
            call,
            ssm ->
                SsmInvocation.of(
                    ssm.getCommandInvocation(
                        request -> request.commandId(id).instanceId(order.member().instanceId()))));
  }

  /**
   * Lists commands of an instance only to find out whether that is allowed.
   *
   * @param timeout how long the call is retried
   * @throws EnvironmentException if it is not allowed, or SSM cannot be asked
   */
  void tryToList(String instanceId, Duration timeout) {
    AwsCall call = AwsCall.reading("try whether commands can be listed", "ssm:ListCommands");
    retry
        .atMost(timeout)
        .run(
            call,
            earlier ->
                client.get().listCommands(list -> list.instanceId(instanceId).maxResults(1)));
  }

  /**
   * Finds out whether the state of a command may be read, by asking for one that does not exist.
   * SSM checks the permission before it looks for the command.
   *
   * @throws EnvironmentException if it is not allowed, or SSM cannot be asked
   */
  void tryToFollow(String instanceId, Duration timeout) {
    AwsCall call =
        AwsCall.reading("try whether commands can be followed", "ssm:GetCommandInvocation");
    new AwsService<>(client, retry)
        .atMost(timeout)
        .unless(
            allowed ->
                allowed instanceof InvocationDoesNotExistException
                    || allowed instanceof InvalidCommandIdException
                    || allowed instanceof InvalidInstanceIdException,
            call,
            ssm ->
                ssm.getCommandInvocation(
                    request -> request.commandId(NOBODYS_COMMAND).instanceId(instanceId)));
  }

  /**
   * Cancels a command. Safe to repeat.
   *
   * @param timeout how long the call is retried
   * @throws EnvironmentException if SSM cannot be asked
   */
  void cancel(String id, SsmRequest order, Duration timeout) {
    AwsCall call =
        AwsCall.changing("cancel command " + id + " of SSM, " + order, "ssm:CancelCommand");
    retry
        .atMost(timeout)
        .run(
            call,
            earlier ->
                client
                    .get()
                    .cancelCommand(
                        request -> request.commandId(id).instanceIds(order.member().instanceId())));
  }
}
