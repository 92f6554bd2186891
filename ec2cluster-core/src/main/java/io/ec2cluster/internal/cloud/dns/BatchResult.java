package io.ec2cluster.internal.cloud.dns;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.dns.ChangeConflictException;
import java.util.List;

/** The result of a change batch. */
public sealed interface BatchResult {
  /** The new contents. A refusal is thrown, and names the zone in these words. */
  default ZoneContents orThrow(String zone) {
    if (this instanceof Refused refused) {
      throw refused.toException(zone);
    }
    return ((Applied) this).contents();
  }

  /** The whole batch was applied. */
  record Applied(ZoneContents contents) implements BatchResult {}

  /**
   * Nothing was applied.
   *
   * @param conflict true if the batch conflicts with the content of the zone, false if it would
   *     always be refused
   * @param messages all reasons, worded like those of Route 53
   */
  record Refused(boolean conflict, List<String> messages) implements BatchResult {
    /** Copies the messages. */
    public Refused {
      messages = List.copyOf(messages);
    }

    /** The exception that {@code HostedZone.apply} documents for this refusal. */
    public EnvironmentException toException(String zone) {
      String message = zone + " refused the change batch: " + String.join("; ", messages);
      return conflict ? new ChangeConflictException(message) : new EnvironmentException(message);
    }
  }
}
