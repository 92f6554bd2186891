package io.ec2cluster.internal.health.members;

import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.ServerCertificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What {@code status} says about the certificates from the cluster's authority. */
public final class MemberCertificates {
  private MemberCertificates() {}

  /** That of this node. */
  static ServerCertificate.Health own(OperationContext context, EngineNode node) {
    try {
      return context
          .settings()
          .certificates()
          .flatMap(any -> node.maintenance())
          .flatMap(Maintenance::certificate)
          .map(ServerCertificate::health)
          .orElse(ServerCertificate.Health.NONE);
    } catch (EnvironmentException | UsageException | RefusedException unreadable) {
      return new ServerCertificate.Health(
          Optional.empty(),
          List.of(),
          Optional.of("its certificate cannot be read: " + unreadable.getMessage()));
    }
  }

  /** One of these members that has stored that it has no certificate. */
  public static Optional<String> findWithout(OperationContext context, Set<String> members) {
    return members.stream()
        .filter(any -> WorkRequests.areTaken(context.settings()))
        .filter(id ->
            MemberFacts.readRetrying(context, id)
                .filter(facts -> facts.certificate().issuer().isEmpty())
                .isPresent())
        .findFirst();
  }

  /** The problems of this node, and those that the other members have stored. */
  public static List<String> problems(
      OperationContext context, EngineNode node, String self, Map<String, MemberFacts> stored) {
    Map<String, ServerCertificate.Health> all =
        new TreeMap<>(Maps.transformValues(stored, MemberFacts::certificate));
    ServerCertificate.Health own = own(context, node);
    if (!own.equals(ServerCertificate.Health.NONE)) {
      all.put(self, own);
    }
    return problems(all);
  }

  static List<String> problems(Map<String, ServerCertificate.Health> all) {
    List<String> lines = new ArrayList<>();
    all.forEach((id, health) ->
        health
            .problem()
            .or(() -> distrust(health, all))
            .ifPresent(problem -> lines.add(id + ": " + problem)));
    return lines;
  }

  private static Optional<String> distrust(
      ServerCertificate.Health member, Map<String, ServerCertificate.Health> all) {
    Set<String> others =
        Maps.filterValues(
                all,
                other ->
                    other.issuer().isPresent()
                        && member.issuer().filter(other.trusted()::contains).isEmpty())
            .keySet();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it has no certificate from the authority of %s, so clients that verify may refuse it: give all nodes the same setting 'certificates'"
                .formatted(String.join(", ", others)));
  }
}
