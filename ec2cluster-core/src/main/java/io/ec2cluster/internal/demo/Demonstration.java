package io.ec2cluster.internal.demo;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.plan.UninterruptedWork;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Service;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs a demonstration with real servers on this machine. At the end it stops and removes
 * everything, even after a failure or an interruption.
 */
public final class Demonstration {
  private static final String ID = "demo";

  /** Shorter than the 30 seconds that the command line gives an interrupted operation. */
  private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(15);

  /** Nothing presses otherwise, and on a busy machine the files take long to delete. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

  private final OperationContext context;
  private final DemoPlay play;
  private final DemoOptions options;

  private Demonstration(OperationContext context, DemoPlay play, DemoOptions options) {
    this.context = context;
    this.play = play;
    this.options = options;
  }

  /** The operation {@code demo}, for the engine's module to offer. */
  public static Service<DemoOptions> operation(DemoPlay play) {
    return new Service<>(
        ID,
        play.summary(),
        DemoOptions.class,
        (context, options) -> new Demonstration(context, play, options).run());
  }

  private void run() throws InterruptedException {
    requireProc();
    if ((options.failover() || options.killPrimary().isPresent()) && !play.failsOver()) {
      throw new UsageException(
          "%s: found it for %s, expected an engine whose replicas take over, such as postgres or redis"
              .formatted(options.failover() ? "--failover" : "--kill-primary", play.id()));
    }
    if (options.stop().isPresent()) {
      stopKept(options.stop().get());
      return;
    }
    if (options.keep() || options.killPrimary().filter(Demonstration::meansKept).isPresent()) {
      DeletedDemo.find(context, play).ifPresent(DeletedDemo::refuseIfRunning);
    }
    if (options.killPrimary().isPresent()) {
      killPrimary(options.killPrimary().get());
    } else if (options.keep() && options.directory().isEmpty() && KeptDemos.exists(play.id())) {
      showAgain(open(KeptDemos.of(play.id())));
    } else {
      demonstrate();
    }
  }

  /**
   * The local back end distinguishes living nodes from dead ones by it, and the engines their
   * servers.
   */
  private static void requireProc() {
    if (!Files.exists(Path.of("/proc/self/stat"))) {
      throw new EnvironmentException(
          "found no /proc, expected Linux: the demo needs it to watch its servers. On macOS or"
              + " Windows run it in a Linux container or virtual machine. Nothing was changed");
    }
  }

  private static boolean meansKept(Path given) {
    return given.equals(Path.of(KeptDemos.KEPT));
  }

  private Optional<DemoCluster> find(Path given) {
    return meansKept(given)
        ? Optional.of(KeptDemos.of(play.id())).filter(Files::exists).map(this::open)
        : Optional.of(open(given));
  }

  private DemoCluster open(Path directory) {
    return DemoCluster.open(context, play.id(), directory, play.nodes());
  }

  private String noneKept() {
    return "this user has no demo of " + play.id() + " running";
  }

  private void stopKept(Path given) throws InterruptedException {
    Optional<DeletedDemo> deleted =
        DeletedDemo.find(context, play)
            .filter(demo ->
                meansKept(given)
                    || given.toAbsolutePath().normalize().equals(demo.cluster().directory()));
    Optional<DemoCluster> intact = deleted.isPresent() ? Optional.empty() : find(given);
    if (intact.isPresent()) {
      stop(intact.get());
    } else if (deleted.isPresent() && deleted.get().stop()) {
      print("stopped the servers of the deleted " + deleted.get().cluster().directory());
    } else {
      print(noneKept() + ": nothing to stop");
      return;
    }
    if (play instanceof RoleDemo) {
      print("if a shell has read the demo's 'env', run this there:\n  " + DemoGuide.unset());
    }
  }

  private void stop(DemoCluster cluster) {
    clear(cluster, STOP_TIMEOUT).ifPresent(Demonstration::raise);
    print("stopped the servers and removed " + cluster.directory());
  }

  private void killPrimary(Path given) throws InterruptedException {
    DemoCluster cluster =
        find(given)
            .orElseThrow(() ->
                new UsageException(
                    "%s: start one with 'ec2cluster demo %s --keep'"
                        .formatted(noneKept(), play.id())));
    requireRunning(cluster);
    new TakeoverShow(context, cluster, play).run();
  }

