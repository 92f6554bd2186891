package io.ec2cluster.postgres;

import com.google.common.base.Suppliers;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.inspections.DiskSpace;
import io.ec2cluster.internal.os.inspections.ListeningPort;
import io.ec2cluster.postgres.internal.access.ApplicationAccessInspection;
import io.ec2cluster.postgres.internal.access.UsersAndDatabases;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.format.PostgresLayout;
import io.ec2cluster.postgres.internal.pooler.BuiltInPooler;
import io.ec2cluster.postgres.internal.pooler.ConfiguredPgBouncer;
import io.ec2cluster.postgres.internal.replication.DurabilitySettings;
import io.ec2cluster.postgres.internal.replication.UnloggedTables;
import io.ec2cluster.postgres.internal.server.ProgramSearch;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsFileChecks;
import io.ec2cluster.postgres.internal.steps.BootGuardSteps;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The checks of {@code doctor} for this node's server. */
final class PostgresInspections {
  private static final String PROGRAMS = "programs";

  /** A WAL segment has 16 MiB, and a checkpoint keeps several. */
  private static final DataSize NEEDED = DataSize.parse("256MiB");

  private final OperationContext context;
  private final Machine machine;
  private final Supplier<Server> server;

  PostgresInspections(OperationContext context, Machine machine) {
    PostgresSettings settings = context.settings(PostgresSettings.class);
    this.context = context;
    this.machine = machine;
    this.server = Suppliers.memoize(() -> PostgresNode.server(context, settings, machine));
  }

  List<Inspection> all() {
    List<Inspection> all = new ArrayList<>(ofServer());
    all.add(check("certificates", here -> () -> new TlsFileChecks(here).finding()));
    all.add(check("settings", here -> () -> settings(here)));
    all.add(check("pgbouncer", here -> () -> ConfiguredPgBouncer.finding(here)));
    if (context.settings(PostgresSettings.class).pooler()) {
      all.add(check("pooler", here -> () -> BuiltInPooler.finding(here)));
    }
    if (context.settings().backup().to().isPresent()) {
      all.add(
          Inspection.of(
              "backups",
              "see the setting backup; the permissions for S3 are in /usr/share/ec2cluster/iam/backup.json",
              server,
              PROGRAMS,
              here -> new PostgresBackups(server)::inspect));
    }
    return all;
  }

  private List<Inspection> ofServer() {
    return List.of(
        new Inspection(
            PROGRAMS,
            "install PostgreSQL 11 or newer, or set postgres.bin-directory",
            this::programs),
        check("data", here -> () -> data(here)),
        check("space for data", PostgresInspections::space),
        check("port", PostgresInspections::port),
        check("local access", here -> () -> access(here)),
        check(
            "applications",
            here -> () -> new ApplicationAccessInspection(here).finding(asks(here))),
        check("users and databases", here -> () -> new UsersAndDatabases(here).finding(asks(here))),
        Inspection.of(
            "start at boot",
            "run 'ec2cluster init', which writes the guard",
            server,
            PROGRAMS,
            here -> new BootGuardSteps(here).inspection().look()));
  }

  private Inspection check(String subject, Function<Server, Inspection.Look> look) {
    return Inspection.of(subject, "", server, PROGRAMS, look);
  }

  private Finding programs() throws InterruptedException {
    PostgresLayout layout = server.get().layout();
    ProgramSearch.Found binaries =
        new ProgramSearch(machine, context.commands(), layout.user()).of(layout.binDirectory());
    return Finding.ok(binaries + ", run as user '" + layout.user() + "'");
  }

  private Finding data(Server here) throws InterruptedException {
    String found =
        new PostgresNode(context, context.settings(PostgresSettings.class), machine)
            .data()
            .description();
    Optional<String> unlogged = asks(here) ? new UnloggedTables(here).warning() : Optional.empty();
    return unlogged
        .map(loss -> Finding.warning(loss, "find them in pg_class, by relpersistence = 'u'"))
        .orElse(Finding.ok(found));
  }

  private static Inspection.Look space(Server server) {
    return DiskSpace.inspection("", server.layout().dataDirectory(), NEEDED).look();
  }

  /** Another tool's pg_hba.conf may have no line for the server's own user. */
  private Finding access(Server here) throws InterruptedException {
    String user = here.layout().user();
    if (here.processes().postmaster().isEmpty()) {
      return Finding.notChecked("no server runs");
    }
    if (!asks(here)) {
      return Finding.notChecked("only root and '" + user + "' can ask the server");
    }
    here.sql().requireAccess();
    return Finding.ok("the running server lets '" + user + "' in by its Unix socket");
  }

  private boolean asks(Server here) {
    return here.processes().postmaster().isPresent()
        && (machine.privileged() || machine.user().equals(here.layout().user()));
  }

  private static Inspection.Look port(Server server) {
    return ListeningPort.inspection(
            "", "postgres.port", () -> server.layout().port(), () -> server.processes().all())
        .look();
  }

  /** A running server is asked, because not every setting is in a file. */
  private Finding settings(Server here) {
    Set<String> found = new LinkedHashSet<>();
    if (here.processes().postmaster().isPresent()) {
      Member self =
          new Member(here.instanceId(), here.serverSettings().ownHost(), here.layout().port());
      new DurabilitySettings(here).of(self).forEach(caveat -> found.add(caveat.text()));
    }
    Map<String, String> inFiles = new HashMap<>(here.config().userValues());
    inFiles.putAll(here.settings().settings());
    found.addAll(DurabilitySettings.weakening(inFiles, context.settings()));
    return found.isEmpty()
        ? Finding.ok("none puts commits or failover at risk")
        : Finding.warning(String.join("; ", found), "correct them, then run 'ec2cluster reload'");
  }
}
