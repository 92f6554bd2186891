package io.ec2cluster.internal.commands.config;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.Setting;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.commands.history.Author;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.settings.ConfigChange;
import io.ec2cluster.internal.settings.ConfigurationFile;
import io.ec2cluster.internal.settings.SharedKeys;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import io.ec2cluster.internal.settings.syntax.TreeText;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.internal.store.config.CopyState;
import io.ec2cluster.internal.store.config.SharedConfig;
import io.ec2cluster.spi.EngineModule;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The plan of {@code config move}: what this node's file may share goes into the store. The servers
 * run with these values already, so there is no trial. The object serves one run.
 */
public final class MoveToStorePlan {
  private static final Duration REMOTE_TIMEOUT = Duration.ofMinutes(3);

  /** The options of {@code config move}. */
  public record Options(
      @Setting(
              "where to store the configuration: s3://BUCKET/PREFIX, or a folder that all nodes share")
          String to,
      @Setting(
              value =
                  "if the stored configuration has other values than this file, take the stored ones",
              defaultValue = "false")
          boolean force,
      @Setting(
              value = "leave the other members alone, although 'remote' is set",
              defaultValue = "false")
          boolean thisNodeOnly) {}

  private final OperationContext context;
  private final EngineModule engine;
  private final Options options;
  private final Path file;
  private final SharedKeys keys;
  private final SharedKeys.Split parts;
  private final String sharedText;
  private final String ownText;
  private final SharedConfig config;
  private Optional<ConfigVersion> stored;

  MoveToStorePlan(
      OperationContext context,
      EngineModule engine,
      Options options,
      Path file,
      ConfigurationScope scope) {
    this.context = context;
    this.engine = engine;
    this.options = options;
    this.file = file;
    this.keys = new SharedKeys(engine.id(), engine.sharedKeys());
    Problems problems = new Problems();
    this.parts = keys.split(new ConfigurationFile(file, "--config").read(problems));
    problems.throwIfAny("the configuration");
    this.sharedText = TreeText.of("", parts.shared());
    this.ownText =
        TreeText.of(
            file.toString(),
            parts
                .own()
                .with("engine", value(engine.id()))
                .with("cluster-config", value(options.to())));
    Configuration own = Configuration.parse(file.toString(), ownText, scope);
    Optional<String> before = context.settings().clusterConfig();
    if (before.isPresent() && !before.equals(own.cluster().clusterConfig())) {
      throw new UsageException(
          "--to: found %s, expected %s, which %s names as cluster-config"
              .formatted(options.to(), before.get(), file));
    }
    this.config = new SharedConfig(own, engine, context);
    this.stored = config.store().read().pointer().current();
  }

  private static ConfigNode value(String text) {
    return new ConfigNode.Scalar("--to", text, ConfigNode.Style.VERBATIM);
  }

  Plan plan() {
    if (engine instanceof RoleEngine role) {
      Membership.require(context, role);
    } else {
      context.progress().note("do the same on each node, and then restart its service");
    }
    Plan.Builder plan = Plan.builder();
    if (context.settings().clusterConfig().isEmpty() || !parts.shared().entries().isEmpty()) {
      requireAgreement();
      List<String> left = keys.lookAlikes(parts.own());
      if (!left.isEmpty()) {
        context
            .progress()
            .note(
                "these cannot be stored, so a new node still needs them in its own file: "
                    + String.join(", ", left));
      }
      plan.step(storing()).step(rewriting());
    }
    List<Member> others = engine instanceof RoleEngine ? others() : List.of();
    boolean remote = !options.thisNodeOnly() && OtherNode.isReachable(context.settings());
    if (remote) {
      others.forEach(other -> plan.step(moving(other)));
    }
    context.conclude(() ->
        Optional.of(
            "the cluster's configuration is in "
                + config.store().location()
                + (remote || others.isEmpty()
                    ? ""
                    : "; run the same command on each of these that has not yet: "
                        + others.stream()
                            .map(Member::instanceId)
                            .collect(Collectors.joining(", ")))));
    return plan.build();
  }

  private void requireAgreement() {
    if (stored.isEmpty() && config.initial().isPresent()) {
      throw new UsageException(
          "%s has cluster-config-initial, so nothing is to be moved: use 'ec2cluster config apply'"
              .formatted(file));
    }
    List<ConfigChange> changes =
        stored.map(version -> config.changes(sharedText, version.text())).orElse(List.of());
    if (!changes.isEmpty() && !options.force()) {
      throw new RefusedException(
          "the stored version %d differs from %s (-) by: %s. Make them agree, or give --force to take the stored values"
              .formatted(
                  stored.orElseThrow().number(),
                  file,
                  changes.stream()
                      .flatMap(change -> change.lines().stream())
                      .collect(Collectors.joining("; "))));
    }
    Configuration _ =
        stored.map(config::bind).orElseGet(() -> config.bind(file.toString(), sharedText));
  }

  private Step storing() {
    return Step.named("store the shared keys")
        .description(
            "Write the first version into %s: %s"
                .formatted(
                    config.store().location(),
                    config.changes("", sharedText).stream()
                        .flatMap(change -> change.lines().stream())
                        .collect(Collectors.joining("; "))))
        .doneIf(() -> stored.isPresent())
        .action(this::store);
  }

  private void store(StepContext step) throws InterruptedException {
    ConfigRolloutLock reservation = new ConfigRolloutLock(config.store(), context.time());
    reservation.take(
        Optional.empty(),
        () -> config.store().add(0, step.time().now(), Author.name(System.getenv()), sharedText),
        step);
    reservation.commit();
    stored = reservation.version();
  }

  private Step rewriting() {
    Path kept = file.resolveSibling(file.getFileName() + ".before-move");
    return Step.named("rewrite the file")
        .description(
            "Replace those keys in %s by cluster-config. The file loses its comments; %s keeps them"
                .formatted(file, kept))
        .action(step -> {
          OwnedFiles files = new OwnedFiles(Optional.empty(), context.random());
          if (!Files.exists(kept)) {
            files.rewrite(kept, OwnedFiles.readBytes(file));
          }
          // First, so that the agent does not need the store when it reads the new file.
          ConfigVersion version = stored.orElseThrow();
          CopyState first =
              CopyState.first(config.store().location(), version)
                  .wanting(
                      version, config.changedNames(ConfigVersion.initial(sharedText), version));
          // The service of another engine has its own user, and writes its copy itself.
          if (engine instanceof RoleEngine) {
            var _ = config.copy().replace(Optional.empty(), first);
          }
          files.rewrite(file, ownText);
        });
  }

  private List<Member> others() {
    String self = context.cloud().metadata().instanceId();
    return Membership.all(
            context,
            RoleSteps.roleStore(context).view(),
            Membership.pool(context),
            context.progress()::note)
        .values()
        .stream()
        .filter(member -> !member.instanceId().equals(self))
        .toList();
  }

  private Step moving(Member member) {
    OtherNode node = OtherNode.of(context, member);
    List<String> words = List.of("config", "move", "--to", options.to(), "--this-node-only");
    return Step.named("move on " + member.instanceId())
        .description("Run '" + node.shown(words) + "' on " + member)
        .action(step -> node.require(node.run(words, REMOTE_TIMEOUT), words));
  }
}
