package io.ec2cluster.etcd.internal.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks a member's certificate as usual: who has signed it, and whether it is valid for the host
 * that was called. There is one exception: while this node's etcd listens only on the loopback
 * interface, its certificate need not name that address. It must then be valid for the node's own
 * address.
 */
final class MemberTrustManager extends X509ExtendedTrustManager {
  /** Where {@code etcd run} makes its etcd listen before the cluster has formed. */
  private static final String HIDDEN = "127.0.0.1";

  private final X509ExtendedTrustManager ordinary;
  private final String self;

  /**
   * Makes a check.
   *
   * @param ordinary checks chain and name
   * @param self this node's address
   */
  MemberTrustManager(X509ExtendedTrustManager ordinary, String self) {
    super();
    this.ordinary = ordinary;
    this.self = self;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (HIDDEN.equals(engine.getPeerHost())) {
      checkHidden(chain, authType);
    } else {
      ordinary.checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    if (socket instanceof SSLSocket secure
        && HIDDEN.equals(secure.getHandshakeSession().getPeerHost())) {
      checkHidden(chain, authType);
    } else {
      ordinary.checkServerTrusted(chain, authType, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    ordinary.checkServerTrusted(chain, authType);
  }

  private void checkHidden(X509Certificate[] chain, String authType) throws CertificateException {
    // Without a connection, this method does not check the name.
    ordinary.checkServerTrusted(chain, authType);
    CertificateNames names = CertificateNames.of(chain[0]);
    if (!names.covers(self) && !names.covers(HIDDEN)) {
      throw new CertificateException(
          "the certificate of what listens at %s is for %s, expected this node's address %s"
              .formatted(HIDDEN, names, self));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    ordinary.checkClientTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    ordinary.checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    ordinary.checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return ordinary.getAcceptedIssuers();
  }
}
