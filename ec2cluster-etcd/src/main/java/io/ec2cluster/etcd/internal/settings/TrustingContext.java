package io.ec2cluster.etcd.internal.settings;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A client's TLS context, which is made again when its authorities change. Thread-safe. */
final class TrustingContext implements Supplier<SSLContext> {
  private final Supplier<List<X509Certificate>> authorities;
  private List<X509Certificate> trusted;
  private SSLContext context;

  TrustingContext(Supplier<List<X509Certificate>> authorities) {
    this.authorities = authorities;
    this.trusted = authorities.get();
    this.context = trusting(trusted);
  }

  @Override
  public synchronized SSLContext get() {
    List<X509Certificate> now = authorities.get();
    if (!now.isEmpty() && !now.equals(trusted)) {
      trusted = now;
      context = trusting(now);
    }
    return context;
  }

  private static SSLContext trusting(List<X509Certificate> certificates) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate certificate : certificates) {
        store.setCertificateEntry("authority-" + store.size(), certificate);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext made = SSLContext.getInstance("TLS");
      made.init(null, trust.getTrustManagers(), null);
      return made;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("making a TLS context", impossible);
    }
  }
}
