package io.ec2cluster.etcd.internal.settings;

import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.etcd.internal.tls.TlsSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.tls.CertificateFolder;
import io.ec2cluster.internal.os.tls.ClientCredentials;
import io.ec2cluster.internal.os.tls.ClusterAuthority;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.internal.os.tls.TlsServer;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** How etcd uses its certificate from the cluster's authority. */
public final class ClusterCertificate implements TlsServer {
  private final OperationContext context;
  private final EtcdSettings settings;

  public ClusterCertificate(OperationContext context) {
    this.context = context;
    this.settings = context.settings(EtcdSettings.class);
  }

  /** Whether the configuration asks for one, and names no other. */
  public boolean isWanted() {
    return context.settings().certificates().isPresent() && settings.tls().isEmpty();
  }

  /** Whether the members speak TLS, with this certificate or with another. */
  public boolean usesTls() {
    return isWanted() || settings.tls().isPresent();
  }

  /** The certificate; empty if it is not wanted. */
  public Optional<NodeCertificate> find() {
    return isWanted() ? Optional.of(new NodeCertificate(context, this)) : Optional.empty();
  }

  /** The files of this node's etcd: the authority's, or those of {@code etcd.tls}. */
  public Optional<TlsSettings> tls() {
    if (!isWanted()) {
      return settings.tls().map(own -> own.withClientCertAuth(settings.clientCertificates()));
    }
    CertificateFolder folder = folder();
    return Optional.of(
        new TlsSettings(
            folder.pair(),
            folder.pair(),
            folder.authorities(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            settings.clientCertificates()));
  }

  /** What a caller of the members trusts and shows. A machine that is no node asks the secret. */
  Supplier<ClientCredentials> credentials() {
    Optional<CertificateFolder> folder = ownFolder();
    Supplier<ClientCredentials> visiting = Suppliers.memoize(this::visiting);
    return () -> folder.flatMap(CertificateFolder::credentials).orElseGet(visiting);
  }

  private ClientCredentials visiting() {
    ClusterAuthority authority = new ClusterAuthority(context);
    return Interruptible.ask(
        "making a client certificate",
        () ->
            settings.clientCertificates().orElse(true)
                ? authority.visitor()
                : new ClientCredentials(authority.certificates(), Optional.empty()));
  }

  private Optional<CertificateFolder> ownFolder() {
    try {
      return Files.isDirectory(context.stateDirectory()) ? Optional.of(folder()) : Optional.empty();
    } catch (EnvironmentException | UsageException noMetadata) {
      return Optional.empty();
    }
  }

  @Override
  public CertificateFolder folder() {
    String instance = context.cloud().metadata().instanceId().replaceAll("[^A-Za-z0-9-]", "_");
    Path state = context.stateDirectory();
    return new CertificateFolder(
        state.resolve("etcd-%s-%s.tls".formatted(cluster(), instance)),
        new OwnedFiles(serviceUser(state), context.random()));
  }

  /** Root must leave the files to the user of {@code etcd run}, who owns the state directory. */
  private static Optional<UserPrincipal> serviceUser(Path state) {
    return Machine.current().privileged() && Files.exists(state)
        ? Optional.of(FileAccess.owner(state))
        : Optional.empty();
  }

  @Override
  public List<String> names(OperationContext any) {
    return DnsRecords.of(context, settings, cluster()).map(DnsRecords::hostNames).orElse(List.of());
  }

  private String cluster() {
    return Ascii.toLowerCase(context.cluster());
  }

  /** etcd reads its certificate for each connection (documentation, "Transport security model"). */
  @Override
  public void reload() {}
}
