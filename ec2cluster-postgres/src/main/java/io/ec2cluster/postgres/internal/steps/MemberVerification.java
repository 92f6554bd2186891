package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.health.members.MemberCertificates;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Decides when a node begins to {@linkplain TlsPolicy verify the other members}: not while the
 * cluster gets its certificates node by node. What a server shows later never ends it.
 */
public final class MemberVerification {
  private final Server server;
  private final TlsPolicy policy;

  public MemberVerification(Server server) {
    this.server = server;
    this.policy = new TlsPolicy(server);
  }

  /**
   * A new node verifies from its first connection on. Only the members' own records can put that
   * off, because a foreign server would also show no certificate of the authority.
   */
  public List<Step> ofNewNode(Supplier<Assignment> assignment) {
    if (!policy.impliesVerification() || !server.inUse().isNewNode()) {
      return List.of();
    }
    return List.of(
        Step.named("begin to verify the members")
            .description("Accept only servers with a certificate of the cluster's authority")
            .doneIf(policy::hasBegun)
            .action(step ->
                beginUnless(
                    MemberCertificates.findWithout(
                            server.context(), others(assignment.get()).keySet())
                        .map("%s has no certificate of the cluster's authority"::formatted),
                    step)));
  }

  /**
   * A running node begins once each of the others has passed. Returns whether it has just begun.
   */
  boolean atReload(Assignment assignment, StepContext step) {
    if (!policy.impliesVerification()) {
      policy.end();
      return false;
    }
    if (policy.hasBegun()) {
      return false;
    }
    beginUnless(findUnverified(assignment), step);
    return policy.hasBegun();
  }

  private Optional<String> findUnverified(Assignment assignment) {
    try {
      return others(assignment).entrySet().stream()
          .flatMap(member -> whyUnverified(member.getKey(), member.getValue()).stream())
          .findFirst();
    } catch (EnvironmentException unknown) {
      return Optional.of("they are not known (%s)".formatted(unknown.getMessage()));
    }
  }

  private void beginUnless(Optional<String> obstacle, StepContext step) {
    obstacle.ifPresentOrElse(
        why ->
            step.note(
                "this node does not verify the other members yet, because %s. Once all nodes run with the setting 'certificates', run 'ec2cluster reload' here"
                    .formatted(why)),
        policy::begin);
  }

  private Optional<String> whyUnverified(String instanceId, String host) {
    ReplicationConnection.Address address =
        server.address(host, server.layout().port()).with(policy.verifying());
    try {
      ReplicationConnection.tryOpen(address, Server.PROBE_TIMEOUT).close();
      return Optional.empty();
    } catch (SQLException failure) {
      return Optional.of(
          "%s could not be verified (%s)".formatted(instanceId, failure.getMessage()));
    }
  }

  /** Their hosts by their instance ids. */
  private Map<String, String> others(Assignment assignment) {
    Map<String, String> others =
        new TreeMap<>(new PasswordRotations(server.context()).otherMembers());
    PrimaryLocation primary = assignment.primary();
    others.put(primary.instanceId(), primary.address());
    others.remove(server.instanceId());
    return others;
  }
}
