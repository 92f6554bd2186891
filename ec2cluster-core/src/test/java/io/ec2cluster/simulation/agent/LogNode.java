package io.ec2cluster.simulation.agent;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An engine like Postgres: a crash loses nothing, and each promotion begins a timeline. */
final class LogNode extends ModelNode {
  LogNode(Host host) {
    super(host);
  }

  @Override
  Position positionOf(Server other) {
    return other.data().position(other.data().timeline());
  }

  @Override
  OptionalLong primaryTimeline() {
    return OptionalLong.of(
        server.data().timeline() + (server.madeFor.orElseThrow() == Role.REPLICA ? 1 : 0));
  }

  @Override
  public List<Step> promote(Supplier<Assignment> assignment) {
    return List.of(
        step(
            "promote the server",
            () -> server.runsAs(Role.PRIMARY),
            step -> promoteTo(assignment.get().timeline().orElseThrow())),
        verify(Role.PRIMARY, assignment).get(0));
  }

  private void promoteTo(long timeline) throws InterruptedException {
    if (!server.runs()) {
      if (!server.hasCrashed() && server.data().timeline() < timeline) {
        // A primary that has handed over goes through recovery, to get a timeline of its own.
        server.madeFor = Optional.of(Role.REPLICA);
      }
      startServer();
    }
    if (server.runsAs(Role.REPLICA)) {
      server.promote(timeline);
    }
  }

  @Override
  public boolean canSynchronise() {
    return true;
  }

  @Override
  public List<Step> synchronise(Supplier<Set<String>> instanceIds) {
    return List.of(
        step(
            "name the synchronous replicas",
            () -> server.awaited.equals(instanceIds.get()),
            step -> server.awaited = ImmutableSet.copyOf(instanceIds.get())));
  }

  @Override
  public Map<String, Long> unconfirmedFollowers() {
    return server
        .followers()
        .filter(replica -> replica.data().lacks(server.data()) > 0)
        .collect(
            Collectors.toMap(replica -> replica.host.id, replica -> positionOf(replica).offset()));
  }

  @Override
  public List<Step> stopStreaming() {
    return List.of(
        step(
            "stop streaming",
            () -> server.upstream.isEmpty(),
            step -> server.upstream = Optional.empty()));
  }
}
