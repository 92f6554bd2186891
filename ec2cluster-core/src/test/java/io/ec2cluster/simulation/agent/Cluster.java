package io.ec2cluster.simulation.agent;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.simulation.runtime.EventLoop;
import io.ec2cluster.simulation.runtime.Fiber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The machines of one run, their clients, and the trace of what has happened. */
final class Cluster {
  /** Between two writes of the clients. */
  static final Duration WRITE_INTERVAL = Duration.ofMillis(500);

  /** The moment after each heartbeat. Only a fault that names it strikes there. */
  static final String HEARTBEAT = "has sent a heartbeat";

  final Setup setup;
  final ClusterSettings settings;
  final SplittableRandom random;
  final EventLoop loop;
  final Stores stores = new Stores(this);
  final Guarantees guarantees = new Guarantees(this);
  final List<Host> hosts;

  /** The share of requests that fail, lose their answer or arrive late. */
  double flakiness;

  /** Hears of each {@link #moment}. */
  BiConsumer<HostProcess, String> onMoment = (process, what) -> {};

  private final List<String> trace = new ArrayList<>();
  private int serial;

  Cluster(Setup setup, long seed) {
    this.setup = setup;
    this.settings = setup.settings();
    this.random = new SplittableRandom(seed);
    this.loop = new EventLoop(random);
    this.hosts =
        IntStream.rangeClosed(1, setup.nodes()).mapToObj(number -> new Host(this, number)).toList();
  }

  Host at(String address) {
    return hosts.stream().filter(host -> host.address.equals(address)).findFirst().orElseThrow();
  }

  Stream<Server> servers() {
    return hosts.stream().map(host -> host.server);
  }

  Duration millis(int least, int most) {
    return Duration.ofMillis(random.nextInt(least, most + 1));
  }

  boolean isUnlucky() {
    return random.nextDouble() < flakiness;
  }

  int nextSerial() {
    return ++serial;
  }

  /** From now on clients write to every server that lets them. Replicas follow a little later. */
  void startClients() {
    servers().forEach(Server::write);
    hosts.forEach(host -> loop.after(millis(1, 400), host.server::replicate));
    loop.after(WRITE_INTERVAL, this::startClients);
  }

  /** Called before or after the calling process changes something. A fault may strike here. */
  void moment(String what) {
    HostProcess process = HostProcess.calling();
    if (!what.equals(HEARTBEAT)) {
      log(process, what);
    }
    onMoment.accept(process, what);
    if (process.host.isFrozen()) {
      Fiber.spend(Duration.ZERO);
    }
    process.requireAlive();
  }

  void log(Object who, String what) {
    trace.add(loop.nanos() / 1_000_000 + " " + who + ": " + what);
  }

  List<String> trace() {
    return trace;
  }

  void fail(String why) {
    loop.fail(new AssertionError(why));
  }
}
