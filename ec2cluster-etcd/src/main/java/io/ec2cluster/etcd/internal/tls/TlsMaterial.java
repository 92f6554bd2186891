package io.ec2cluster.etcd.internal.tls;

import io.ec2cluster.internal.os.tls.KeyStores;
import io.ec2cluster.internal.os.tls.PemFile;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the files of one side.
 *
 * @param chain the certificate, and those that lead to the authority
 * @param authorities the trusted authorities
 */
record TlsMaterial(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {

  TlsMaterial {
    chain = List.copyOf(chain);
    authorities = List.copyOf(authorities);
  }

  /**
   * Reads the files.
   *
   * @throws io.ec2cluster.UsageException if a file cannot be used
   */
  static TlsMaterial read(TlsFiles files) {
    return new TlsMaterial(
        new PemFile(files.certSetting(), files.cert()).certificates(),
        new PemFile(files.keySetting(), files.key()).key(),
        new PemFile(files.caSetting(), files.ca()).certificates());
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  /** Presents the certificate to whoever asks for one. */
  KeyManager[] keyManagers() throws GeneralSecurityException {
    return KeyStores.presenting(chain, key);
  }

  /** Trusts the configured authorities only. */
  X509ExtendedTrustManager trust() throws GeneralSecurityException {
    for (TrustManager manager : KeyStores.trusting(authorities)) {
      if (manager instanceof X509ExtendedTrustManager x509) {
        return x509;
      }
    }
    throw new IllegalStateException("this JDK's PKIX checks no certificates of X.509");
  }
}
