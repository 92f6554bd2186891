package io.ec2cluster.internal.agent.common;

/**
 * The answer to a health check or to another agent.
 *
 * @param reason for people
 */
public record Health(boolean yes, String reason) {
  public static Health yes(String reason) {
    return new Health(true, reason);
  }

  public static Health no(String reason) {
    return new Health(false, reason);
  }
}
