package io.ec2cluster.internal.os.tls;

import io.ec2cluster.internal.os.inspections.CertificatePair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * What a client of the servers needs.
 *
 * @param trusted the authorities that sign the servers' certificates
 * @param own what it shows to a server that asks for a certificate
 */
public record ClientCredentials(List<X509Certificate> trusted, Optional<CertificatePair> own) {
  public ClientCredentials {
    trusted = List.copyOf(trusted);
  }
}
