package io.ec2cluster.redis.internal.server;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.tls.CertificateFolder;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * A TLS context that is made again when the cluster's authority has renewed this node's files.
 * Until then it is kept, so that later handshakes are short (RFC 8446, 2.2). Thread-safe.
 */
public final class RenewedContext implements Supplier<SSLContext> {
  private final ClusterCertificate certificate;
  private final Supplier<SSLContext> maker;
  private List<String> texts = List.of();
  private Optional<SSLContext> context = Optional.empty();

  public RenewedContext(Server server, Supplier<SSLContext> maker) {
    this.certificate = new ClusterCertificate(server);
    this.maker = maker;
  }

  @Override
  public synchronized SSLContext get() {
    try {
      List<String> now = certificate.find().isPresent() ? read(certificate.folder()) : List.of();
      // Files that somebody has deleted do not stop the server, and must not hide it from the
      // agent.
      if (context.isEmpty() || !(now.equals(texts) || now.contains(""))) {
        context = Optional.of(maker.get());
        texts = now;
      }
      return context.orElseThrow();
    } catch (UsageException | EnvironmentException unusable) {
      return context.orElseThrow(() -> unusable);
    }
  }

  private static List<String> read(CertificateFolder folder) {
    return List.of(OwnedFiles.read(folder.pair()), OwnedFiles.read(folder.authorities()));
  }
}
