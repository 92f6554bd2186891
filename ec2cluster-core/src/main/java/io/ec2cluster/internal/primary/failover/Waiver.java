package io.ec2cluster.internal.primary.failover;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A candidate's word never to take over on the strength of the heartbeats up to a version. Unlike a
 * promise, a waiver does not expire, but it does not cover later heartbeats.
 *
 * @param token the grant's token
 * @param since when the grant began, in seconds since 1970. Tokens start again if the item is lost
 * @param version the last write that it covers
 */
public record Waiver(long token, long since, long version) {

  /** Covers a confirmed heartbeat and the next one, which may be stored without an answer. */
  static Waiver after(Heartbeat confirmed) {
    return new Waiver(
        confirmed.token(), confirmed.since().getEpochSecond(), confirmed.version() + 1);
  }

  /**
   * Whether this waiver forbids a takeover after a heartbeat. A heartbeat lease that was given back
   * is not covered, because its holder's server has stopped.
   */
  public boolean covers(Heartbeat heartbeat) {
    return heartbeat.holder().isPresent()
        && heartbeat.token() == token
        && heartbeat.since().getEpochSecond() == since
        && heartbeat.version() <= version;
  }

  /**
   * Whether this node has given a waiver that covers a heartbeat.
   *
   * @throws io.ec2cluster.EnvironmentException if its waivers cannot be read
   */
  public static boolean isGivenFor(Heartbeat heartbeat, OperationContext context) {
    return NodeFile.WAIVERS
        .of(context)
        .find()
        .orElse("")
        .lines()
        .map(Waiver::parse)
        .flatMap(Optional::stream)
        .anyMatch(waiver -> waiver.covers(heartbeat));
  }

  /** The form in requests and on disk. */
  public String text() {
    return token + "-" + since + "-" + version;
  }

  /** Parses {@link #text}; empty if the text has another form. */
  public static Optional<Waiver> parse(String text) {
    List<Long> numbers = Splitter.on('-').splitToStream(text).map(Longs::tryParse).toList();
    return numbers.size() == 3 && numbers.stream().allMatch(Objects::nonNull)
        ? Optional.of(new Waiver(numbers.get(0), numbers.get(1), numbers.get(2)))
        : Optional.empty();
  }
}
