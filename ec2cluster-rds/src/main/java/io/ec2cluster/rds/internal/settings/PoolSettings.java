package io.ec2cluster.rds.internal.settings;

import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.settings.SettingProblems;
import java.time.Duration;

/**
 * The section {@code pool} of a cluster: one name for all its replicas.
 *
 * @param name the name that readers use
 * @param ttl how long resolvers may keep an answer; a pool that already has members keeps their TTL
 * @param weight the weight of each replica
 */
public record PoolSettings(
    @Setting("name that readers use, in the hosted zone of dns") DnsName name,
    @Setting(value = "how long resolvers may keep an answer", defaultValue = "60s") Duration ttl,
    @Setting(value = "weight of each replica, 0 to 255", defaultValue = "10") int weight) {
  private static final int HEAVIEST = 255;
  private static final Duration LONGEST_TTL = Duration.ofDays(1);

  /** Refuses values that no record can have, and a TTL for which a removal could not wait. */
  public PoolSettings {
    SettingProblems found = new SettingProblems();
    if (ttl.isNegative()
        || !ttl.equals(Duration.ofSeconds(ttl.toSeconds()))
        || ttl.compareTo(LONGEST_TTL) > 0) {
      found.add("ttl", "found " + ttl.toMillis() + "ms, expected whole seconds, 0s to 1d");
    }
    if (weight < 0 || weight > HEAVIEST) {
      found.add("weight", "found " + weight + ", expected a weight from 0 to " + HEAVIEST);
    }
    found.throwIfAny();
  }

  /** A pool with the default TTL and weight. */
  public static PoolSettings of(String name) {
    try {
      return new PoolSettings(DnsName.of(name), Duration.ofMinutes(1), 10);
    } catch (IllegalArgumentException wrong) {
      throw new InvalidSettingException("pool", String.valueOf(wrong.getMessage()));
    }
  }
}
