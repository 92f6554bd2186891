package com.example.mariadb;

import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.*;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.stream.Stream;

/** The process and the files of the server in one folder. */
record Server(OperationContext context, MariaDbSettings settings, Path folder) {
  static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final String IN_BACKGROUND =
      "PATH=$PATH:/usr/sbin; type mariadbd && setsid -f mariadbd \"$@\" </dev/null >/dev/null 2>&1";

  Path socket() {
    return folder.resolve("mariadb.sock");
  }

  Optional<ProcessHandle> process() {
    return ProcessHandle.allProcesses().filter(this::isThis).findAny();
  }

  private boolean isThis(ProcessHandle process) {
    String[] arguments = process.info().arguments().orElse(new String[0]);
    return List.of(arguments).contains("--datadir=" + folder);
  }

  /** Only an orderly shutdown removes the file. */
  boolean hasCrashed() {
    return Files.exists(folder.resolve("mariadb.pid"));
  }

  /** The last transaction, which an orderly shutdown writes to a file. */
  Optional<Gtid> finalTransaction() {
    return madeFor().isEmpty() || hasCrashed()
        ? Optional.empty()
        : Optional.of(Gtid.last(OwnedFiles.read(folder.resolve("binlog.state"))));
  }

  Optional<Role> madeFor() {
    String noted = OwnedFiles.read(folder.resolve("role"));
    return Stream.of(Role.values()).filter(role -> role.label().equals(noted)).findFirst();
  }

  void note(Role role) {
    new OwnedFiles(Optional.empty(), context.random()).write(folder.resolve("role"), role.label());
  }

  void create(Client client) {
    client.require(
        Command.of(withOptions("mariadb-install-db", "--no-defaults", "--skip-test-db"))
            .within(PATIENCE));
  }

  /** Returns when the server answers. It replicates only when it is told to. */
  void start(Client client, StepContext step, String... more) throws InterruptedException {
    String address = context.cloud().metadata().localIpv4().orElse("127.0.0.1");
    int id = ByteBuffer.wrap(Inet4Address.ofLiteral(address).getAddress()).getInt();
    List<String> words = withOptions("sh", "-c", IN_BACKGROUND, "sh", "--no-defaults");
    Collections.addAll(words, "--socket=" + socket(), "--pid-file=mariadb.pid");
    Collections.addAll(words, "--bind-address=" + address, "--port=" + settings.port());
    Collections.addAll(words, "--log-error=error.log", "--skip-name-resolve");
    Collections.addAll(words, "--log-bin=binlog", "--relay-log=relay", "--log-slave-updates");
    Collections.addAll(words, "--sync-binlog=1", "--gtid-strict-mode", "--skip-slave-start");
    words.add("--server-id=" + Integer.toUnsignedString(id));
    words.add("--report-host=" + context.cloud().metadata().instanceId() + "@" + address);
    Collections.addAll(words, more);
    if (process().isEmpty()) {
      client.require(Command.of(words));
      // While one program turns into the next, the process has no arguments.
      step.time().sleep(Duration.ofMillis(300));
    }
    step.await(
        "MariaDB to answer",
        PATIENCE,
        () -> process().isEmpty() || client.ask(client.to(this), "DO 1").answer().isPresent());
    client.require(client.to(this), "DO 1");
  }

  /** The statement lets the replicas get everything first. A signal also reaches a busy server. */
  void stop(Client client, StepContext step) throws InterruptedException {
    if (process().isPresent()
        && client.ask(client.to(this), "SHUTDOWN WAIT FOR ALL SLAVES").answer().isEmpty()) {
      process().ifPresent(ProcessHandle::destroy);
    }
    step.await("MariaDB to stop", PATIENCE, () -> process().isEmpty());
  }

  private List<String> withOptions(String... program) {
    List<String> words = new ArrayList<>(List.of(program));
    words.addAll(settings.options());
    words.add("--datadir=" + folder);
    if (Machine.current().privileged()) {
      words.add("--user=" + settings.user());
    }
    return words;
  }
}
