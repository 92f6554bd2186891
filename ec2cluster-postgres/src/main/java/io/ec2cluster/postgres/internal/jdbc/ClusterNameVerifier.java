package io.ec2cluster.postgres.internal.jdbc;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.postgresql.ssl.PGjdbcHostnameVerifier;
import org.postgresql.util.ObjectFactory;

/**
 * With {@code sslmode=verify-full}, accepts a certificate for a host of the driver's URL as well as
 * one for the node's address, which is all that pgjdbc knows. The comparison is left to pgjdbc, or
 * to the application's own verifier.
 */
public final class ClusterNameVerifier implements HostnameVerifier {
  static final String PROPERTY = "sslhostnameverifier";
  private static final String HOSTS = "ec2cluster.hosts";
  private static final String DELEGATE = "ec2cluster." + PROPERTY;

  private final List<String> hosts;
  private final HostnameVerifier delegate;

  /** pgjdbc calls it with the connection's properties (MakeSSL.verifyPeerName). */
  public ClusterNameVerifier(Properties info) throws ReflectiveOperationException, SQLException {
    this.hosts = List.of(info.getProperty(HOSTS).split(","));
    this.delegate =
        ObjectFactory.instantiate(
            HostnameVerifier.class, info.getProperty(DELEGATE), info, false, null);
  }

  /** Puts it before the verifier that these properties name. */
  static void install(Properties info, List<String> hosts) {
    info.setProperty(DELEGATE, info.getProperty(PROPERTY, PGjdbcHostnameVerifier.class.getName()));
    info.setProperty(HOSTS, String.join(",", hosts));
    info.setProperty(PROPERTY, ClusterNameVerifier.class.getName());
  }

  @Override
  public boolean verify(String node, SSLSession session) {
    // The likely name first, because pgjdbc logs each mismatch as severe.
    return Stream.concat(hosts.stream(), Stream.of(node))
        .sorted(Comparator.comparing(name -> !isListed(name, session)))
        .anyMatch(name -> delegate.verify(name, session));
  }

  private static boolean isListed(String name, SSLSession session) {
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      Collection<List<?>> listed = certificate.getSubjectAlternativeNames();
      return listed == null
          ? certificate.getSubjectX500Principal().getName().contains(name)
          : listed.stream()
              .map(entry -> String.valueOf(entry.get(1)))
              .anyMatch(pattern -> PGjdbcHostnameVerifier.INSTANCE.verifyHostName(name, pattern));
    } catch (SSLPeerUnverifiedException | CertificateParsingException unreadable) {
      return false;
    }
  }
}
