package io.ec2cluster.postgres.internal.health;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.access.UserPasswords;
import io.ec2cluster.postgres.internal.data.Tablespaces;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsFileChecks;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.role.Role;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The health checks that need this node's files. */
public final class LocalChecks {
  private final Server server;

  public LocalChecks(Server server) {
    this.server = server;
  }

  /** None while the server is down. */
  public List<HealthFinding> findings() {
    if (server.processes().postmaster().isEmpty()) {
      return List.of();
    }
    Path data = server.data().path();
    Instant started = Instant.ofEpochMilli(data.resolve("postmaster.pid").toFile().lastModified());
    List<HealthFinding> found = new ArrayList<>(new TlsFileChecks(server).health(started));
    TlsPolicy tls = new TlsPolicy(server);
    tls.whyPlainText()
        .or(tls::whyUnverified)
        .map(HealthCheck.TLS_MISSING::saying)
        .ifPresent(found::add);
    ArchiveCommands archive = new ArchiveCommands(server);
    if (server.data().preparedRole() == Role.PRIMARY) {
      ArchiveBacklogCheck.check(data, started, server.context().time().now())
          .filter(any -> archive.isOn() || archive.ownArchive().isPresent())
          .ifPresent(found::add);
      found.addAll(Interruptible.ask(new UserPasswords(server)::findings));
      if (archive.isOn() && !new Tablespaces(server).local().isEmpty()) {
        found.add(
            HealthCheck.RESTORE_LIMITED.saying(
                "the data has tablespaces, so a restore of the cluster cannot keep the present data aside: plan to use 'restore --discard'"));
      }
    }
    return List.copyOf(found);
  }
}
