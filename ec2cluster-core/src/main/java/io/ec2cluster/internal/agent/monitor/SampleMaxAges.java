package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.config.AgentSettings;
import java.time.Duration;

/**
 * How long observations stay valid. After that the state counts as unknown.
 *
 * @param probe for a probe of the engine
 * @param record for a reading of the role record
 * @param alive the longest time since the agent began its last probe, after which it is no longer
 *     live
 */
public record SampleMaxAges(Duration probe, Duration record, Duration alive) {
  private static final int PROBES = 3;
  private static final Duration LEAST = Duration.ofSeconds(15);
  private static final Duration ALIVE = Duration.ofMinutes(2);

  public static SampleMaxAges of(AgentSettings settings) {
    Duration probes = settings.every().multipliedBy(PROBES);
    return new SampleMaxAges(
        probes.compareTo(LEAST) < 0 ? LEAST : probes,
        settings.recordValid(),
        ALIVE.plus(settings.every()));
  }
}
