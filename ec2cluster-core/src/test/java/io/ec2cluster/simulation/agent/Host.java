package io.ec2cluster.simulation.agent;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaseCheckOptions;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.Role;
import io.ec2cluster.simulation.runtime.Fiber;
import io.ec2cluster.simulation.runtime.MemoryFiles;
import io.ec2cluster.simulation.runtime.SimulatedProcess;
import io.ec2cluster.spi.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;

/** A machine whose systemd runs the shipped units: the server's, {@code init} and the agent. */
final class Host {
  static final String BOOT_GUARD = "boot guard";

  private static final Duration AGENT_RESTART = Duration.ofSeconds(1);
  private static final Duration INIT_RESTART = Duration.ofSeconds(30);
  private static final OptionalInt GUARD_FAILED = OptionalInt.of(255);

  /**
   * For how long docs/reference/guarantees.md lets a machine accept writes after it has been
   * frozen.
   */
  private static final Duration WAKING = Duration.ofMillis(300);

  /** The default of {@code StartLimitBurst=}. */
  private static final int STARTS = 5;

  final Cluster cluster;
  final String id;
  final String address;
  final MemoryFiles files;
  final Server server;
  final ModelWatchdog watchdog = new ModelWatchdog(this);
  final StaleZone staleZone;

  /** While it lasts, the machine reaches nothing. */
  final Outage isolation;

  /** While it lasts, the machine reaches AWS, but no other member. */
  final Outage partition;

  /** While it lasts, the machine reaches everything but the table. Open requests get no answer. */
  final Outage tableCut;

  /** While it lasts, the machine reaches everything but the first host. */
  final Outage firstHostCut;

  /** While it lasts, the replica stays connected, but receives nothing. */
  final Outage stalledStream;

  /** For how long the network holds back the next write to the zone, if it does. */
  Optional<Duration> heldWrite = Optional.empty();

  /** While it lasts, a step that starts the server waits, as for a slow hook. */
  final Outage slowStart;

  final Outage slowDisk;

  /** The role in the instance's tag. */
  Optional<Role> tag = Optional.empty();

  private final Outage waking;
  private final List<HostProcess> processes = new ArrayList<>();
  private Optional<SimulatedProcess> systemd = Optional.empty();
  private Optional<HostProcess> agent = Optional.empty();
  private Optional<HostProcess> starter = Optional.empty();
  private Optional<Fiber> serverJob = Optional.empty();
  private OwnerLife life = OwnerLife.NOT_PROVEN;
  private boolean shuttingDown;

  /** 0 unless it is frozen. */
  private long frozenUntil;

  Host(Cluster cluster, int number) {
    this.cluster = cluster;
    this.id = "i-" + number;
    this.address = "192.0.2." + number;
    this.files = new MemoryFiles(cluster::moment);
    this.server = new Server(this);
    this.isolation = new Outage(cluster);
    this.slowDisk = new Outage(cluster);
    this.slowStart = new Outage(cluster);
    this.partition = new Outage(cluster);
    this.staleZone = new StaleZone(cluster);
    this.tableCut = new Outage(cluster);
    this.firstHostCut = new Outage(cluster);
    this.stalledStream = new Outage(cluster);
    this.waking = new Outage(cluster);
  }

  void boot() {
    if (isUp() || life == OwnerLife.DEAD) {
      return;
    }
    cluster.log(id, "boots");
    setLife(OwnerLife.NOT_PROVEN);
    systemd = Optional.of(new SimulatedProcess(cluster.loop, "systemd", files));
    if (server.hasData()) {
      startServerJob();
    }
    startUnit(this::initUnit);
    startUnit(this::agentUnit);
  }

  private void startUnit(Fiber.Body unit) {
    systemd.ifPresent(running -> running.start(unit));
  }

  private void initUnit() {
    while (!shuttingDown && !command("init", InitOptions.defaults()).succeeds()) {
      Fiber.spend(INIT_RESTART);
    }
  }

  private void agentUnit() {
    while (!shuttingDown) {
      agent =
          Optional.of(
              start(
                  "agent",
                  library -> {
                    library.agent(List.of(ModelEngine.ID));
                    return 0;
                  }));
      agent.get().await();
      Fiber.spend(AGENT_RESTART);
    }
  }

  /** A unit has one job at a time, which later requests join (systemd(1), "Concepts"). */
  private Fiber startServerJob() {
    if (serverJob.map(Fiber::isDone).orElse(true)) {
      serverJob = Optional.of(systemd.orElseThrow().start(this::serverUnit));
    }
    return serverJob.orElseThrow();
  }

  /** As {@code systemctl stop}, which also cancels a start. */
  void stopServer() {
    serverJob = Optional.empty();
    server.stop();
  }

  private void serverUnit() {
    OptionalInt verdict = GUARD_FAILED;
    for (int i = 0; i < STARTS && verdict.equals(GUARD_FAILED) && !server.hasProcess(); i++) {
      verdict = start(BOOT_GUARD, Host::askGuard).await();
      // The server reads its settings only after the unit's other commands.
      Fiber.spend(diskDelay(1700));
      if (verdict.equals(OptionalInt.of(0))
          && !server.hasProcess()
          && serverJob.equals(Optional.of(Fiber.current()))) {
        server.start();
      }
    }
  }

