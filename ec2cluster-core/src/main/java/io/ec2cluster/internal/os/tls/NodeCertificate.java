package io.ec2cluster.internal.os.tls;

import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.ServerCertificate;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * This node's certificate from the cluster's authority. A node that has one starts and takes over
 * without the authority's secret, which only a renewal needs.
 */
public final class NodeCertificate implements ServerCertificate {
  /** Time enough to give every client another authority. */
  private static final Duration AUTHORITY_WARNING = Duration.ofDays(90);

  private static final int NAME_LENGTH = 12;

  private final OperationContext context;
  private final ClusterAuthority authority;
  private final TlsServer server;
  private final CertificateFolder folder;

  /**
   * That of a server. Nothing is read yet.
   *
   * @throws UsageException if the setting {@code certificates} is missing
   */
  public NodeCertificate(OperationContext context, TlsServer server) {
    this.context = context;
    this.authority = new ClusterAuthority(context);
    this.server = server;
    this.folder = server.folder();
  }

  @Override
  public Step provision() {
    return Step.named("get a certificate")
        .description("Have the cluster's authority sign " + folder.pair())
        .check(step -> isValid() ? Check.State.DONE : Check.State.NEEDED)
        .action(this::provide);
  }

  /** Call this before a start. It asks for the secret only if clients would refuse the server. */
  public void provide(StepContext step) throws InterruptedException {
    if (!isValid()) {
      renewIfPossible(step);
    }
  }

  /** Like {@link #renew}, but fails only if the server is left without files that it needs. */
  public void renewIfPossible(StepContext step) throws InterruptedException {
    try {
      renew(false, step::progress);
    } catch (UsageException | EnvironmentException failed) {
      if (folder.find().isEmpty() && server.needsFiles()) {
        throw failed;
      }
      step.notDone("the server keeps the certificate that it has: " + failed.getMessage());
    }
  }

  /**
   * Reads the secret, makes a new certificate if one is due, and gives the server what has changed.
   * A failure is kept for {@link #health}, but for an outage while nothing is due.
   *
   * @param force renews in any case, also with an authority that this node does not know
   */
  public void renew(boolean force, Consumer<String> reporter) throws InterruptedException {
    try {
      update(force, reporter);
      if (folder.isPending()) {
        server.reload();
        folder.confirmLoaded();
      }
      folder.clearFailure();
    } catch (UsageException | EnvironmentException failed) {
      if (failed instanceof UsageException || isDue() || folder.isPending()) {
        folder.noteFailure(failed);
      }
      throw failed;
    }
  }

  /** Whether {@link #renew} would do nothing. Reads the secret. */
  public boolean isSettled() {
    return !isDue()
        && !folder.isPending()
        && folder.findFailure().isEmpty()
        && authority
            .find()
            .filter(found ->
                isSignedBy(found.signer().certificate())
                    && found.trusted().equals(folder.trusted()))
            .isPresent();
  }

  private void update(boolean force, Consumer<String> reporter) throws InterruptedException {
    Optional<ClusterAuthority.Content> stored = authority.find();
    if (!force && own().isPresent()) {
      requireKnown(stored);
    }
    ClusterAuthority.Content content = stored.isPresent() ? stored.get() : authority.create();
    if (force || isDue() || !isSignedBy(content.signer().certificate())) {
      folder.replace(content.trusted(), Optional.of(authority.issue(content.signer(), identity())));
      reporter.accept("this node has a new certificate, " + validity());
    } else if (!content.trusted().equals(folder.trusted())) {
      folder.replace(content.trusted(), Optional.empty());
      reporter.accept("the authorities that this node trusts have changed");
    }
  }

  /** A deleted secret or a mistyped name must not lock out the clients that verify. */
  private void requireKnown(Optional<ClusterAuthority.Content> stored) {
    Set<String> known = Set.copyOf(names(folder.trusted()));
    if (stored.stream()
        .flatMap(found -> names(found.trusted()).stream())
        .noneMatch(known::contains)) {
      throw new UsageException(
          "%s holds %s authority, expected the one that this node's clients trust: restore the secret, or correct its name. To change over, run 'certificates renew --force' on every node"
              .formatted(authority, stored.isEmpty() ? "no" : "another"));
    }
  }

  @Override
  public Health health() {
    if (folder.isHidden()) {
      return Health.NONE;
    }
    Optional<X509Certificate> issuer =
        folder.trusted().stream().filter(this::isSignedBy).findFirst();
    return new Health(
        issuer.map(NodeCertificate::name),
        names(folder.trusted()),
        renewalProblem().or(() -> issuer.flatMap(this::ending)));
  }

  private Optional<String> renewalProblem() {
    Optional<String> failure = folder.findFailure();
    if (failure.isEmpty() && lasts(lifetime().dividedBy(2))) {
      return Optional.empty();
    }
    return Optional.of(
        "its certificate (%s) %s"
            .formatted(
                validity(),
                failure
                    .map(why -> "cannot be renewed: " + why)
                    .orElse("needs to be renewed: run 'certificates renew' there")));
  }

  private Optional<String> ending(X509Certificate issuer) {
    return Optional.of(issuer.getNotAfter().toInstant())
        .filter(end -> end.isBefore(context.time().now().plus(AUTHORITY_WARNING)))
        .map(end ->
            "its certificate's authority ends on %s: see 'Replace the authority' in docs/operate/security.md"
                .formatted(end));
  }

  /** For {@code doctor}. Reads the secret, and changes nothing. */
  public Finding finding() {
    Optional<ClusterAuthority.Content> stored = authority.find();
    if (Machine.current().find("openssl").isEmpty()) {
      return Finding.problem("openssl, which makes the certificates, is missing", "install it");
    }
    if (own().isEmpty()) {
      return Finding.ok("this node gets its certificate when it is set up");
    }
    requireKnown(stored);
    return health()
        .problem()
        .map(problem -> Finding.warning(problem, "see 'Certificates' in docs/operate/security.md"))
        .orElseGet(() -> Finding.ok(folder.pair() + " is " + validity()));
  }

  private String validity() {
    return own().map(found -> "valid until " + found.getNotAfter().toInstant()).orElse("missing");
  }

  private boolean isValid() {
    return lasts(Duration.ZERO);
  }

  private boolean isDue() {
    return !lasts(lifetime().multipliedBy(2).dividedBy(3));
  }

  /** Whether the certificate has the right names, and is valid for so long. */
  private boolean lasts(Duration time) {
    return own()
        .filter(identity()::hasNamesOf)
        .filter(found -> found.getNotAfter().toInstant().isAfter(context.time().now().plus(time)))
        .isPresent();
  }

  private Duration lifetime() {
    return authority.settings().lifetime();
  }

  private Optional<X509Certificate> own() {
    return folder.find().filter(identity()::isSubjectOf);
  }

  private NodeIdentity identity() {
    return NodeIdentity.of(
        context,
        Stream.concat(server.names(context).stream(), authority.settings().names().stream()));
  }

  private boolean isSignedBy(X509Certificate issuer) {
    try {
      folder.find().orElseThrow(CertificateException::new).verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException another) {
      return false;
    }
  }

  private static List<String> names(List<X509Certificate> authorities) {
    return authorities.stream().map(NodeCertificate::name).toList();
  }

  private static String name(X509Certificate authority) {
    return Hashing.sha256()
        .hashBytes(authority.getPublicKey().getEncoded())
        .toString()
        .substring(0, NAME_LENGTH);
  }
}
