package io.ec2cluster.e2e.operations;

import static io.ec2cluster.e2e.postgres.PostgresNodes.signal;

import io.ec2cluster.cli.DyingProgram;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.process.Proc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sites and their clients while time passes: units start again, and the fault comes and goes.
 * All that happens on the test's thread, whenever it waits here.
 */
final class Stage implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final long COMMAND_SECONDS = 400;

  final Clients clients = new Clients();

  private final Path logs;
  private final List<Site> sites = new ArrayList<>();
  private int sitesMade;
  private @Nullable Fault due;
  private int stepsLeft;
  private Fault.@Nullable End end;
  private Instant endsAt = Instant.MIN;

  /** The machines' logs are kept in this folder. */
  Stage(Path logs) throws IOException {
    this.logs = Files.createDirectories(logs);
  }

  Site addSite(Application application) throws IOException {
    Site site = new Site(++sitesMade * 10 + 1, application);
    sites.add(site);
    return site;
  }

  void remove(Site site) throws IOException {
    sites.remove(site);
    site.keepLogs(logs);
    site.close();
  }

  /** Adds a machine, with its clients. */
  Machine addMachine(Site site, String version) throws IOException {
    Machine machine = site.add(version);
    clients.watch(machine);
    return machine;
  }

  /** The steps are counted from now on. */
  void expect(Fault fault) {
    due = fault;
    stepsLeft = fault.step();
  }

  /** Counts something that the operator does without a command. */
  void step(Machine place) throws IOException, InterruptedException {
    if (stepsLeft-- == 0) {
      strikeIfDue(place);
    }
  }

  void strikeIfDue(Machine place) throws IOException, InterruptedException {
    if (due != null) {
      strike(due, place, Optional.empty());
    }
  }

  /** Runs a command to its end. The fault strikes if one of its steps is the chosen one. */
  ToolResult run(Machine machine, List<String> command) throws IOException, InterruptedException {
    String[] words = command.toArray(String[]::new);
    Fault fault = due;
    ToolRun run = fault == null ? machine.start(words) : machine.startStopping(stepsLeft, words);
    Process process = run.process();
    await(COMMAND_SECONDS, () -> !process.isAlive() || (fault != null && standsStill(process)));
    if (fault != null && process.isAlive()) {
      Journal.note("%s: '%s' %s", machine, String.join(" ", command), begun(run).getLast());
      if (fault.delay().isPositive()) {
        signal("CONT", List.of(process.toHandle()));
        Thread.sleep(fault.delay());
      }
      strike(fault, machine, Optional.of(process));
      if (machine.isOn() && process.isAlive()) {
        signal("CONT", List.of(process.toHandle()));
      }
      await(COMMAND_SECONDS, () -> !process.isAlive());
    } else if (fault != null) {
      stepsLeft -= begun(run).size();
    }
    return Journal.note(machine, command, run.await());
  }

  private static boolean standsStill(Process process) {
    return Proc.fields(Proc.read(process.pid(), "stat"))
        .filter(stat -> stat.getFirst().equals("T"))
        .isPresent();
  }

  private static List<String> begun(ToolRun run) throws IOException {
    return Files.readAllLines(run.errors()).stream()
        .filter(line -> line.startsWith(DyingProgram.BEGINS))
        .toList();
  }

  private void strike(Fault fault, Machine place, Optional<Process> command)
      throws IOException, InterruptedException {
    due = null;
    end = fault.strike(place, command, clients);
    endsAt = Instant.now().plus(fault.lasting());
  }

  /** Waits until what has failed is back, and every {@code init} has ended. */
  void awaitCalm() throws IOException, InterruptedException {
    await(COMMAND_SECONDS, () -> end == null && machines().stream().noneMatch(Machine::isBooting));
  }

  /** Lets time pass until a condition holds, or for this many seconds. Returns whether it holds. */
  boolean await(long seconds, BooleanSupplier condition) throws IOException, InterruptedException {
    Instant limit = Journal.in(seconds);
    while (true) {
      if (end != null && Instant.now().isAfter(endsAt)) {
        Journal.note("the fault is over");
        end.run();
        end = null;
      }
      machines().forEach(Machine::supervise);
      if (condition.getAsBoolean()) {
        return true;
      }
      if (Instant.now().isAfter(limit)) {
        return false;
      }
      Thread.sleep(TICK);
    }
  }

  void pass(long seconds) throws IOException, InterruptedException {
    await(seconds, () -> false);
  }

  List<Machine> machines() {
    return sites.stream().flatMap(site -> site.machines().stream()).toList();
  }

  @Override
  public void close() throws IOException {
    clients.close();
    for (Site site : List.copyOf(sites)) {
      remove(site);
    }
  }
}
