package io.ec2cluster.redis.internal.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ServerVersion;
import io.ec2cluster.redis.internal.replication.EmptyPrimaryGuard;
import io.ec2cluster.redis.internal.replication.StalePrimaryGuard;
import io.ec2cluster.redis.internal.server.ClientGate;
import io.ec2cluster.redis.internal.server.RuntimeConfig;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.EmptyReturn;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts the server in a role, or changes a running one to that role without a restart. */
public final class StartSteps {
  private final Server server;
  private final Role role;
  private final Supplier<Assignment> assignment;

  public StartSteps(Server server, Role role, Supplier<Assignment> assignment) {
    this.server = server;
    this.role = role;
    this.assignment = assignment;
  }

  public List<Step> steps() {
    return List.of(
        Step.named("start redis")
            .description(
                "Start the server of " + server.layout().directory() + " as " + role.label())
            .doneIf(() -> isAlreadyInRole())
            .action(this::start));
  }

  private boolean isAlreadyInRole() {
    Optional<ServerInfo> info = server.ask();
    if (info.isEmpty() || info.get().role() != role || !isRepointed(info.get())) {
      return false;
    }
    try (ServerConnection connection = server.open()) {
      return !server.demotion().isNoted()
          && new ClientGate(server).isApplied(connection)
          && new RuntimeConfig(connection).differing(server.serverSettings().common()).isEmpty();
    } catch (ServerException notNow) {
      return false;
    }
  }

  private boolean isRepointed(ServerInfo info) {
    return role == Role.PRIMARY || follows(info, assignment.get());
  }

  /** Whether a replica is configured to follow the primary of an assignment. */
  static boolean follows(ServerInfo info, Assignment assignment) {
    return info.get("master_host").equals(assignment.primary().address())
        && info.number("master_port") == assignment.primary().port();
  }

  private void start(StepContext step) throws InterruptedException {
    if (!server.isRunning()) {
      startStopped(step);
      return;
    }
    server.awaitStart(
        step, "the server to answer", () -> server.control().hasAnswered() || !server.isRunning());
    if (role == Role.PRIMARY) {
      server.demotion().revert(step);
    }
    if (role == Role.PRIMARY && server.ask().map(ServerInfo::role).orElse(role) == Role.REPLICA) {
      throw new RefusedException(
          "the server of "
              + server.layout().directory()
              + " runs as a replica: it becomes a primary by 'ec2cluster promote' and not by init");
    }
    repoint(step);
  }

  /** Starts a stopped server. */
  void startStopped(StepContext step) throws InterruptedException {
    startWith(step, () -> new StalePrimaryGuard(server).findRefusal(List.of()));
  }

  void startWith(StepContext step, Supplier<Optional<String>> outdated)
      throws InterruptedException {
    if (role == Role.PRIMARY) {
      requireData(outdated);
      server.config().override(Map.of());
    }
    boolean lossy = role == Role.PRIMARY && server.lastRun().hasCrashed() && server.mayLackWrites();
    String files = server.persistence().description();
    server.control().start(step);
    server.ask().ifPresent(info -> ServerVersion.of(info).require());
    if (lossy) {
      step.note("started after a crash (" + files + "): writes that were not on disk are lost");
    }
    KeepData keep = new KeepData(server);
    if (role == Role.REPLICA && keep.isNeeded() && !isAlive(server, assignment.get().primary())) {
      keep.keep(step);
    }
  }

  /** Whether a primary answers, if only with a refusal. */
  static boolean isAlive(Server server, PrimaryLocation primary) {
    return server.reply(Members.of(primary)).isAlive();
  }

  /** Checked before every start: replicas give up their data for whatever their primary has. */
  void requireData(Supplier<Optional<String>> outdated) {
    if (assignment.get().founding()) {
      return;
    }
    Optional<String> refusal =
        server.persistence().isEmpty()
            ? Optional.of(new EmptyPrimaryGuard(server).evaluate())
                .filter(outcome -> !outcome.harmless())
                .map(EmptyReturn::reason)
            : outdated.get();
    if (refusal.isPresent()) {
      throw new RefusedException(refusal.get());
    }
  }

  /** Makes a running server apply its settings and follow its primary. */
  void repoint(StepContext step) throws InterruptedException {
    List<String> waiting;
    try (ServerConnection connection = server.open()) {
      ServerVersion.of(connection.info()).require();
      waiting = new RuntimeConfig(connection).apply(server.serverSettings().common());
      if (waiting.isEmpty()) {
        new ClientGate(server).apply(connection);
        follow(connection);
        server.demotion().finish(connection);
      }
    } catch (ServerException refused) {
      throw new EnvironmentException(refused.text(), refused);
    }
    if (!waiting.isEmpty()) {
      restart(waiting, step);
    }
  }

  private void restart(List<String> waiting, StepContext step) throws InterruptedException {
    if (role == Role.PRIMARY && assignment.get().primary().publishedAt().isPresent()) {
      step.note(
          "these settings wait for a new start of the server, which is left to you, because this is"
              + " the published primary: "
              + String.join(", ", waiting));
      return;
    }
    step.progress("a new start is needed for: " + String.join(", ", waiting));
    new StopSteps(server).stopAndProve(step);
    startStopped(step);
  }

  private void follow(ServerConnection connection) throws ServerException {
    if (role == Role.PRIMARY || follows(connection.info(), assignment.get())) {
      return;
    }
    connection.ask(
        "REPLICAOF",
        assignment.get().primary().address(),
        String.valueOf(assignment.get().primary().port()));
  }
}