  Duration diskDelay(int longestMillis) {
    return slowDisk.lasts()
        ? Duration.ofMillis(longestMillis)
        : cluster.millis(5, cluster.isUnlucky() ? longestMillis : 200);
  }

  private static int askGuard(Ec2Cluster library) {
    Query.Answer answer = library.ask(ModelEngine.ID, "lease check", new LeaseCheckOptions(true));
    HostProcess.calling().progress("", answer.exitCode() + ": " + answer.text());
    return answer.exitCode();
  }

  /** As {@code systemctl start}, whose job goes on if the caller dies. */
  void startServer() throws InterruptedException {
    starter = Optional.of(HostProcess.calling());
    try {
      Fiber.await(startServerJob()::isDone, Fiber.FOREVER);
    } finally {
      starter = Optional.empty();
    }
  }

  /** Whether an operation is starting the server, so that the boot guard trusts its data. */
  boolean hasJudgedData() {
    return starter.filter(HostProcess::isAlive).isPresent();
  }

  /** As SIGKILL does. */
  void killServer() {
    if (server.hasProcess()) {
      server.crash();
      if (cluster.setup.restarts()) {
        startServerJob();
      }
    }
  }

  HostProcess command(String operation, Record options) {
    return start(
        operation,
        library -> {
          Report report = library.run(ModelEngine.ID, operation, options, false);
          cluster.log(
              HostProcess.calling(), "exits, " + report.outcome() + ": " + report.message());
          if (report.outcome() == Outcome.INTERNAL_ERROR) {
            cluster.fail("an internal error: " + report.message());
          }
          return report.outcome().exitCode();
        });
  }

  private HostProcess start(String name, ToIntFunction<Ec2Cluster> program) {
    HostProcess process = new HostProcess(this, name, program);
    processes.removeIf(earlier -> !earlier.isAlive());
    processes.add(process);
    if (!isUp()) {
      process.kill();
    }
    process.freeze(Duration.ofNanos(frozenUntil - cluster.loop.nanos()));
    return process;
  }

  /** As a person does whose command is refused, because {@code init} holds the node's lock. */
  void interruptCommands() {
    processes.stream()
        .filter(process -> !agent.equals(Optional.of(process)))
        .forEach(HostProcess::interrupt);
  }

  /** Stops all processes, the server and the watchdog too. The clock goes on. */
  void freeze(Duration length) {
    if (isUp() && !isFrozen()) {
      suspendFor(length);
      long end = cluster.loop.nanos() + length.toNanos();
      cluster.loop.after(
          length,
          () -> {
            if (frozenUntil == end) {
              wake();
            }
          });
      frozenUntil = end;
    }
  }

  /** Ends a freeze. A client's write has been waiting, and comes before the watchdog's round. */
  void wake() {
    frozenUntil = 0;
    suspendFor(Duration.ZERO);
    waking.begin(WAKING);
    cluster.log(id, "wakes");
    server.write();
    server.followers().forEach(Server::replicate);
    cluster.loop.after(WAKING, cluster.guarantees::requireOneWriter);
  }

  private void suspendFor(Duration length) {
    systemd.ifPresent(running -> running.freeze(length));
    processes.forEach(process -> process.freeze(length));
  }

  boolean isFrozen() {
    return frozenUntil > 0;
  }

  /** Whether it is frozen, or its watchdog may not have run since. */
  boolean isUnguarded() {
    return isFrozen() || waking.lasts();
  }

  /** As EC2 stops an instance, and says so. */
  void stopInstance() {
    losePower();
    setLife(life == OwnerLife.DEAD ? life : OwnerLife.STOPPED);
  }

  void losePower() {
    frozenUntil = 0;
    systemd.ifPresent(SimulatedProcess::kill);
    systemd = Optional.empty();
    shuttingDown = false;
    processes.forEach(HostProcess::kill);
    watchdog.end();
    server.crash();
    files.losePower();
  }

  /** Stops everything in order, and boots again after a while. */
  void reboot(Duration downtime) {
    startUnit(() -> {
      shuttingDown = true;
      List<HostProcess> running = List.copyOf(processes);
      running.forEach(HostProcess::interrupt);
      running.forEach(HostProcess::await);
      server.stop();
      losePower();
      cluster.loop.after(downtime, this::boot);
    });
  }

  /** Changes what EC2 says about the instance. */
  void setLife(OwnerLife now) {
    life = now;
    cluster.hosts.forEach(host -> host.processes.forEach(process -> process.cloud.life(id, now)));
  }

  OwnerLife life() {
    return life;
  }

  Optional<HostProcess> agent() {
    return agent.filter(HostProcess::isAlive);
  }

  boolean isUp() {
    return systemd.isPresent();
  }

  boolean isShuttingDown() {
    return shuttingDown;
  }

  boolean reaches(Host other) {
    return equals(other) || (isConnectedTo(other) && other.isConnectedTo(this));
  }

  private boolean isConnectedTo(Host other) {
    boolean cut = firstHostCut.lasts() && other.equals(cluster.hosts.get(0));
    return isUp() && !isFrozen() && !isolation.lasts() && !partition.lasts() && !cut;
  }

  @Override
  public String toString() {
    return id;
  }
}
