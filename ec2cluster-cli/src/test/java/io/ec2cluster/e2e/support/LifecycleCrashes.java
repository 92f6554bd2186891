package io.ec2cluster.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Commands on real servers are killed after a step of the engine, and run again. Role record,
 * names, pool and servers must then be as they are without a death. {@link StepKiller} chooses the
 * steps.
 *
 * @param <N> the engine's nodes
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(1800)
public abstract class LifecycleCrashes<N extends LifecycleNodes.Member> {
  @SuppressWarnings("this-escape") // It calls back only during a test.
  private final StepKiller deaths = new StepKiller(getClass().getSimpleName(), this::stopCluster);

  private Optional<LifecycleNodes<N>> cluster = Optional.empty();
  private List<N> members = List.of();

  /** An operation from a healthy cluster to a healthy cluster. */
  public interface Operation<N extends LifecycleNodes.Member> {
    /** Whether a death was there to die. */
    boolean dies(LifecycleNodes<N> nodes, N primary, N candidate, N third) throws IOException;
  }

  /** The nodes of a new cluster, without a server. */
  public abstract Cluster<N> newCluster() throws IOException;

  /** A cluster that is to be started: its first node becomes the primary. */
  public record Cluster<N extends LifecycleNodes.Member>(
      LifecycleNodes<N> nodes, List<N> members) {}

  /** The operations that this class tries. */
  public Stream<DynamicTest> operations() {
    return Stream.of(
        test("handover", this::handover),
        test("promote, and rejoin by a new copy", this::promoteAndReclone),
        test("promote, and rejoin in place", this::promoteAndRejoinInPlace),
        testWithTwoReaders("pool check", this::poolCheck),
        testWithTwoReaders("leave", this::leave),
        test("leave --last", this::leaveLast));
  }

  @TestFactory
  Stream<DynamicTest> operationsEndAlikeWhereverTheyDied() {
    return operations();
  }

  @AfterAll
  void stopCluster() throws IOException {
    if (cluster.isPresent()) {
      cluster.get().close();
      cluster = Optional.empty();
    }
  }

  public DynamicTest test(String name, Operation<N> operation) {
    return deaths.test(name, () -> dies(operation));
  }

  /** Begins with a new cluster instead of waiting until a closed former primary gets readers. */
  private DynamicTest testWithTwoReaders(String name, Operation<N> operation) {
    return deaths.test(
        name,
        () -> {
          if (new ZoneText(cluster().zone()).hasMemberWithoutReaders()) {
            stopCluster();
          }
          return dies(operation);
        });
  }

  private boolean dies(Operation<N> operation) throws IOException {
    LifecycleNodes<N> nodes = cluster();
    return operation.dies(nodes, members.get(0), members.get(1), members.get(2));
  }

  private LifecycleNodes<N> cluster() throws IOException {
    if (cluster.isEmpty()) {
      Cluster<N> made = newCluster();
      cluster = Optional.of(made.nodes());
      members = made.members();
      made.nodes().run(members.get(0), "init").expect(0);
      made.nodes().initAtOnce(members.subList(1, 3)).forEach(result -> result.expect(0));
    }
    return cluster.orElseThrow();
  }

  private boolean handover(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    int epoch = epoch(nodes);

    boolean died = dies(nodes, primary, "handover", "--to", candidate.id());

    assertHandedOver(nodes, primary, candidate, third, epoch + 1);
    return died;
  }

  private boolean promoteAndRejoinInPlace(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    nodes.stop(primary);
    return promoteAndRejoin(nodes, primary, candidate, third, "rejoin");
  }

  private boolean promoteAndReclone(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    nodes.kill(primary);
    return promoteAndRejoin(nodes, primary, candidate, third, "rejoin", "--reclone", "--discard");
  }

  public boolean promoteAndRejoin(
      LifecycleNodes<N> nodes, N primary, N candidate, N third, String... rejoin)
      throws IOException {
    int epoch = epoch(nodes);

    boolean promotionDied = dies(nodes, candidate, "promote");

    assertPublished(nodes, candidate, epoch + 1);
    assertThat(pool(nodes)).containsExactly(third.id());
    assertThat(nodes.isPrimary(candidate)).isTrue();
    assertThat(nodes.isRunning(primary)).isFalse();
    StepKiller.onceUnlocked(() -> nodes.run(third, "pool", "check")).expect(0);

    boolean returnDied = dies(nodes, primary, rejoin);

    swapRoles();
    assertHealthy(nodes, epoch + 1);
    return promotionDied || returnDied;
  }

