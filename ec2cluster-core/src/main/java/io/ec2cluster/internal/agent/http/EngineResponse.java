package io.ec2cluster.internal.agent.http;

import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe.Running;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The JSON body of an answer about an engine.
 *
 * @param ok whether the status is 200
 * @param reason why, or why not
 * @param engine its id
 * @param cluster its cluster
 * @param instance this node
 * @param running whether it is running; unknown if the last probe is too old
 * @param role the role that it was last seen in
 * @param lagBytes how many bytes a replica is behind, if known
 * @param record the role record, while the last reading is valid
 */
record EngineResponse(
    boolean ok,
    String reason,
    String engine,
    String cluster,
    String instance,
    Running running,
    Optional<String> role,
    OptionalLong lagBytes,
    Optional<RecordResponse> record) {
  /**
   * The role record in an answer.
   *
   * @param owner the instance that it names
   * @param state its state
   * @param epoch its epoch
   * @param ageMillis how long ago it was read
   */
  record RecordResponse(String owner, String state, long epoch, Duration ageMillis) {}

  static EngineResponse of(Samples samples, HealthChecks answers, Health health) {
    Optional<ServerStatus> status = answers.serverStatus();
    return new EngineResponse(
        health.yes(),
        health.reason(),
        samples.engine(),
        samples.cluster(),
        samples.self(),
        status.map(found -> found.probe().running()).orElse(Running.UNKNOWN),
        status.flatMap(ServerStatus::role).map(Role::label),
        status.map(found -> found.probe().lagBytes()).orElse(OptionalLong.empty()),
        answers.record().map(record -> answer(record, answers.recordAge().orElse(Duration.ZERO))));
  }

  private static RecordResponse answer(RoleRecord record, Duration age) {
    return new RecordResponse(
        record.owner().instanceId(), record.state().label(), record.epoch(), age);
  }
}
