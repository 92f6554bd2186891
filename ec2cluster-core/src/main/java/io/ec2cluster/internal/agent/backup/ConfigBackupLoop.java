package io.ec2cluster.internal.agent.backup;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.http.Endpoints;
import io.ec2cluster.internal.backup.BackedUpConfig;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.backup.Inventory;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;

/** On the primary: puts each new version of the cluster's configuration into the repository. */
public final class ConfigBackupLoop {
  private static final String SUBJECT = "backing up the configuration";
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final ManagedEngine engine;
  private final Endpoints.Engine node;
  private final AgentLog log;
  private final Time time;

  /** What the repository has got since this node became the primary. */
  private Optional<ConfigVersion> written = Optional.empty();

  private long next;

  public ConfigBackupLoop(ManagedEngine engine, Endpoints.Engine node, AgentLog log, Time time) {
    this.engine = engine;
    this.node = node;
    this.log = log;
    this.time = time;
    this.next = time.nanos();
  }

  public void act() throws InterruptedException {
    if (!node.answers().runsAs(Role.PRIMARY)
        || node.answers().record().filter(node.samples()::isPublished).isEmpty()) {
      written = Optional.empty();
      return;
    }
    Optional<ConfigVersion> wanted = BackedUpConfig.wanted(engine.context());
    if (wanted.equals(written) || time.nanos() - next < 0) {
      return;
    }
    try {
      Optional<BackupRepository> repository = BackupRepository.find(engine.context());
      if (repository.isPresent()) {
        Inventory inventory = repository.get().list();
        // Otherwise the first backup brings it.
        if (!inventory.backups().isEmpty()) {
          BackedUpConfig.update(repository.get(), inventory);
          written = wanted;
          log.clearWarning(SUBJECT);
          return;
        }
      }
    } catch (Ec2ClusterException failed) {
      log.warn(SUBJECT, "not done, will be retried: " + failed.getMessage());
    }
    next = time.nanos() + RETRY.toNanos();
  }
}
