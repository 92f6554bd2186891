package io.ec2cluster.internal.commands.certificates;

import io.ec2cluster.UsageException;
import io.ec2cluster.agent.Task;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.internal.os.tls.ClusterAuthority;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The {@code certificates} commands, for an engine that uses the cluster's authority. */
public final class CertificateOperations {
  /** The id of the query that prints the authority's certificate. */
  public static final String AUTHORITY = "certificates authority";

  /** The id of the change that renews this node's certificate. */
  public static final String RENEW = "certificates renew";

  /** How often a node reads the secret, so that its loss shows while it can still be restored. */
  public static final Duration INTERVAL = Duration.ofMinutes(5);

  /** For the node's lock, which the agent often holds for a moment. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** The options of {@code certificates renew}. */
  public record RenewOptions(
      @Setting(
              value = "renew now, even if the authority is another one or has to be made anew",
              defaultValue = "false")
          boolean force) {}

  private CertificateOperations() {}

  /** The operation {@link #AUTHORITY}. It also works on a machine that is no node. */
  public static Query<NoSettings> authority() {
    return new Query<>(
        AUTHORITY,
        "Print the certificate of the cluster's authority, which clients should trust",
        NoSettings.class,
        (context, none) -> new ClusterAuthority(context).print());
  }

  /**
   * The operation {@link #RENEW}.
   *
   * @param certificate this node's; empty if its server has none from the authority
   */
  public static Change<RenewOptions> renew(
      Function<OperationContext, Optional<NodeCertificate>> certificate) {
    return new Change<>(
        RENEW,
        "Renew this node's certificate if that is due, without a restart",
        RenewOptions.class,
        (context, options) ->
            plan(
                certificate.apply(context).orElseThrow(CertificateOperations::unused),
                options.force()),
        options -> PATIENCE);
  }

  /** The agent's task. */
  public static Task task() {
    return Task.of(RENEW, new RenewOptions(false), INTERVAL);
  }

  /** The warning of {@code config check} for an engine's setting that names another certificate. */
  public static List<String> overriddenBy(String setting, boolean isSet, ClusterSettings cluster) {
    return isSet && cluster.certificates().isPresent()
        ? List.of(
            "'certificates' has no effect, because %s names a certificate of your own: remove one of the two"
                .formatted(setting))
        : List.of();
  }

  private static UsageException unused() {
    return new UsageException(
        "this node has no certificate from an authority of the cluster: expected the setting 'certificates', and no certificate in the engine's settings");
  }

  private static Plan plan(NodeCertificate certificate, boolean force) {
    return Plan.builder()
        .step(
            Step.named("renew the certificate")
                .description(
                    "Have the cluster's authority sign a new certificate, and give it to the server")
                .check(PasswordRotations.doneIf(() -> !force && certificate.isSettled()))
                .action(step -> certificate.renew(force, step::note)))
        .build();
  }
}
