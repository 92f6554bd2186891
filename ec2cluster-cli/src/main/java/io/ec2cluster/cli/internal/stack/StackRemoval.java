package io.ec2cluster.cli.internal.stack;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** {@code stack delete}. A second run goes on where the first has ended. */
final class StackRemoval {
  private final Stacks stacks;
  private final String name;
  private final boolean withData;
  private final boolean skipBackup;
  private final Function<String, ClusterControl> control;
  private final List<DeployedStack> history = new ArrayList<>();

  StackRemoval(StackCommands commands, String name, boolean withData, boolean skipBackup) {
    this.stacks = commands.stacks();
    this.control = commands.control();
    this.skipBackup = skipBackup;
    this.name = name;
    this.withData = withData;
    stacks.find(name).ifPresent(history::add);
    history.addAll(stacks.deleted(name));
  }

  StackPlan plan() {
    AwsAccount aws = stacks.aws();
    Optional<StackDeletion> deletion =
        history.stream().findFirst().map(stack -> new StackDeletion(stacks, stack));
    Remains remains = new Remains(stacks, name, history);
    // Without a stack, volumes and logs of this name may be those of a Terraform module that runs.
    boolean inUse =
        history.stream().allMatch(DeployedStack::isDeleted)
            && NodeGroup.findByName(aws, name).isPresent();
    if (inUse || (history.isEmpty() && !remains.hasProgram())) {
      throw new UsageException(
          "account %s has no stack %s in %s%s: check the name and the region"
              .formatted(
                  aws.id,
                  name,
                  aws.region,
                  inUse ? ", and its Auto Scaling group of that name is not made by one" : ""));
    }
    List<String> gone = new ArrayList<>();
    if (!history.stream().allMatch(DeployedStack::isDeleted)) {
      gone.add("the stack %s with all of its nodes, so the cluster stops serving".formatted(name));
      gone.add("its secrets: the users' passwords and the certificate authority");
    }
    deletion
        .flatMap(StackDeletion::records)
        .ifPresent(records -> gone.add("the DNS records below " + records.domain()));
    List<String> data = remains.data().stream().map(Remains.Item::description).toList();
    if (withData) {
      data.forEach(item -> gone.add(item + ", for good"));
      gone.add("the members' password and the topic, if 'stack create' has made them");
    }
    Optional<DeployedStack> toBackUp =
        history.stream().findFirst().filter(stack -> needsBackup(stack, remains));
    String text =
        (toBackUp.isPresent()
                ? "A last backup comes first. Stop the clients now: it lacks what they write after it.\n"
                : "")
            + Findings.lines(
                "In account %s, region %s, this deletes".formatted(aws.id, aws.region), gone);
    return new StackPlan(
        withData || gone.isEmpty() ? text : text + Findings.lines("The data stays", data),
        () -> {
          toBackUp.ifPresent(this::backUp);
          return run(deletion, remains);
        });
  }

  /** A stack has outputs once its cluster has served. A second run finds its nodes ended. */
  private boolean needsBackup(DeployedStack stack, Remains remains) {
    return !skipBackup
        && !(withData && remains.findOwnBucket(stack).isPresent())
        && stack.outputs().containsKey(OperatorFile.OUTPUT)
        && NodeGroup.find(stacks.aws(), stack).filter(group -> !group.isEnding()).isPresent();
  }

  private void backUp(DeployedStack stack) {
    stacks.progress().say("taking a last backup");
    try {
      control
          .apply(stack.outputs().getOrDefault(OperatorFile.OUTPUT, ""))
          .takeBackup(stack.engine());
    } catch (EnvironmentException | DeadlineException | RefusedException | UsageException failed) {
      throw new RefusedException(
          "no last backup is confirmed, so nothing was deleted: %s\nMend that and run the command again, or add --skip-backup. The newest writes %s"
              .formatted(
                  failed.getMessage(),
                  withData ? "may then be lost for good" : "may then be only on the kept volumes"));
    }
  }

  private StackPlan.Result run(Optional<StackDeletion> deletion, Remains remains) {
    deletion.ifPresent(StackDeletion::run);
    if (withData) {
      for (Remains.Item item : remains.data()) {
        stacks.progress().say("deleting " + item.description());
        item.deletion().run();
      }
      remains.deletePasswordAndTopic();
    }
    remains.deleteUnneeded();
    List<String> stays =
        withData ? List.of() : remains.data().stream().map(Remains.Item::description).toList();
    String message =
        "The stack %s is deleted.\n".formatted(name)
            + deletion
                .flatMap(StackDeletion::findRecordsLeft)
                .map(
                    "DNS records below %s stay, because they may lead to another cluster.\n"
                        ::formatted)
                .orElse("")
            + Findings.lines(
                "These stay and cost money, until you run 'ec2cluster stack delete %s --region %s --delete-data'"
                    .formatted(name, stacks.aws().region),
                stays)
            + Findings.lines("Backups are left", backups(remains));
    return new StackPlan.Result(name, message, Map.of(), stays);
  }

  private List<String> backups(Remains remains) {
    return history.stream()
        .flatMap(stack ->
            remains
                .findBackups(stack)
                .map(url ->
                    stack.engine() == StackEngine.ETCD
                        ? "in " + url
                        : "a new stack starts from them with --parameter RestoreFrom=" + url)
                .stream())
        .distinct()
        .toList();
  }
}
