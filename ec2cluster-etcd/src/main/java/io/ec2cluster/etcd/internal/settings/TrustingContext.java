package io.ec2cluster.etcd.internal.settings;

import io.ec2cluster.internal.os.inspections.CertificatePair;
import io.ec2cluster.internal.os.tls.ClientCredentials;
import io.ec2cluster.internal.os.tls.KeyStores;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A client's TLS context, which is made again when its credentials change. Thread-safe. */
final class TrustingContext implements Supplier<SSLContext> {
  private final Supplier<ClientCredentials> credentials;
  private ClientCredentials used;
  private SSLContext context;

  TrustingContext(Supplier<ClientCredentials> credentials) {
    this.credentials = credentials;
    this.used = credentials.get();
    this.context = of(used);
  }

  @Override
  public synchronized SSLContext get() {
    ClientCredentials now = credentials.get();
    if (!now.trusted().isEmpty() && !now.equals(used)) {
      used = now;
      context = of(now);
    }
    return context;
  }

  private static SSLContext of(ClientCredentials credentials) {
    Optional<CertificatePair> own = credentials.own();
    try {
      SSLContext made = SSLContext.getInstance("TLS");
      made.init(
          own.isPresent()
              ? KeyStores.presenting(List.of(own.get().certificate()), own.get().key())
              : null,
          KeyStores.trusting(credentials.trusted()),
          null);
      return made;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("making a TLS context", impossible);
    }
  }
}
