package io.ec2cluster.internal.health.status;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.backup.BackupRepository;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.store.DnsPermission;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The health checks that a node can make only of itself.
 *
 * <p>Those that cost a request to AWS are made by the agent's periodic work and by {@code doctor},
 * which note a failure in the state directory. {@link #run} repeats only the noted ones, so it is
 * quick on a healthy node and never reports what has been mended.
 */
public final class NodeChecks {
  /** The last word of the path at which an agent serves them. */
  public static final String PATH = "checks";

  private final OperationContext context;
  private final EngineNode node;

  /**
   * An agent's answer.
   *
   * @param findings empty while the checks are running
   */
  public record Response(String cluster, String instance, Optional<List<HealthFinding>> findings) {}

  public NodeChecks(OperationContext context, EngineNode node) {
    this.context = context;
    this.node = node;
  }

  /** Makes the costly checks, so that {@link #run} knows of their failures. */
  public void refresh() {
    Passwords passwords = new Passwords(context);
    node.passwordReferences().forEach(passwords::check);
    new DnsPermission(context).check();
  }

  /** The findings, each of which names this node. */
  public List<HealthFinding> run(boolean primary) {
    String on = "on " + context.cloud().metadata().instanceId() + " ";
    return Stream.<Supplier<List<HealthFinding>>>of(
            node::nodeFindings,
            this::software,
            this::secrets,
            this::dns,
            primary ? this::backups : List::of,
            primary ? this::memberNames : List::of)
        .flatMap(check -> attempt(check).stream())
        .map(finding -> finding.withMessage(on + finding.message()))
        .toList();
  }

  private static List<HealthFinding> attempt(Supplier<List<HealthFinding>> check) {
    try {
      return check.get();
    } catch (EnvironmentException | UsageException | RefusedException unknown) {
      return List.of(
          HealthCheck.NOT_CHECKED.saying("a check could not be made: " + unknown.getMessage()));
    }
  }

  private List<HealthFinding> software() {
    return node.maintenance().flatMap(server -> server.missingSoftware(false)).stream()
        .map(why ->
            HealthCheck.REPLICA_UNFIT
                .saying("the replica gets neither readers nor the role, because " + why)
                .about(context.cloud().metadata().instanceId()))
        .toList();
  }

  private List<HealthFinding> secrets() {
    Passwords passwords = new Passwords(context);
    return node.passwordReferences().entrySet().stream()
        .flatMap(one -> passwords.fault(one.getKey(), one.getValue()).stream())
        .map(why ->
            HealthCheck.SECRET_UNUSABLE.saying(
                "a secret cannot be used, so a reload or a new node may fail: " + why))
        .toList();
  }

  private List<HealthFinding> dns() {
    return new DnsPermission(context).finding().stream().toList();
  }

  private List<HealthFinding> memberNames() {
    return NodeFile.MEMBER_NAMES_FAILURE.of(context).find().stream()
        .filter(any -> context.settings().dns().memberName().isPresent())
        .map(why ->
            HealthCheck.MEMBER_NAMES_OUTDATED.saying(
                "the members' names cannot be written, so a failover may wait for DNS: " + why))
        .toList();
  }

  private List<HealthFinding> backups() {
    return BackupRepository.find(context).map(BackupHealth::ofPrimary).orElse(List.of());
  }
}
