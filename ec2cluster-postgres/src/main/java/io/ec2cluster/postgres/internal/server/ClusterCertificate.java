package io.ec2cluster.postgres.internal.server;

import com.google.common.collect.ImmutableMap;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.commands.certificates.CertificateOperations;
import io.ec2cluster.internal.os.tls.CertificateFolder;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.internal.os.tls.TlsServer;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How the server uses its certificate from the cluster's authority. */
public final class ClusterCertificate implements TlsServer {
  private static final String FILE = "ssl_cert_file";

  private final Server server;

  public ClusterCertificate(Server server) {
    this.server = server;
  }

  /** Whether the configuration asks for one, and names no other. */
  public static boolean isWanted(ClusterSettings cluster, PostgresSettings settings) {
    return cluster.certificates().isPresent() && !settings.settings().containsKey(FILE);
  }

  public static List<String> warnings(ClusterSettings cluster, PostgresSettings settings) {
    return CertificateOperations.overriddenBy(
        "postgres.settings." + FILE, settings.settings().containsKey(FILE), cluster);
  }

  /** The certificate; empty if it is not wanted. */
  public Optional<NodeCertificate> find() {
    return isWanted(server.context().settings(), server.settings())
        ? Optional.of(new NodeCertificate(server.context(), this))
        : Optional.empty();
  }

  /** The server settings for it. */
  public Map<String, String> settings() {
    String pair = folder().pair().toString();
    return find().isPresent()
        ? ImmutableMap.of("ssl", "on", FILE, pair, "ssl_key_file", pair)
        : Map.of();
  }

  /** Call this before the server starts, or connects to another. */
  public void provide(StepContext step) throws InterruptedException {
    if (find().isPresent()) {
      find().orElseThrow().provide(step);
    }
  }

  /** Beside the data, so that no backup or replica gets the key. */
  @Override
  public CertificateFolder folder() {
    Path data = server.layout().dataDirectory();
    return new CertificateFolder(
        data.resolveSibling(data.getFileName() + ".ec2cluster-tls"), server.files());
  }

  /** After a crash the server starts with the settings that last worked, which may be older. */
  @Override
  public boolean needsFiles() {
    return folder().pair().toString().equals(server.inUse().values().get(FILE));
  }

  @Override
  public void reload() throws InterruptedException {
    if (server.processes().postmaster().isPresent()) {
      server.control().reload();
    }
  }
}
