package io.ec2cluster.internal.os.tls;

import com.google.common.collect.Streams;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.stream.Stream;

/** What a {@link NodeCertificate} needs to know of an engine's server. */
public interface TlsServer {
  /** Where the server reads its certificate. */
  CertificateFolder folder();

  /** The cluster's names; by default the primary name and the replica name. */
  default List<String> names(OperationContext context) {
    RoleNames names = context.names();
    return Streams.concat(
            Stream.of(names.primary()), names.replica().stream(), context.memberNames().stream())
        .map(DnsName::text)
        .toList();
  }

  /** Whether the server's next start needs the files; true by default. */
  default boolean needsFiles() throws InterruptedException {
    return true;
  }

  /** Makes a running server read the files again. Its connections stay. */
  void reload() throws InterruptedException;
}
