package io.ec2cluster.role;

import io.ec2cluster.doctor.HealthFinding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The answer of the query {@code status}: the value of its {@link io.ec2cluster.spi.Query.Answer}.
 *
 * @param cluster the cluster's name
 * @param instance this node's instance id
 * @param record the role record and the primary name
 * @param pool the members of the replica pool, as DNS has them
 * @param node this node
 * @param members every known member, as far as it could be asked
 * @param contradictions where the sources contradict each other, each with the next command to run
 * @param problems other problems, each with the next command to run
 * @param verdict the summary in one line
 * @param lastBackup when the newest backup ended, if there is one
 * @param notices what is no problem yet, such as a disk that is nearly full, who waits for a
 *     restart, and whose settings or versions differ
 * @param lastVerified when a trial restore last worked, if one has
 * @param findings the failed health checks, which name the contradictions, problems and notices
 */
public record StatusReport(
    String cluster,
    String instance,
    LeaseReport record,
    List<Pooled> pool,
    Node node,
    List<MemberStatus> members,
    List<String> contradictions,
    List<String> problems,
    String verdict,
    Optional<Instant> lastBackup,
    List<String> notices,
    Optional<Instant> lastVerified,
    List<HealthFinding> findings) {
  /** A member of the replica pool. */
  public record Pooled(String instance, int weight, String target) {}

  /** This node. */
  public record Node(
      String running,
      Optional<String> role,
      String data,
      Optional<Long> lagBytes,
      String description) {}

  /**
   * A member.
   *
   * @param instance its instance id
   * @param address where its engine is reached
   * @param role the role its engine runs in, if it said so
   * @param state the state of its instance in the back end's own wording, if known
   * @param answers {@code yes}, {@code no}, or {@code untold} where the engine cannot be asked
   * @param position how far its data goes
   * @param lagBytes how many bytes it is behind, if known
   * @param slot what the primary keeps for it, as the primary reports it
   * @param inPool whether it is in the replica pool
   * @param owner whether the role record names it
   * @param description what its engine reported
   * @param configVersion the version of the cluster's configuration that its server was given
   */
  public record MemberStatus(
      String instance,
      Optional<String> address,
      Optional<String> role,
      Optional<String> state,
      String answers,
      Optional<String> position,
      Optional<Long> lagBytes,
      Optional<String> slot,
      boolean inPool,
      boolean owner,
      String description,
      Optional<Long> configVersion) {
    /** A copy with a version of the cluster's configuration. */
    public MemberStatus withConfigVersion(Optional<Long> version) {
      return new MemberStatus(
          instance,
          address,
          role,
          state,
          answers,
          position,
          lagBytes,
          slot,
          inPool,
          owner,
          description,
          version);
    }
  }
}
