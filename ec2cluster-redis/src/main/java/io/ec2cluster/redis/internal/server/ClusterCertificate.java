package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.os.tls.CertificateFolder;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.internal.os.tls.TlsServer;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** How the server uses its certificate from the cluster's authority. */
public final class ClusterCertificate implements TlsServer {
  private static final String FILE = "tls-cert-file";
  private static final String AUTH_CLIENTS = "tls-auth-clients";

  private final Server server;

  public ClusterCertificate(Server server) {
    this.server = server;
  }

  /** Whether the configuration asks for one, and names no other. */
  public static boolean isWanted(ClusterSettings cluster, RedisSettings settings) {
    return cluster.certificates().isPresent() && settings.tlsCertFile().isEmpty();
  }

  /** Whether the port speaks TLS, with this certificate or with another. */
  public static boolean usesTls(ClusterSettings cluster, RedisSettings settings) {
    return settings.tls() || isWanted(cluster, settings);
  }

  /** The certificate; empty if it is not wanted. */
  public Optional<NodeCertificate> find() {
    return isWanted(server.context().settings(), server.settings())
        ? Optional.of(new NodeCertificate(server.context(), this))
        : Optional.empty();
  }

  /** The server settings for it. By its own default, Redis wants a certificate of each client. */
  Map<String, String> settings() {
    if (find().isEmpty()) {
      return Map.of();
    }
    String pair = folder().pair().toString();
    return ImmutableMap.of(
        "tls-ca-cert-file",
        folder().authorities().toString(),
        FILE,
        pair,
        "tls-key-file",
        pair,
        AUTH_CLIENTS,
        server.serverSettings().ownValue(AUTH_CLIENTS).orElse("no"));
  }

  /** Refuses a running server that was set up without it: its clients would be locked out. */
  public void requireNoSwitch() {
    if (find().isPresent()
        && server.config().isManaged()
        && server.isRunning()
        && !folder().pair().toString().equals(server.inUse().written().get(FILE))) {
      throw new UsageException(
          "certificates: found a server that runs without this setting, expected a stopped one, because its clients and the other members could no longer connect. Remove the setting, or see 'Turn it on in a running cluster' in docs/operate/security.md; nothing was changed");
    }
  }

  @Override
  public CertificateFolder folder() {
    Path include = server.layout().includeFile();
    return new CertificateFolder(
        include.resolveSibling(MoreFiles.getNameWithoutExtension(include) + "-tls"),
        server.files());
  }

  /**
   * The server reads all its TLS files when one of them is set, even to the same path (source,
   * config.c, {@code VOLATILE_CONFIG}).
   */
  @Override
  public void reload() {
    String pair = folder().pair().toString();
    if (!server.isRunning() || !pair.equals(server.inUse().written().get(FILE))) {
      return;
    }
    try (ServerConnection connection = server.open()) {
      connection.ask("CONFIG", "SET", FILE, pair);
    } catch (ServerException refused) {
      throw new EnvironmentException(
          "the server has not read its new certificate: " + refused.text(), refused);
    }
  }
}
