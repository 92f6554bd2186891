package io.ec2cluster.testing;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.api.ClusterHealth;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Election;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.api.Subscription;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.plan.context.OperationInputs;
import io.ec2cluster.internal.plan.context.OperationRun;
import io.ec2cluster.internal.store.SharedBackEnd;
import io.ec2cluster.internal.store.leader.ElectionBuilder;
import io.ec2cluster.internal.store.leader.ElectionParticipant;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A cluster in memory, for the tests of an application. It has no threads and no clock: listeners
 * and callbacks have run when the call that causes them returns. Not thread-safe.
 *
 * <pre>{@code
 * try (TestCluster test = TestCluster.of("maindb")) {
 *   MyPool pool = new MyPool(test.view());
 *   test.primary("i-2", "10.0.0.2", 5432);
 *   assertEquals("10.0.0.2", pool.host());
 * }
 * }</pre>
 */
public final class TestCluster implements AutoCloseable {
  private final FakeHostedZone zone = FakeHostedZone.of("example.com");
  private final FakeRecordTable table = new FakeRecordTable();
  private final ClusterSettings settings;
  private final OperationContext context;
  private final ListMultimap<String, ElectionParticipant> elections = ArrayListMultimap.create();
  private final List<Consumer<Primary>> listeners = new CopyOnWriteArrayList<>();
  private Optional<Primary> primary = Optional.empty();
  private List<Replica> replicas = List.of();
  private Optional<ClusterHealth.State> health = Optional.empty();
  private long epoch;

  private TestCluster(String name) {
    settings =
        ClusterSettings.builder(name)
            .zone("example.com")
            .primaryName("primary.{{cluster}}.example.com")
            .replicaName("replica.{{cluster}}.example.com")
            .build();
    Cloud cloud = cloud("i-application", "192.0.2.1");
    OperationInputs inputs =
        new OperationInputs(
            // Tokens are at least the time, so here they count from 1.
            new FakeTime(Instant.EPOCH),
            new Random(0),
            new ProcessCommands(Map.of()),
            ProgressListener.none(),
            List.of());
    context = OperationRun.contextWithoutEngine(settings, new SharedBackEnd(() -> cloud), inputs);
  }

  /** A cluster without a primary, whose names are in the zone {@code example.com}. */
  public static TestCluster of(String name) {
    return new TestCluster(name);
  }

  /** Makes a node the primary, in the next epoch. */
  public void primary(String instanceId, String host, int port) {
    Primary next = new Primary(instanceId, host, port, ++epoch);
    primary = Optional.of(next);
    listeners.forEach(listener -> listener.accept(next));
  }

  /** Leaves the cluster without a published primary. Listeners hear nothing of that. */
  public void noPrimary() {
    primary = Optional.empty();
  }

  /** Sets the replicas that serve readers. */
  public void replicas(Replica... all) {
    replicas = List.of(all);
  }

  /** Sets the verdict; by default the cluster is healthy while it has a primary. */
  public void health(ClusterHealth.State state) {
    health = Optional.of(state);
  }

  /** The view of what the methods above have set. */
  public ClusterView view() {
    return new View();
  }

  /**
   * A part in an election, as {@link Ec2Cluster#election} gives it. The first to start leads, and
   * one that resigns goes to the end of the line. Callbacks run on the caller's thread, so {@code
   * onGained} has to return.
   */
  public Election.Builder election(String name) {
    return new ElectionBuilder(
        context,
        name,
        contender -> {
          elections.put(name, contender);
          contender.runByHand(() -> requeue(name, contender));
          campaign(name);
        });
  }

  /** Ends the term of an election's leader. The next contender leads, or the only one again. */
  public void expire(String name) {
    elections.get(name).stream()
        .filter(Election::isLeader)
        .findAny()
        .orElseThrow(() -> new IllegalStateException("nobody leads the election " + name))
        .resign();
  }

  private void requeue(String name, ElectionParticipant contender) {
    if (elections.remove(name, contender) && !contender.isClosed()) {
      elections.put(name, contender);
    }
    campaign(name);
  }

  private void campaign(String name) {
    List.copyOf(elections.get(name)).forEach(ElectionParticipant::takeTurn);
  }

  /** The hosted zone, with the names that leaders and members have published. */
  public FakeHostedZone zone() {
    return zone;
  }

  /**
   * Starts building a member that runs the real operations, with this cluster's zone and table in
   * the place of AWS. Add the settings of its engine.
   *
   * @param stateDir a folder of its own
   */
  public Ec2Cluster.Builder member(String instanceId, String address, Path stateDir) {
    return Ec2Cluster.builder()
        .settings(settings.withStateDir(stateDir))
        .cloud(cloud(instanceId, address));
  }

  private Cloud cloud(String instanceId, String address) {
    return new InMemoryCloud(
        InstanceMetadata.of(Map.of("instance-id", instanceId, "local-ipv4", address)), zone, table);
  }

  /** Ends all listeners and elections. Nobody gains a lead meanwhile. */
  @Override
  public void close() {
    listeners.clear();
    List<ElectionParticipant> all = List.copyOf(elections.values());
    elections.clear();
    all.forEach(ElectionParticipant::close);
  }

  private final class View implements ClusterView {
    @Override
    public Optional<Primary> primary() {
      return primary;
    }

    @Override
    public List<Replica> replicas() {
      return replicas;
    }

    @Override
    public ClusterHealth health() {
      return new ClusterHealth(
          health.orElse(
              primary.isPresent() ? ClusterHealth.State.HEALTHY : ClusterHealth.State.NO_PRIMARY),
          List.of(),
          List.of());
    }

    @Override
    public Subscription onPrimaryChange(Consumer<Primary> listener) {
      listeners.add(listener);
      primary.ifPresent(listener);
      return () -> listeners.remove(listener);
    }
  }
}
