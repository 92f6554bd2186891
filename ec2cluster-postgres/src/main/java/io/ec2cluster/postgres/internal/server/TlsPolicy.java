package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.IpAddresses;
import io.ec2cluster.postgres.internal.connection.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How this node's connections use TLS.
 *
 * <p>With {@code certificates} and no {@code postgres.sslmode}, a node verifies the other members,
 * from when a file beside its certificate says that they all have one. Only the authority is
 * checked, which signs for members alone: a member whose address has changed while the secret was
 * out of reach must still get its replicas.
 */
public final class TlsPolicy {
  private final Server server;
  private final ClusterCertificate certificate;

  public TlsPolicy(Server server) {
    this.server = server;
    this.certificate = new ClusterCertificate(server);
  }

  public TlsOptions toMembers() {
    return impliesVerification() && hasBegun() ? verifying() : toItself();
  }

  /** Nobody can come between a node and its own server, so nothing is implied. */
  public TlsOptions toItself() {
    return of(server.settings().sslmode());
  }

  /** For a standby's source, and the cluster that the pooler forwards to. */
  public TlsOptions toOtherCluster() {
    Optional<String> mode = server.settings().foreignSslmode();
    return server
        .settings()
        .foreignSslrootcert()
        .map(TlsOptions::trusting)
        .map(given -> new TlsOptions(mode.or(given::sslmode), given.sslrootcert()))
        .orElseGet(() -> of(mode.or(server.settings()::sslmode)));
  }

  /**
   * Given an authority, libpq also verifies with {@code require} (documentation, "SSL Support"),
   * and would refuse the members that have no such certificate yet.
   */
  private TlsOptions of(Optional<String> mode) {
    TlsOptions bare = new TlsOptions(mode, Optional.empty());
    return bare.verifies() && isWanted() ? new TlsOptions(mode, verifying().sslrootcert()) : bare;
  }

  /** The options that {@code certificates} implies. */
  public TlsOptions verifying() {
    return TlsOptions.trusting(certificate.folder().authorities());
  }

  public boolean impliesVerification() {
    return isWanted() && server.settings().sslmode().isEmpty();
  }

  private boolean isWanted() {
    return ClusterCertificate.isWanted(server.context().settings(), server.settings());
  }

  public boolean hasBegun() {
    return Files.exists(mark());
  }

  /** Call this once the node has its certificate, and all other members have theirs. */
  public void begin() {
    server.files().write(mark(), "");
  }

  public void end() {
    if (hasBegun()) {
      OwnedFiles.deleteTree(mark());
    }
  }

  private Path mark() {
    return certificate.folder().authorities().resolveSibling("verify-members");
  }

  /** Why the members' passwords and data would cross a network in plain text that nobody chose. */
  public Optional<String> whyPlainText() {
    boolean local = IpAddresses.areLoopback(server.serverSettings().listenAddresses());
    return local || server.settings().sslmode().isPresent() || offersTls()
        ? Optional.empty()
        : Optional.of(
            "Postgres has no TLS, so its data crosses the network in plain text: set 'certificates' on every node (docs/operate/security.md), or accept that with 'postgres.sslmode: prefer'");
  }

  private boolean offersTls() {
    return new TlsFileChecks(server).areUsed();
  }

  /** Why this node does not verify the members although it has their authority, and what to do. */
  public Optional<String> whyUnverified() {
    // A user who may not look into the folder cannot tell.
    if (!isWanted()
        || !Files.isReadable(certificate.folder().authorities())
        || toMembers().verifies()) {
      return Optional.empty();
    }
    return Optional.of(
        "Postgres takes any server for a member: once all nodes have the setting 'certificates', %srun 'ec2cluster reload' there"
            .formatted(impliesVerification() ? "" : "remove postgres.sslmode and "));
  }
}
