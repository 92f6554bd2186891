package io.ec2cluster.internal.agent.http;

import com.google.common.hash.Hashing;
import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.agent.http.HttpListener.HttpResponse;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.TableUse;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The answer to {@code /topology}, written once for all clients. Never waits. Thread-safe. */
public final class TopologyFeed {
  private final Samples samples;
  private final HealthChecks health;
  private final Supplier<Collection<Member>> members;
  private final Topology.Contact contact;
  private volatile Optional<Supplier<TableUse>> table = Optional.empty();
  private volatile Optional<Supplier<Optional<ClusterAddress>>> forwarding = Optional.empty();
  private @Nullable Version last;

  /** A topology and its answer. The tag depends on the content alone, so it outlasts a restart. */
  record Version(Topology topology, String tag, HttpResponse response) {
    static Version of(Topology topology) {
      HttpResponse json = HttpResponse.json(HttpResponse.OK, topology);
      String tag =
          Hashing.farmHashFingerprint64()
              .hashString(json.body(), StandardCharsets.UTF_8)
              .toString();
      List<String> headers = List.of("ETag: \"" + tag + "\"");
      return new Version(
          topology, tag, new HttpResponse(json.status(), json.type(), json.body(), headers));
    }
  }

  public TopologyFeed(
      Samples samples,
      HealthChecks health,
      Supplier<Collection<Member>> members,
      Topology.Contact contact) {
    this.samples = samples;
    this.health = health;
    this.members = members;
    this.contact = contact;
  }

  /** Sets the source of {@link Topology#table}, which must not wait. */
  public void reportTable(Supplier<TableUse> use) {
    table = Optional.of(use);
  }

  /** Sets the source of {@link Topology#clients}, which must not wait. */
  public void reportForwarding(Supplier<Optional<ClusterAddress>> other) {
    forwarding = Optional.of(other);
  }

  synchronized Version current() {
    Topology now = topology();
    if (last == null || !last.topology().equals(now)) {
      last = Version.of(now);
    }
    return last;
  }

  private Topology topology() {
    boolean writers = health.primary().yes();
    // After a takeover the failover loop has the new record before the next reading shows it.
    Optional<Primary> own =
        Stream.concat(samples.failover().state().role().stream(), samples.record().stream())
            .filter(record -> writers && record.isOwnedBy(samples.self()))
            .map(Topology::ownerOf)
            .max(Comparator.comparingLong(Primary::epoch));
    return new Topology(
        samples.cluster(),
        samples.self(),
        own.or(() -> Topology.published(samples.record())),
        writers,
        health.replica(OptionalLong.empty()).yes(),
        Stream.concat(
                samples.record().map(record -> Members.of(record.owner())).stream(),
                members.get().stream())
            .distinct()
            .toList(),
        table.map(Supplier::get),
        contact,
        forwarding.map(other -> new Topology.Clients(other.get())));
  }
}
