package io.ec2cluster.etcd.internal.tls;

import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.settings.SettingProblems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The section {@code etcd: tls}. If it is set, nothing is sent in plain text. */
public record TlsSettings(
    @Setting("PEM file of this node's certificate, with those that lead to the authority")
        Path cert,
    @Setting("PEM file of its private key") Path key,
    @Setting("PEM file of the authorities that sign the members' certificates") Path ca,
    @Setting("the certificate among the members; default: cert") Optional<Path> peerCert,
    @Setting("its private key; default: key") Optional<Path> peerKey,
    @Setting("the authorities that sign the certificates among the members; default: ca")
        Optional<Path> peerCa,
    @Setting("the same as etcd.client-cert-auth") Optional<Boolean> clientCertAuth) {
  /** Refuses a certificate without its key, and the other way round. */
  public TlsSettings {
    SettingProblems found = new SettingProblems();
    if (peerCert.isPresent() && peerKey.isEmpty()) {
      found.add("peer-key", "not found beside peer-cert, expected the key of that certificate");
    }
    if (peerKey.isPresent() && peerCert.isEmpty()) {
      found.add("peer-cert", "not found beside peer-key, expected the certificate of that key");
    }
    found.throwIfAny();
  }

  /** Whether clients need a certificate of the authorities. */
  public boolean demandsCertificates() {
    return clientCertAuth.orElse(true);
  }

  /** The same files, with another choice. */
  public TlsSettings withClientCertAuth(Optional<Boolean> choice) {
    return new TlsSettings(cert, key, ca, peerCert, peerKey, peerCa, choice);
  }

  /**
   * etcd's arguments for TLS (etcd documentation, "Transport security model"). Members always ask
   * each other for certificates. etcd asks clients for one as soon as it has {@code
   * --trusted-ca-file}, so this argument is only given if they need one.
   */
  public List<String> arguments() {
    TlsFiles peer = TlsFiles.peer(this);
    List<String> arguments = new ArrayList<>();
    arguments.add("--cert-file=" + cert);
    arguments.add("--key-file=" + key);
    if (demandsCertificates()) {
      arguments.add("--client-cert-auth");
      arguments.add("--trusted-ca-file=" + ca);
    }
    arguments.add("--peer-cert-file=" + peer.cert());
    arguments.add("--peer-key-file=" + peer.key());
    arguments.add("--peer-trusted-ca-file=" + peer.ca());
    arguments.add("--peer-client-cert-auth");
    return List.copyOf(arguments);
  }
}
