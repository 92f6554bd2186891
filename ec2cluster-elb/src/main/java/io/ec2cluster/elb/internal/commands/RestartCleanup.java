package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.elb.internal.restart.CourseRun;
import io.ec2cluster.elb.internal.restart.Post;
import io.ec2cluster.elb.internal.restart.RestartCallbacks;
import io.ec2cluster.elb.internal.turn.Move;
import io.ec2cluster.elb.internal.turn.RestartCourse;
import io.ec2cluster.spi.StepContext;
import java.util.List;

/**
 * Puts back what a restart that ends early leaves behind: the turn, the place in the queue, the
 * memberships. If the service may be down, the instance stays out, and a note says so.
 */
final class RestartCleanup {
  private static final String AGAIN =
      ". It stays listed as out; when the service is healthy, run 'ec2cluster elb repair'";

  private final RestartFactory factory;
  private final List<Post> posts;
  private final CourseRun run;
  private final RestartCommand.Work work;

  RestartCleanup(
      RestartFactory factory, List<Post> posts, CourseRun run, RestartCommand.Work work) {
    this.factory = factory;
    this.posts = posts;
    this.run = run;
    this.work = work;
  }

  void run(StepContext step) throws InterruptedException {
    if (run.outcome().isPresent() || !run.isBegun()) {
      return;
    }
    try {
      if (run.isServiceInDoubt() && !work.isHealthy()) {
        step.notDone("NOT put back: the restart did not end, and the service does not run" + AGAIN);
        return;
      }
      CourseRun repair =
          new CourseRun(factory.parts(posts, false), RestartCourse::repair, RestartCallbacks.NONE);
      step.note(
          repair.finish(step) == Move.Outcome.BACK
              ? "nothing of this restart is left: this instance is where it was"
              : "put back, and not in service yet" + AGAIN);
    } catch (Ec2ClusterException failed) {
      step.note("NOT put back: " + failed.getMessage() + AGAIN);
      throw failed;
    }
  }
}
