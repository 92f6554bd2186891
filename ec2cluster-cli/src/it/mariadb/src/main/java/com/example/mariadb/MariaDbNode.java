package com.example.mariadb;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.*;
import io.ec2cluster.spi.Probe.Running;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.function.Supplier;

/** MariaDB on this node. A replica is a server with read_only. */
record MariaDbNode(Server server, Client programs) implements EngineNode {
  @Override
  public int port() {
    return server.settings().port();
  }

  @Override
  public NodeData data() {
    Path folder = server.folder();
    return Files.notExists(folder)
        ? NodeData.empty("there is no " + folder)
        : new NodeData(NodeData.Kind.PRESENT, Optional.empty(), server.madeFor(), "in " + folder);
  }

  /** Only the absence of a process proves that it is stopped. */
  @Override
  public Probe probe() {
    if (server.process().isEmpty()) {
      return Probe.of(Running.NO, "no server runs in " + server.folder());
    }
    return Probe.of(
        own().map(it -> Probe.of(Running.YES, Optional.of(it.role()), it.standing().description())));
  }

  @Override
  public List<Step> prepare(Role role, Supplier<Assignment> assignment) {
    return List.of(
        Step.named(role == Role.PRIMARY ? "create the data" : "copy the primary")
            .doneIf(() -> Files.exists(server.folder()))
            .action(Action.io(step -> new NewData(server, programs).make(assignment.get(), step))));
  }

  @Override
  public List<Step> start(Role role, Supplier<Assignment> assignment) {
    Step start =
        Step.named("start MariaDB")
            .description("Start MariaDB in " + server.folder() + " as a " + role.label())
            .doneIf(() -> probe().running() == Running.YES)
            .action(step -> server.start(programs, step, "--read-only=" + (role == Role.REPLICA)));
    return role == Role.PRIMARY
        ? List.of(noting(role), start)
        : List.of(noting(role), start, following(assignment));
  }

  private Step following(Supplier<Assignment> assignment) {
    return Step.named("follow the primary")
        .doneIf(() -> follows(assignment.get()))
        .action(step -> {
          String host = assignment.get().primary().address();
          sql("STOP SLAVE");
          requireContained(Replication.require(programs, programs.to(server)).applied(), host);
          sql(
              """
              SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos;
              CHANGE MASTER TO MASTER_HOST = '%s', MASTER_PORT = %d, MASTER_USER = '%s',
                MASTER_PASSWORD = %s, MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1;
              START SLAVE"""
                  .formatted(host, port(), Client.USER, programs.quotedPassword()));
        });
  }

  private boolean follows(Assignment assignment) {
    return own().answer().filter(it -> it.follows(assignment.primary().address())).isPresent();
  }

  private void requireContained(Gtid last, String primary) {
    if (!isContained(last, primary)) {
      throw new DivergedException(
          "found %s here, which the primary lacks: run 'ec2cluster rejoin --reclone'"
              .formatted(last.position().text()));
    }
  }

  private boolean isContained(Gtid last, String primary) {
    return last.isIn(Replication.require(programs, programs.to(primary)).get("state"));
  }

  @Override
  public List<Step> verify(Role role, Supplier<Assignment> assignment) {
    return List.of(
        Step.named("see that it is the " + role.label())
            .action(step ->
                step.await(
                    "MariaDB to be the " + role.label(),
                    Duration.ofSeconds(30),
                    () -> role == Role.PRIMARY ? standing().isPrimary() : follows(assignment.get()))));
  }

  /** MariaDB would discard what it has received and not applied. */
  @Override
  public List<Step> promote(Supplier<Assignment> assignment) {
    return List.of(
        noting(Role.PRIMARY),
        Step.named("apply the rest and accept writes")
            .doneIf(() -> standing().isPrimary())
            .action(step -> {
              sql("STOP SLAVE IO_THREAD");
              step.await(
                  "MariaDB to apply what it has received",
                  Server.PATIENCE,
                  () -> own().answer().filter(it -> it.standing().backlog() == 0).isPresent());
              sql("STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0");
            }));
  }

  @Override
  public List<Step> demote(Supplier<Assignment> assignment) {
    return List.of(noting(Role.REPLICA));
  }

  /** A crashed server does not say how far it got, so it gets a fresh copy. */
  @Override
  public List<Step> rejoin(Supplier<Assignment> assignment, Rejoining how) {
    if (!how.reclone()) {
      return demote(assignment);
    }
    Step aside =
        Step.named("put diverged data aside")
            .doneIf(() -> Files.notExists(server.folder()) || mayStay(assignment.get()))
            .action(step -> {
              Path kept = Path.of(server.folder() + ".old-" + step.time().now().getEpochSecond());
              OwnedFiles.rename(server.folder(), kept);
              step.note("what only this node had is in " + kept + ": delete that when you like");
            });
    return List.of(aside, prepare(Role.REPLICA, assignment).getFirst(), noting(Role.REPLICA));
  }

  private boolean mayStay(Assignment assignment) {
    String primary = assignment.primary().address();
    return server.finalTransaction().filter(last -> isContained(last, primary)).isPresent();
  }

  @Override
  public List<Step> stop() {
    return List.of(
        Step.named("stop MariaDB")
            .doneIf(() -> server.process().isEmpty())
            .action(step -> server.stop(programs, step)));
  }

  @Override
  public List<String> killCommand() {
    return ServerKill.command(server.folder(), List.of("mariadbd"));
  }

  @Override
  public boolean hasCrashed() {
    return server.hasCrashed();
  }

  @Override
  public Standing standing() {
    if (server.process().isPresent()) {
      return Standing.of(own().map(Replication::standing));
    }
    return new Standing(
        Standing.Answer.NO,
        Optional.empty(),
        Optional.empty(),
        server.finalTransaction().map(Gtid::position),
        Optional.empty(),
        Optional.empty(),
        "MariaDB does not run");
  }

  @Override
  public Standing standingOf(Member member) {
    return Standing.of(Replication.ask(programs, programs.to(member.host())).map(Replication::standing));
  }

  /** The primary knows only who they are, ID@ADDRESS, so each is asked how far it is. */
  @Override
  public List<Follower> followers() {
    List<Map<String, String>> logs = sql("SHOW BINARY LOGS");
    List<Follower> followers = new ArrayList<>();
    for (Map<String, String> row : sql("SHOW SLAVE HOSTS")) {
      String[] name = row.get("Host").split("@");
      Replication.ask(programs, programs.to(name[name.length - 1]))
          .answer()
          .map(replica -> OptionalLong.of(replica.lacks(logs)))
          .map(lag -> new Follower(name[0], true, "replicating", false, lag, Optional.empty()))
          .ifPresent(followers::add);
    }
    return followers;
  }

  @Override
  public Optional<String> unfitForReaders() {
    return standing().unfit();
  }

  private Step noting(Role role) {
    return Step.named("note the role " + role.label())
        .doneIf(() -> server.madeFor().equals(Optional.of(role)))
        .action(step -> server.note(role));
  }

  private Reply<Replication> own() {
    return Replication.ask(programs, programs.to(server));
  }

  private List<Map<String, String>> sql(String statements) {
    return programs.require(programs.to(server), statements);
  }
}
