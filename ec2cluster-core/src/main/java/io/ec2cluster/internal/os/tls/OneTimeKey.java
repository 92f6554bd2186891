package io.ec2cluster.internal.os.tls;

import com.google.common.hash.Hashing;
import io.ec2cluster.internal.os.inspections.CertificatePair;
import io.ec2cluster.spi.Commands;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A key for one TLS connection between two nodes, which need no authority for it. Each node learns
 * the other's fingerprint by a way that it trusts. The key stays in memory.
 */
public final class OneTimeKey {
  private final CertificatePair pair;

  private OneTimeKey(CertificatePair pair) {
    this.pair = pair;
  }

  /** Makes a key, and has {@code openssl} wrap it in a certificate. */
  public static OneTimeKey create(Commands commands, Instant now) throws InterruptedException {
    Openssl.Request request =
        new Openssl.Request("/O=ec2cluster", now, now.plus(Duration.ofDays(1)));
    return new OneTimeKey(
        new Pem(new Openssl(commands).authority(request).reveal()).pair().orElseThrow());
  }

  /** The SHA-256 of the public key. */
  public String fingerprint() {
    return fingerprintOf(pair.certificate());
  }

  private static String fingerprintOf(X509Certificate certificate) {
    return Hashing.sha256().hashBytes(certificate.getPublicKey().getEncoded()).toString();
  }

  /** Presents this key, and trusts only a peer whose fingerprint passes the test. */
  public SSLContext trusting(Predicate<String> fingerprint) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          KeyStores.presenting(List.of(pair.certificate()), pair.key()),
          new TrustManager[] {new Pinning(fingerprint)},
          null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("setting TLS up with a fresh key", impossible);
    }
  }

  private record Pinning(Predicate<String> fingerprint) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (!fingerprint.test(fingerprintOf(chain[0]))) {
        throw new CertificateException("the other side has another key than the one it announced");
      }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
