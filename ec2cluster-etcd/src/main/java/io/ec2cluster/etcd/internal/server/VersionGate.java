package io.ec2cluster.etcd.internal.server;

import com.google.common.base.Strings;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Starts the previous program while there are members of the previous version, and the new one once
 * that was allowed. So a new node does not bring the new version to a cluster by joining; that is a
 * separate change. The permission is kept in a file, because afterwards the data may be of the new
 * version.
 */
public final class VersionGate implements EtcdProcess.Programs {
  private final Path binary;
  private final Path previous;
  private final EtcdVersion target;
  private final EtcdApi.Access access;
  private final Others others;
  private final Path file;
  private final OwnedFiles files;

  /** Finds the client URLs of the other members. */
  @FunctionalInterface
  public interface Others {
    Collection<String> clientUrls() throws InterruptedException;
  }

  /**
   * Two programs.
   *
   * @param target the version of {@code binary}
   * @param file the file that records that {@code binary} should run
   */
  public VersionGate(
      Path binary,
      Path previous,
      EtcdVersion target,
      EtcdApi.Access access,
      Others others,
      Path file,
      OwnedFiles files) {
    this.binary = binary;
    this.previous = previous;
    this.target = target;
    this.access = access;
    this.others = others;
    this.file = file;
    this.files = files;
  }

  public EtcdVersion target() {
    return target;
  }

  @Override
  public Path choose(EtcdLaunch launch) throws InterruptedException {
    if (isAllowed()) {
      return binary;
    }
    List<EtcdVersion> versions =
        access.statuses(others.clientUrls()).values().stream()
            .map(EtcdStatus::version)
            .map(EtcdVersion::parse)
            .flatMap(Optional::stream)
            .toList();
    // If this node was never allowed to run the new program, its data is of the previous version.
    boolean aloneWithData = versions.isEmpty() && launch.bootstrap().isEmpty();
    if (aloneWithData || versions.stream().anyMatch(found -> found.minor() < target.minor())) {
      return previous;
    }
    allow();
    return binary;
  }

  /** Allows the new program from now on. */
  public void allow() {
    files.write(file, target + "\n");
  }

  private boolean isAllowed() {
    return Strings.nullToEmpty(OwnedFiles.read(file)).strip().equals(target.toString());
  }
}
