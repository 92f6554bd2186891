package io.ec2cluster.internal.role.candidates;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that this node can be promoted: none of the other nodes that answer has more data. */
public final class PromotionCheck {
  private final OperationContext context;
  private final EngineNode node;
  private final boolean force;

  public PromotionCheck(OperationContext context, EngineNode node, boolean force) {
    this.context = context;
    this.node = node;
    this.force = force;
  }

  /**
   * Compares this node with the others.
   *
   * @param identity the identity of the cluster's data, if known
   * @throws RefusedException if another node should be promoted; the message includes the table of
   *     candidates
   */
  public void require(PoolMembers members, Optional<String> identity, StepContext step) {
    String self = context.cloud().metadata().instanceId();
    CandidateTable table =
        CandidateTable.of(node, ids -> instances(ids, step), Optional.of(self), members, identity);
    CandidateRow own = table.row(self);
    if (own.is(CandidateRow.Rank.UNFIT) || own.is(CandidateRow.Rank.FOREIGN)) {
      throw new RefusedException(
          "this node must not be promoted: %s; nothing overrides this\n%s"
              .formatted(own.why(), table.text()));
    }
    if (!own.isEligible() && !force) {
      throw new RefusedException(
          "this node is not the one to promote: "
              + own.why()
              + table
                  .mostAdvanced()
                  .map(best -> ". Run 'ec2cluster promote' on " + best + ", or --candidate " + best)
                  .orElse("")
              + "; --force promotes this one, and what it lacks is lost\n"
              + table.text());
    }
    if (!own.isEligible()) {
      step.note(
          "promoted by force though "
              + own.why()
              + table
                  .mostAdvanced()
                  .map(
                      best ->
                          ": what only "
                              + best
                              + " has is lost, and it comes back with 'ec2cluster rejoin"
                              + " --reclone'")
                  .orElse(""));
    }
    requireData(table, self);
    requireEntry(table);
    requireSynchronous(table);
    if (!table.undecided().isEmpty()) {
      step.note("reported no position, and may have more: " + String.join(", ", table.undecided()));
    }
    if (!table.silent().isEmpty()) {
      step.note("did not answer, and may have more: " + String.join(", ", table.silent()));
    }
  }

  /** Even the best candidate may have no data, or gaps in it. */
  private void requireData(CandidateTable table, String self) {
    Optional<String> problem = table.missingData(self);
    if (problem.isPresent() && !force) {
      throw new RefusedException(
          ("this node %s. Bring the old primary back, or restore a backup; --force promotes this"
                  + " node, and every other one then loses what it lacks\n%s")
              .formatted(problem.get(), table.text()));
    }
  }

  /** Force overrides the marks of the instances, so it does without them. */
  private Map<String, InstanceState> instances(Set<String> ids, StepContext step) {
    try {
      return context.cloud().instances(context.cluster(), ids);
    } catch (EnvironmentException notAsked) {
      if (!force) {
        throw notAsked;
      }
      step.note(
          "forced: whether an instance is marked ec2cluster:no-promote is not known: "
              + notAsked.getMessage());
      return Map.of();
    }
  }

  /**
   * Refuses if running nodes reject this node's credentials. Wrong credentials must not cost data
   * that only those nodes have.
   */
  private void requireEntry(CandidateTable table) {
    if (!table.denied().isEmpty() && !force) {
      throw new RefusedException(
          ("some running nodes could not be asked how much data they have: %s. Correct this "
                  + "node's credentials, or give --force and lose the data that only they have\n%s")
              .formatted(String.join("; ", table.denied()), table.text()));
    }
  }

  /**
   * If commits wait for replicas, refuses if the silent ones could be the only ones with the last
   * commit.
   */
  private void requireSynchronous(CandidateTable table) {
    int replicas = context.settings().synchronous().replicas();
    List<String> unknown =
        Stream.concat(table.silent().stream(), table.undecided().stream()).toList();
    if (replicas > 0 && unknown.size() >= replicas && !force) {
      throw new RefusedException(
          ("commits wait for %s of the replicas, and as many do not answer: %s. Bring them "
                  + "back, or give --force and lose the data that only they have\n%s")
              .formatted(replicas, String.join(", ", unknown), table.text()));
    }
  }
}
