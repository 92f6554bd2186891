package io.ec2cluster.e2e.operations;

import static io.ec2cluster.e2e.postgres.PostgresNodes.signal;

import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of one node on loopback, which lose their power or freeze together. Its {@code
 * init} and its agent are started again as by the shipped units.
 */
final class Machine {
  final Site site;
  final Node node;

  private final List<ToolRun> runs = new ArrayList<>();
  private boolean on = true;
  private boolean enabled;
  private @Nullable ToolRun init;
  private @Nullable ToolRun agent;
  private Optional<Instant> nextInit = Optional.empty();

  Machine(Site site, Node node) {
    this.site = site;
    this.node = node;
  }

  ToolRun start(String... command) {
    return noted(site.nodes.start(node, command));
  }

  /** Starts a command that stands still before this step. */
  ToolRun startStopping(int step, String... command) {
    return noted(site.nodes.startStopping(node, step, command));
  }

  String sql(String sql) {
    return site.nodes.sql(node, sql);
  }

  /** The rows of a query, or none if the server does not answer. */
  Stream<String> findRows(String sql) {
    return site.nodes.isRunning(node)
        ? site.nodes.psql(node, sql).output().lines()
        : Stream.empty();
  }

  /** The major version of its data. */
  String version() throws IOException {
    return Files.readString(node.data().resolve("PG_VERSION")).strip();
  }

  private ToolRun noted(ToolRun run) {
    runs.add(run);
    return run;
  }

  /** The first boot of an instance whose units are enabled. */
  void launch() {
    enabled = true;
    boot();
  }

  void boot() {
    on = true;
    nextInit = enabled ? Optional.of(Instant.now()) : Optional.empty();
    supervise();
  }

  /** Does what systemd would do now. The agent starts once {@code init} has been tried. */
  void supervise() {
    if (!on || !enabled) {
      return;
    }
    if (nextInit.filter(due -> !Instant.now().isBefore(due)).isPresent()) {
      nextInit = Optional.empty();
      init = start("init");
    }
    if (init != null && !init.process().isAlive()) {
      int code = Journal.note(this, List.of("init"), init.await()).exitCode();
      nextInit = code == 0 || code == 2 ? Optional.empty() : Optional.of(Journal.in(30));
      init = null;
    }
    if (agent == null ? init == null : !agent.process().isAlive()) {
      agent = start("agent");
    }
  }

  boolean isBooting() {
    return init != null;
  }

  /** Whether it has power, and is not frozen. */
  boolean isOn() {
    return on;
  }

  /** The process of the agent, which is started again whenever it ends. */
  Optional<Process> agent() {
    return Optional.ofNullable(agent).map(ToolRun::process);
  }

  /** As {@code systemctl enable --now} of both units, after an {@code init} by hand. */
  void enableUnits() {
    enabled = true;
    supervise();
  }

  /** As {@code systemctl disable --now} of both units. */
  void disableUnits() {
    enabled = false;
    agent()
        .ifPresent(process -> {
          process.destroy();
          process.onExit().join();
        });
    agent = null;
  }

  void powerOff() {
    on = false;
    init = null;
    agent = null;
    for (List<ProcessHandle> left = processes(); !left.isEmpty(); left = processes()) {
      signal("STOP", left);
      signal("KILL", left);
    }
    endBoot();
  }

  /** The local back end takes a node for dead if what it has last recorded is of another boot. */
  private void endBoot() {
    Path record = site.nodes.folder().resolve("cloud/instances/%s.%s.json".formatted(this, site));
    try {
      if (Files.exists(record)) {
        String text =
            Files.readString(record)
                .replaceFirst("(\"boot-id\":\")[^\"]*", "$1" + UUID.randomUUID());
        Path next = Files.writeString(node.folder().resolve("record.json"), text);
        Files.move(next, record, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  void freeze() throws IOException, InterruptedException {
    on = false;
    Signals.freeze(
        runs.stream()
            .map(run -> run.process().toHandle())
            .filter(ProcessHandle::isAlive)
            .toArray(ProcessHandle[]::new));
    // Twice, for those that were started meanwhile.
    signal("STOP", processes());
    signal("STOP", processes());
  }

  void thaw() {
    on = true;
    signal("CONT", processes());
  }

  /** Those that name the node's folder or work in it, and their children. */
  private List<ProcessHandle> processes() {
    String folder = node.folder() + "/";
    return ProcessHandle.allProcesses()
        .filter(process ->
            Proc.read(process.pid(), "cmdline").contains(folder)
                || Proc.read(process.pid(), "environ").contains(folder)
                || Proc.link(process.pid(), "cwd")
                    .filter(place -> place.startsWith(node.folder()))
                    .isPresent())
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .filter(process -> !Proc.isZombie(process.pid()))
        .distinct()
        .toList();
  }

  /** What its commands and agents have said. */
  String log() throws IOException {
    StringBuilder log = new StringBuilder();
    for (ToolRun run : runs) {
      log.append("--- ").append(this).append('\n').append(Files.readString(run.errors()));
    }
    return log.toString();
  }

  @Override
  public String toString() {
    return node.id();
  }
}
