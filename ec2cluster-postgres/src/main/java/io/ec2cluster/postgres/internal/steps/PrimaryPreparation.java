package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.WalReserve;
import io.ec2cluster.postgres.internal.data.DebianDefaultCluster;
import io.ec2cluster.postgres.internal.data.StagedDataDirectory;
import io.ec2cluster.postgres.internal.replication.FirstStart;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Prepares a node to start as primary. */
public final class PrimaryPreparation {
  private static final List<String> INITDB_DEFAULTS =
      List.of("--encoding=UTF8", "--locale=C.UTF-8");

  /** Earlier versions of initdb lack this option, and have no checksums anyway (release notes). */
  private static final String NO_CHECKSUMS = "--no-data-checksums";

  private static final int CHECKSUMS_BY_DEFAULT = 18;

  private final Server server;
  private final Supplier<Assignment> assignment;

  public PrimaryPreparation(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>(new DebianDefaultCluster(server).steps());
    steps.add(
        Step.named("make the data directory")
            .description(description())
            .neededIf(() -> server.data().isEmpty())
            .action(this::makeData));
    steps.addAll(new WalReserve(server).releasing());
    steps.addAll(new SettingsSteps(server, Role.PRIMARY, assignment).steps());
    steps.addAll(new FirstStart(server).preparation());
    if (new PgBackRest(server).isOn()) {
      steps.add(new PostgresBackups(() -> server).preparation());
    }
    steps.add(new BootGuardSteps(server).step());
    return List.copyOf(steps);
  }

  private String description() {
    boolean backup = !server.settings().bootstrapCommand().isEmpty();
    return "Make "
        + server.data().path()
        + (backup ? " with " + server.settings().bootstrapCommand().get(0) : " with initdb")
        + ", only if it is empty and this node founds the cluster";
  }

  private void makeData(StepContext step) throws InterruptedException {
    if (!assignment.get().founding()) {
      throw new RefusedException(
          server.data().path()
              + " is empty, and this node does not found the cluster: an empty primary would take"
              + " the place of data that was published. Restore the data, or see 'ec2cluster lease"
              + " refound'");
    }
    if (server.settings().standby().isPresent()) {
      throw new RefusedException(
          "postgres.standby is set, and backup.to shows that this cluster has taken writes: run 'ec2cluster restore --to latest', or 'ec2cluster standby start'");
    }
    StagedDataDirectory fresh = new StagedDataDirectory(server);
    if (!server.settings().bootstrapCommand().isEmpty()) {
      fresh.make(directory -> fresh.bootstrap(directory, step));
    } else if (server.settings().initdb()) {
      fresh.make(this::initdb);
    } else {
      throw new RefusedException(
          server.data().path()
              + " is empty and postgres.initdb is false: put the data there, or name a"
              + " postgres.bootstrap-command that does");
    }
    server.settings().pgbouncer().values().stream()
        .filter(pooler -> pooler.includeFile().isEmpty())
        .flatMap(pooler -> pooler.host().stream())
        .map(
            "warning: the agent will send the clients of the PgBouncer at %s to this new cluster. If they still use another one, as before a migration, remove it from postgres.pgbouncer before you start the agents"
                ::formatted)
        .forEach(step::note);
  }

  private void initdb(Path directory) throws InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of("-D", directory.toString(), "--auth-local=peer", "--auth-host=scram-sha-256"));
    List<String> given = server.settings().initdbArgs();
    arguments.addAll(given.isEmpty() ? INITDB_DEFAULTS : given);
    if (!given.contains(NO_CHECKSUMS)) {
      arguments.add("--data-checksums");
    } else if (server.layout().version() < CHECKSUMS_BY_DEFAULT) {
      arguments.removeIf(NO_CHECKSUMS::equals);
    }
    Command initdb = server.programs().command("initdb", arguments).within(server.startTimeout());
    server.programs().require(initdb, "initdb (its arguments: postgres.initdb-args)");
  }
}
