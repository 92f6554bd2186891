package io.ec2cluster.etcd.internal.settings;

import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdGateway;
import io.ec2cluster.etcd.internal.api.GatewayLink;
import io.ec2cluster.etcd.internal.api.GatewayLogin;
import io.ec2cluster.etcd.internal.api.GatewaySnapshots;
import io.ec2cluster.etcd.internal.tls.TlsContext;
import io.ec2cluster.etcd.internal.tls.TlsSettings;
import io.ec2cluster.spi.OperationContext;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** How members are called: with which certificates, and as which user. */
public final class MemberAccess {
  private final Time time;
  private final Consumer<String> reporter;
  private final EtcdSettings settings;
  private final ClusterCertificate certificate;

  public MemberAccess(OperationContext context, EtcdSettings settings) {
    this.time = context.time();
    this.reporter = message -> context.progress().progress(message);
    this.settings = settings;
    this.certificate = new ClusterCertificate(context);
  }

  /**
   * Access to the members.
   *
   * @param api their API
   * @param snapshots their snapshots
   */
  public record Clients(EtcdApi.Access api, GatewaySnapshots snapshots) {}

  /**
   * Opens the access.
   *
   * @param self this node's address, if it is a member or should become one
   * @throws UsageException if certificates or keys cannot be used
   */
  public Clients open(Optional<String> self) {
    GatewayLink link =
        certificate.isWanted()
            ? GatewayLink.over(new TrustingContext(certificate.credentials()))
            : certificate.tls().map(tls -> link(tls, self)).orElseGet(this::plain);
    Optional<GatewayLogin.User> user =
        settings.auth().map(auth -> new GatewayLogin.User(auth.user(), auth.password()));
    GatewayLogin login = new GatewayLogin(user, time, reporter);
    return new Clients(
        EtcdGateway.access(time, link, login), new GatewaySnapshots(link, login, time));
  }

  /** The context with which a member calls another's peer port; empty without TLS. */
  public Supplier<Optional<SSLContext>> peerContext() {
    if (!certificate.usesTls()) {
      return Optional::empty;
    }
    TlsSettings tls = certificate.tls().orElseThrow();
    TlsSettings peer =
        new TlsSettings(
            tls.peerCert().orElse(tls.cert()),
            tls.peerKey().orElse(tls.key()),
            tls.peerCa().orElse(tls.ca()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(true));
    // The context for clients reports what is wrong with any of the files.
    TlsContext context = new TlsContext(peer, Optional.empty(), time, message -> {});
    return () -> Optional.of(context.current());
  }

  private GatewayLink plain() {
    if (settings.auth().isPresent()) {
      reporter.accept("etcd: auth is set and etcd: tls is not: the password passes in plain text");
    }
    return GatewayLink.plain();
  }

  private GatewayLink link(TlsSettings tls, Optional<String> self) {
    TlsContext context = new TlsContext(tls, self, time, reporter);
    // etcd, embed: once etcd requires a login, the gateway answers 401 to a certificate with a
    // common name.
    if (tls.demandsCertificates() && settings.auth().isPresent() && context.namesSomebody()) {
      throw new UsageException(
          "etcd: tls: cert: %s has a common name (CN), and with client-cert-auth and auth etcd's gateway refuses whoever shows one: use a certificate without it (openssl: -subj /O=NAME)"
              .formatted(tls.cert()));
    }
    return GatewayLink.over(context::current);
  }
}
