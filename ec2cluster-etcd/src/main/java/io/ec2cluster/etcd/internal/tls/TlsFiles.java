package io.ec2cluster.etcd.internal.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * The files of one side: for clients, or for the other members.
 *
 * @param certSetting the name of the certificate's setting
 * @param keySetting the name of the key's setting
 * @param caSetting the name of the authorities' setting
 * @param shown whether callers of a member show the certificate too
 */
record TlsFiles(
    String certSetting,
    Path cert,
    String keySetting,
    Path key,
    String caSetting,
    Path ca,
    boolean shown) {
  private static final String SECTION = "etcd: tls: ";

  static TlsFiles client(TlsSettings settings) {
    return new TlsFiles(
        SECTION + "cert",
        settings.cert(),
        SECTION + "key",
        settings.key(),
        SECTION + "ca",
        settings.ca(),
        settings.demandsCertificates());
  }

  /** Problems are reported by the names of the settings that are set. */
  static TlsFiles peer(TlsSettings settings) {
    String own = settings.peerCert().isPresent() ? SECTION + "peer-" : SECTION;
    return new TlsFiles(
        own + "cert",
        settings.peerCert().orElse(settings.cert()),
        own + "key",
        settings.peerKey().orElse(settings.key()),
        SECTION + (settings.peerCa().isPresent() ? "peer-ca" : "ca"),
        settings.peerCa().orElse(settings.ca()),
        true);
  }

  List<Path> all() {
    return List.of(cert, key, ca);
  }
}