  private void showAgain(DemoCluster cluster) throws InterruptedException {
    requireRunning(cluster);
    if (options.failover()) {
      new TakeoverShow(context, cluster, play).run();
    }
    new DemoGuide(cluster).find().ifPresent(this::print);
  }

  private void requireRunning(DemoCluster cluster) {
    boolean complete = new DemoGuide(cluster).find().isPresent();
    if (!complete || !new DemoProcesses(cluster, context.time()).areRunning()) {
      throw new RefusedException(
          "found an earlier demo in %s%s with '%s', then start a new one"
              .formatted(
                  cluster.directory(),
                  complete
                      ? ", some of whose processes have ended. It cannot be resumed: remove it and its data"
                      : ". It may still be starting: then wait for its 'demo --keep' to end. Otherwise remove it",
                  cluster.commandLine(cluster.arguments("--stop"))));
    }
  }

  private void demonstrate() throws InterruptedException {
    long begin = context.time().nanos();
    DemoPlace place = DemoPlace.of(options, play.id());
    Function<DemoCluster, DemoShow> prepared =
        play instanceof RoleDemo roles
            ? roles.prepareIn(place, context, options)
            : play.prepare(context, options.fetch());
    DemoCluster cluster =
        options.keep()
            ? DemoCluster.createKept(context, play.id(), options.directory(), play.nodes())
            : DemoCluster.create(context, play.id(), options.directory(), play.nodes());
    DemoShow show = prepared.apply(cluster);
    try {
      show.run();
      if (options.failover()) {
        show.failOver();
      } else {
        show.sayState();
      }
    } catch (InterruptedException | RuntimeException | Error failure) {
      end(show, cluster, failure);
      throw failure;
    }
    if (!options.keep()) {
      stop(cluster);
    }
    print("all of it took " + seconds(Duration.ofNanos(context.time().nanos() - begin)));
    if (options.keep()) {
      printHowToUse(show, cluster);
    }
  }

  private void printHowToUse(DemoShow show, DemoCluster cluster) {
    Optional<String> guide = new DemoGuide(cluster).find();
    if (guide.isPresent()) {
      print("\n" + guide.get());
    } else {
      show.sayHowToLook();
      printHowToStop(cluster);
    }
  }

  /** Cleans up after a failure. An interruption may have arrived as any kind of exception. */
  private void end(DemoShow show, DemoCluster cluster, Throwable failure) {
    boolean interrupted = failure instanceof InterruptedException || Thread.interrupted();
    if (options.keep() && !interrupted) {
      show.sayHowToLook();
      printHowToStop(cluster);
      return;
    }
    print("stopping the servers");
    Optional<Throwable> left = clear(cluster, interrupted ? CLEAN_UP_TIMEOUT : STOP_TIMEOUT);
    left.ifPresent(failure::addSuppressed);
    String state =
        left.map(why -> "not everything could be removed: " + why.getMessage())
            .orElse("the servers are stopped and " + cluster.directory() + " is removed");
    if (left.isPresent()) {
      printHowToStop(cluster);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("the demo was interrupted; " + state, failure);
    }
    print(state);
  }

  /** Stops and removes everything. An interruption does not stop this. */
  private Optional<Throwable> clear(DemoCluster cluster, Duration timeout) {
    return new UninterruptedWork(timeout).run(() -> stopAndRemove(cluster));
  }

  /** Stops the other nodes even if one cannot be stopped; in that case the files are kept. */
  private void stopAndRemove(DemoCluster cluster) throws InterruptedException {
    new DemoProcesses(cluster, context.time()).stop();
    List<RuntimeException> failures = new ArrayList<>();
    for (DemoNode node : cluster.nodes()) {
      try {
        play.stop(context, node);
      } catch (RuntimeException failure) {
        failures.add(failure);
      }
    }
    new DemoProcesses(cluster, context.time()).killCompanions(play.companions());
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    cluster.remove();
  }

  private void printHowToStop(DemoCluster cluster) {
    print("to stop the servers and remove everything:");
    print("  " + cluster.commandLine(cluster.arguments("--stop")));
  }

  private void print(String message) {
    context.progress().progress(message);
  }

  private static void raise(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    throw failure instanceof RuntimeException known
        ? known
        : new EnvironmentException(String.valueOf(failure.getMessage()), failure);
  }

  /** A duration for people. */
  public static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
  }
}