  private boolean poolCheck(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    nodes.stop(third);

    boolean departureDied = dies(nodes, third, "pool", "check");

    assertThat(pool(nodes)).containsExactly(candidate.id());
    nodes.run(third, "init").expect(0);
    int epoch = epoch(nodes);
    nodes.run(primary, "handover", "--to", candidate.id()).expect(0);

    boolean followingDied = dies(nodes, third, "pool", "check");

    swapRoles();
    assertHealthy(nodes, epoch + 1);
    return departureDied || followingDied;
  }

  private boolean leave(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    boolean died = dies(nodes, third, "leave", "--deadline", "0s");

    assertThat(pool(nodes)).containsExactly(candidate.id());
    assertThat(nodes.isRunning(third)).isFalse();
    assertThat(nodes.replicasKnownBy(primary)).isEqualTo(1);
    nodes.run(third, "init").expect(0);
    assertHealthy(nodes, epoch(nodes));
    return died;
  }

  private boolean leaveLast(LifecycleNodes<N> nodes, N primary, N candidate, N third)
      throws IOException {
    for (N replica : List.of(third, candidate)) {
      nodes.run(replica, "leave", "--deadline", "0s", "--allow-empty").expect(0);
    }

    boolean died = dies(nodes, primary, "leave", "--last");

    new ZoneText(nodes.zone()).assertFree(primary.id());
    assertThat(nodes.isRunning(primary)).isFalse();
    nodes.run(primary, "init").expect(0);
    nodes.initAtOnce(List.of(candidate, third)).forEach(result -> result.expect(0));
    assertHealthy(nodes, epoch(nodes));
    return died;
  }

  private boolean dies(LifecycleNodes<N> nodes, N node, String... command) {
    return deaths.dies(
        node.id(),
        new StepKiller.Commands() {
          @Override
          public ToolResult run(String... words) {
            return nodes.run(node, words);
          }

          @Override
          public ToolResult killed(Moment moment, int step, String... words) {
            return nodes.killed(node, moment, step, words);
          }
        },
        command);
  }

  private void assertHandedOver(LifecycleNodes<N> nodes, N primary, N candidate, N third, int epoch)
      throws IOException {
    assertPublished(nodes, candidate, epoch);
    // The promotion that a killed handover has called goes on, and calls the third node in turn.
    // That one is out of the pool while it turns to the new primary.
    NodeLocks.awaitIdle(candidate.folder());
    NodeLocks.awaitIdle(third.folder());
    assertThat(pool(nodes))
        .as(deaths.toString())
        .containsExactlyInAnyOrder(primary.id(), third.id());
    StepKiller.onceUnlocked(() -> nodes.run(third, "pool", "check")).expect(0);
    swapRoles();
    assertHealthy(nodes, epoch);
  }

  /** The candidate is the primary from now on, and the other way round. */
  private void swapRoles() {
    members = List.of(members.get(1), members.get(0), members.get(2));
  }

  private void assertHealthy(LifecycleNodes<N> nodes, int epoch) throws IOException {
    assertPublished(nodes, members.get(0), epoch);
    assertThat(pool(nodes))
        .as(deaths.toString())
        .containsExactlyInAnyOrder(members.get(1).id(), members.get(2).id());
    nodes.assertReplicates(members.get(0), members.subList(1, 3));
    for (N node : members) {
      nodes.run(node, "status").expect(0);
    }
  }

  private void assertPublished(LifecycleNodes<N> nodes, N primary, int epoch) throws IOException {
    new ZoneText(nodes.zone()).assertPublished(primary.id(), primary.address(), epoch, deaths);
  }

  private int epoch(LifecycleNodes<N> nodes) throws IOException {
    return new ZoneText(nodes.zone()).epoch();
  }

  private List<String> pool(LifecycleNodes<N> nodes) throws IOException {
    return new ZoneText(nodes.zone()).pool();
  }
}
