package io.ec2cluster.internal.os.tls;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import io.ec2cluster.config.CertificateSettings;
import io.ec2cluster.internal.os.file.FileNames;
import io.ec2cluster.internal.os.text.IpAddresses;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.OperationContext;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Whom a node's certificate names. It has no common name, with which etcd's gateway would refuse it
 * as a client's.
 *
 * @param names host names and IP addresses
 */
record NodeIdentity(String cluster, String instance, Set<String> names) {
  /** RFC 5280, {@code ub-organizational-unit-name}. */
  private static final int LONGEST = 64;

  /** This node, with its own names and addresses besides the given ones. */
  static NodeIdentity of(OperationContext context, Stream<String> given) {
    InstanceMetadata node = context.cloud().metadata();
    Stream<String> own =
        Stream.of(node.localIpv4(), node.localHostname(), node.publicIpv4(), node.publicHostname())
            .flatMap(Optional::stream);
    return new NodeIdentity(
        context.cluster(),
        Ascii.truncate(FileNames.plain(node.instanceId()), LONGEST, ""),
        Streams.concat(given, own, Stream.of("localhost", "127.0.0.1"))
            .filter(CertificateSettings::isName)
            .map(NodeIdentity::normal)
            .collect(ImmutableSet.toImmutableSet()));
  }

  String subject() {
    return "/O=%s/OU=%s".formatted(cluster, instance);
  }

  /** False for a certificate that has come with another node's disk. */
  boolean isSubjectOf(X509Certificate certificate) {
    return certificate
        .getSubjectX500Principal()
        .equals(new X500Principal("OU=%s,O=%s".formatted(instance, cluster)));
  }

  boolean hasNamesOf(X509Certificate certificate) {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .map(entry -> normal(String.valueOf(entry.get(1))))
          .collect(Collectors.toSet())
          .equals(names);
    } catch (CertificateParsingException damaged) {
      return false;
    }
  }

  private static String normal(String name) {
    return Ascii.toLowerCase(IpAddresses.normal(name));
  }
}
