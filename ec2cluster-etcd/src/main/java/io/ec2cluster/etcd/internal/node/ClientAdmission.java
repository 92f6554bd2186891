package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.cluster.StampedRecord;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.host.OwnedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** Whom this node's etcd admits, and whether it may start with that. */
public final class ClientAdmission {
  private static final String TURN_ON_TLS =
      "set 'certificates' (in a running cluster, see 'Turn TLS on' in docs/engines/etcd.md)";

  private final NodeFactory factory;
  private final EtcdSettings settings;
  private final boolean tls;

  ClientAdmission(NodeFactory factory, boolean tls) {
    this.factory = factory;
    this.settings = factory.settings();
    this.tls = tls;
  }

  /** Whether clients need a certificate. */
  public boolean demandsCertificates() {
    return tls && settings.clientCertificates().orElse(true);
  }

  /**
   * Checks that plain HTTP leaves this machine only as far as the settings say.
   *
   * @throws UsageException if not
   */
  public void requireProtection() {
    if (tls) {
      return;
    }
    Optional<Boolean> wanted = settings.clientCertificates();
    if (wanted.orElse(false)) {
      throw new UsageException(
          "etcd: client-cert-auth: found true without TLS, which it needs: " + TURN_ON_TLS);
    }
    if (settings.regions().size() > 1 && !settings.plainAcrossRegions()) {
      throw new UsageException(
          "etcd: regions: found %s without TLS, so all data would cross the internet in plain text: %s, or accept that with 'etcd.plain-across-regions: true'"
              .formatted(settings.regions(), TURN_ON_TLS));
    }
    if (wanted.isEmpty() && !factory.address().isLoopbackAddress()) {
      throw new UsageException(
          "etcd has no TLS, so whoever reaches %s could read and delete every key: %s, or accept that with 'etcd.client-cert-auth: false'"
              .formatted(factory.address().getHostAddress(), TURN_ON_TLS));
    }
  }

  /**
   * Checks that the default does not begin to demand certificates of an existing cluster's clients.
   *
   * @throws UsageException if it would
   */
  public void requireNobodyLockedOut(Supplier<Optional<StampedRecord>> stored) {
    if (!tls || settings.clientCertificates().isPresent()) {
      return;
    }
    boolean hasData = factory.ownership().ownData().isPresent();
    boolean safe =
        (hasData && Files.exists(note()))
            || stored.get().map(found -> found.stamp().certified()).orElse(!hasData);
    if (!safe) {
      throw new UsageException(
          "etcd: client-cert-auth: not found, and this cluster's clients may have no certificates, so the default would lock them out. Set it to false on every node. Once all nodes are upgraded and all clients have one ('ec2cluster etcd certificates issue'), set it to true");
    }
  }

  /** Notes the demand on this node too, so that a lost record does not keep it from starting. */
  void remember() {
    if (demandsCertificates()) {
      factory.files().write(note(), "");
    } else {
      OwnedFiles.deleteTree(note());
    }
  }

  private Path note() {
    return factory.nodeFile("certified");
  }
}
