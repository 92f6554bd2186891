package io.ec2cluster.internal.os.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.Collection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Gives certificates and keys to the JDK's TLS, through key stores that stay in memory. */
public final class KeyStores {
  private static final char[] NO_PASSWORD = {};

  private KeyStores() {}

  /** Trusts only these authorities. */
  public static TrustManager[] trusting(Collection<? extends Certificate> authorities)
      throws GeneralSecurityException {
    KeyStore store = empty();
    for (Certificate authority : authorities) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  /** Presents the chain to whoever asks for a certificate. */
  public static KeyManager[] presenting(Collection<? extends Certificate> chain, PrivateKey key)
      throws GeneralSecurityException {
    KeyStore store = empty();
    store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  private static KeyStore empty() throws GeneralSecurityException {
    return KeyStore.Builder.newInstance(
            "PKCS12", null, new KeyStore.PasswordProtection(NO_PASSWORD))
        .getKeyStore();
  }
}
