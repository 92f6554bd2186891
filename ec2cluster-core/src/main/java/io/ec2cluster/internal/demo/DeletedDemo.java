package io.ec2cluster.internal.demo;

import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The place of this user's kept demo, while it has no mark. If a running demo was deleted, its
 * processes go on, and create parts of the directory again.
 */
record DeletedDemo(OperationContext context, DemoPlay play, DemoCluster cluster) {
  static Optional<DeletedDemo> find(OperationContext context, DemoPlay play) {
    return DemoDirectory.findUnmarked(play.id())
        .map(directory -> new DemoCluster(context, play.id(), directory, play.nodes(), 0))
        .map(cluster -> new DeletedDemo(context, play, cluster));
  }

  void refuseIfRunning() {
    if (processes().isAnyRunning()) {
      throw new RefusedException(
          "found processes of a demo whose files in %s were deleted. End them with '%s', then start a new one"
              .formatted(cluster.directory(), cluster.commandLine(cluster.arguments("--stop"))));
    }
  }

  /**
   * Ends the processes. The directory is removed only if it holds nothing but the folders that
   * their arguments name.
   *
   * @return whether anything was running
   */
  boolean stop() throws InterruptedException {
    List<Long> users = Proc.pids().stream().filter(this::usesDirectory).toList();
    boolean proven = processes().isAnyRunning();
    processes().stop();
    processes().killCommands();
    for (DemoNode node : cluster.nodes()) {
      play.stop(context, node);
    }
    processes().killCompanions(play.companions());
    if (proven
        && FileAccess.listIfPresent(cluster.directory(), "*").stream().allMatch(this::isOwn)) {
      cluster.remove();
    }
    if (Files.exists(cluster.directory())) {
      throw new UsageException(
          "no process of the demo is left, but %s was not removed: it holds no file '%s', so its content may not be the demo's. Move or remove it yourself"
              .formatted(cluster.directory(), DemoDirectory.MARK));
    }
    DemoDirectory.removeDeadLink(play.id());
    return !users.stream().allMatch(this::usesDirectory);
  }

  private boolean isOwn(Path entry) {
    return entry.equals(cluster.cloudDirectory())
        || cluster.nodes().stream().map(DemoNode::directory).anyMatch(entry::equals);
  }

  /** This is no proof that it belongs to the demo: it may be a person's shell. */
  private boolean usesDirectory(long pid) {
    return Proc.read(pid, "cmdline").contains(cluster.directory() + "/")
        || Proc.link(pid, "cwd").filter(cwd -> cwd.startsWith(cluster.directory())).isPresent();
  }

  private DemoProcesses processes() {
    return new DemoProcesses(cluster, context.time());
  }
}
