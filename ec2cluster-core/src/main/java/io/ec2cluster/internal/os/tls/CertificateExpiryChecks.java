package io.ec2cluster.internal.os.tls;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.os.inspections.CertificatePair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** The health checks of certificates that the user supplies. */
public final class CertificateExpiryChecks {
  private CertificateExpiryChecks() {}

  /**
   * The findings about a server's certificate and its chain.
   *
   * @param what names them in the messages
   */
  public static List<HealthFinding> ofChain(String what, List<X509Certificate> chain, Instant now) {
    return findings(what, chain, Math.min(1, chain.size()), now);
  }

  /** A file of authorities may keep expired ones beside those in use. */
  public static List<HealthFinding> ofAuthorities(
      String what, List<X509Certificate> authorities, Instant now) {
    return findings(what, authorities, authorities.size(), now);
  }

  /** It is a problem if none of so many leading certificates is valid. */
  private static List<HealthFinding> findings(
      String what, List<X509Certificate> all, int leading, Instant now) {
    List<String> invalid =
        all.stream()
            .limit(leading)
            .flatMap(one -> CertificatePair.outOfTerm(one, now).stream())
            .toList();
    if (leading > 0 && invalid.size() == leading) {
      return List.of(HealthCheck.CERTIFICATE_INVALID.saying(what + " " + invalid.get(0)));
    }
    return all.stream()
        .flatMap(one -> CertificatePair.ending(one, now).stream())
        .limit(1)
        .map(why -> HealthCheck.CERTIFICATE_EXPIRING.saying(what + " " + why))
        .toList();
  }
}
