package com.example;

import io.ec2cluster.config.*;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.*;
import io.ec2cluster.spi.Probe.Running;
import java.nio.file.*;
import java.util.*;
import java.util.function.Supplier;

/** Cron jobs that run on one node at a time: on the primary. */
public final class CronEngine implements RoleEngine {
  public record Settings(
      @Setting("file with the jobs") Path jobs,
      @Setting(value = "file that cron reads", defaultValue = "/etc/cron.d/cluster")
          Path crontab) {}

  @Override
  public String id() {
    return "cron";
  }

  @Override
  public String summary() {
    return "Cron jobs that run on the primary alone";
  }

  @Override
  public Class<? extends Record> settings() {
    return Settings.class;
  }

  @Override
  public EngineNode node(OperationContext context) {
    Settings settings = context.settings(Settings.class);
    return new Node(settings.jobs(), settings.crontab());
  }

  @Override
  public List<Operation<?>> operations() {
    return List.of(new Query<>("jobs", "Show this node's jobs", NoSettings.class, CronEngine::jobs));
  }

  public record Jobs(String crontab) {}

  private static Query.Answer jobs(OperationContext context, NoSettings options) {
    String text = OwnedFiles.read(context.settings(Settings.class).crontab()).strip();
    return new Query.Answer(new Jobs(text), text, 0); // JSON, text and exit code
  }

  /** It runs while the crontab is there; a replica's has no jobs. */
  private record Node(Path jobs, Path crontab) implements EngineNode {
    private static final String NO_JOBS = "# a replica has no jobs\n";

    @Override
    public int port() {
      return 0;
    }

    @Override
    public NodeData data() {
      return NodeData.unknown("jobs keep nothing here: the role record alone decides");
    }

    @Override
    public Probe probe() {
      String text = OwnedFiles.read(crontab);
      return Files.notExists(crontab)
          ? Probe.of(Running.NO, "no " + crontab)
          : Probe.of(
              Running.YES,
              Optional.of(text.equals(NO_JOBS) ? Role.REPLICA : Role.PRIMARY),
              "crontab " + crontab);
    }

    @Override
    public boolean hasCrashed() {
      return Files.notExists(crontab) && Files.exists(started());
    }

    /** Only a planned stop removes this file. Cron ignores it. */
    private Path started() {
      return crontab.resolveSibling("." + crontab.getFileName() + ".started");
    }

    @Override
    public List<String> killCommand() {
      return List.of("rm", "-f", crontab.toAbsolutePath().toString());
    }

    @Override
    public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> start(Role role, Supplier<Assignment> assignment) {
      return List.of(
          Step.named("write the crontab")
              .description("Write " + crontab + " of a " + role.label())
              .action(
                  Action.io(
                      step -> {
                        String text = role == Role.PRIMARY ? Files.readString(jobs) : NO_JOBS;
                        Path whole = Files.writeString(crontab.resolveSibling(".cluster"), text);
                        Files.move(whole, crontab, StandardCopyOption.ATOMIC_MOVE);
                        Files.writeString(started(), "");
                      })));
    }

    @Override
    public List<Step> verify(Role role, Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> promote(Supplier<Assignment> assignment) {
      return start(Role.PRIMARY, assignment);
    }

    @Override
    public List<Step> demote(Supplier<Assignment> assignment) {
      return List.of();
    }

    @Override
    public List<Step> stop() {
      return List.of(
          Step.named("note the planned stop")
              .action(Action.io(step -> Files.deleteIfExists(started()))),
          Step.named("remove the crontab")
              .action(Action.io(step -> Files.deleteIfExists(crontab))));
    }
  }
}
