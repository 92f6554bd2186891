package io.ec2cluster.redis;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.inspections.DiskSpace;
import io.ec2cluster.internal.os.inspections.ListeningPort;
import io.ec2cluster.redis.internal.backup.SnapshotBackups;
import io.ec2cluster.redis.internal.connection.TlsInspection;
import io.ec2cluster.redis.internal.format.RedisLayout;
import io.ec2cluster.redis.internal.replication.WriteSafety;
import io.ec2cluster.redis.internal.server.ApplicationUsers;
import io.ec2cluster.redis.internal.server.ClientGate;
import io.ec2cluster.redis.internal.server.ClusterCertificate;
import io.ec2cluster.redis.internal.server.PasswordGuard;
import io.ec2cluster.redis.internal.server.ProgramSearch;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.redis.internal.server.UnsavedChanges;
import io.ec2cluster.redis.internal.steps.BootGuardSteps;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The checks of {@code doctor} for this node's server. */
final class RedisInspections {
  private static final String PROGRAM = "program";
  private static final String PASSWORD = "password";

  /** Enough for a small server. To save its memory, a server needs as much space as memory. */
  private static final DataSize NEEDED = DataSize.parse("64MiB");

  private final OperationContext context;
  private final Machine machine;
  private final Supplier<Server> server;

  RedisInspections(OperationContext context, Machine machine) {
    RedisSettings settings = context.settings(RedisSettings.class);
    this.context = context;
    this.machine = machine;
    this.server = Suppliers.memoize(() -> RedisNode.server(context, settings, machine));
  }

  List<Inspection> all() {
    List<Inspection> all = new ArrayList<>(ofServer());
    all.add(Inspection.of("settings", "", server, PROGRAM, here -> () -> settings(here)));
    if (ClusterCertificate.isWanted(context.settings(), context.settings(RedisSettings.class))) {
      all.add(
          Inspection.of(
              "certificates",
              "check certificates.authority",
              server,
              PROGRAM,
              here -> new ClusterCertificate(here).find().orElseThrow()::finding));
    } else if (context.settings(RedisSettings.class).tls()) {
      all.add(
          Inspection.of(
              "certificates",
              TlsInspection.FIX,
              server,
              PROGRAM,
              here -> new TlsInspection(here.tls(), context.time().now())::inspect));
    }
    if (context.settings().backup().to().isPresent()) {
      all.add(
          new Inspection(
              "backups",
              "see the setting backup; the permissions for S3 are in /usr/share/ec2cluster/iam/backup.json",
              new SnapshotBackups(context, server)::inspect));
    }
    return List.copyOf(all);
  }

  private List<Inspection> ofServer() {
    return List.of(
        new Inspection(
            PROGRAM, "install Redis 6.2 or newer, or Valkey, or set redis.program", this::program),
        Inspection.of(PASSWORD, "", server, PROGRAM, here -> () -> password(here)),
        Inspection.of("data", "", server, PROGRAM, here -> () -> data(here)),
        Inspection.of("space for data", "", server, PROGRAM, RedisInspections::space),
        Inspection.of("port", "", server, PROGRAM, RedisInspections::port),
        Inspection.of(
            "start at boot",
            "run 'ec2cluster init', which writes the guard",
            server,
            PROGRAM,
            here -> new BootGuardSteps(here).inspection().look()));
  }

  private Finding program() throws InterruptedException {
    RedisLayout layout = server.get().layout();
    ProgramSearch.Found program =
        new ProgramSearch(machine, context.commands(), layout.user()).of(layout.program());
    return Finding.ok(program + ", run as user '" + layout.user() + "'");
  }

  private static Finding password(Server server) {
    new ApplicationUsers(server).wanted();
    if (!server.access().requirePasswords()) {
      return Finding.ok("none is set: whoever reaches the server may do everything");
    }
    PasswordGuard guard = new PasswordGuard(server);
    if (guard.isAsInstalled()) {
      return Finding.warning(
          "the running server needs no password yet", "run 'ec2cluster init', which sets it");
    }
    List<String> gaps = guard.gaps();
    return gaps.isEmpty()
        ? Finding.ok("the files of the passwords can be used")
        : Finding.problem(
            String.join("; ", gaps),
            "run 'ec2cluster init', which gives the default user the password; give every other"
                + " user one, or switch it off");
  }

  private Finding data(Server server) throws InterruptedException {
    // A running server is asked with the password. Problems with the password are reported by its
    // own check.
    return Inspection.of("", "", server.access()::requirePasswords, PASSWORD, any -> this::data)
        .finding();
  }

  private Finding data() {
    return Finding.ok(
        new RedisNode(context, context.settings(RedisSettings.class), machine)
            .data()
            .description());
  }

  private static Inspection.Look space(Server server) {
    return DiskSpace.inspection("", server.layout().directory(), NEEDED).look();
  }

  private static Inspection.Look port(Server server) {
    return ListeningPort.inspection(
            "", "redis.port", () -> new ClientGate(server).port(), () -> server.processes().all())
        .look();
  }

  /** A running server is asked, because not every setting is in a file. */
  private Finding settings(Server here) {
    if (here.isRunning() && here.ask().isEmpty()) {
      return Finding.notChecked("the running server could not be asked for them");
    }
    List<String> found =
        new ArrayList<>(
            here.isRunning()
                ? new WriteSafety(here)
                    .of(
                        new Member(
                            "this node", here.serverSettings().ownHost(), here.layout().port()))
                : WriteSafety.warnings(here.settings()));
    if (here.isRunning()) {
      try {
        found.addAll(new UnsavedChanges(here).warnings());
      } catch (EnvironmentException refused) {
        return Finding.notChecked("the running server could not be asked for them");
      }
    }
    return found.isEmpty()
        ? Finding.ok("none puts writes or failover at risk")
        : Finding.warning(
            String.join("; ", found),
            "correct what you did not intend, then run 'ec2cluster reload'");
  }
}
