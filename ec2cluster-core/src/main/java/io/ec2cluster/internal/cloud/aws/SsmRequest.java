package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.time.Instant;

/**
 * A command that SSM is to run once on one node.
 *
 * @param member the node, identified by its instance id
 * @param line the command line
 * @param nonce identifies the command even if SSM's answer was lost
 * @param begin when it was first requested, by this node's clock
 * @param timeout how long it may run
 */
record SsmRequest(Member member, String line, String nonce, Instant begin, Duration timeout) {
  /** The limit of SendCommand's {@code Comment}. */
  private static final int LONGEST_COMMENT = 100;

  /** The limit of AWS-RunShellScript's {@code executionTimeout}: 48 hours. */
  private static final long LONGEST_SECONDS = 172_800;

  /** The comment that the console shows, with the nonce. */
  String comment() {
    String whole = mark() + " " + line;
    return whole.substring(0, Math.min(whole.length(), LONGEST_COMMENT));
  }

  /** Whether a comment is that of this command. */
  boolean isMarked(String comment) {
    return comment.startsWith(mark());
  }

  private String mark() {
    return "ec2cluster " + nonce + ":";
  }

  /**
   * The command line as a parameter of an SSM document. SSM itself replaces <code>{{ssm:NAME}}
   * </code> in parameters (User Guide, "Using Parameter Store parameters in Run Command"), so
   * double braces are split by a pair of quotes. This is safe because words with braces are in
   * single quotes, and the shell joins adjacent quoted strings.
   */
  String script() {
    return line.replaceAll("\\{(?=\\{)", "{''");
  }

  /** The time limit on the node, in whole seconds. */
  long seconds() {
    long up = timeout.plusSeconds(1).minusNanos(1).toSeconds();
    return Math.max(1, Math.min(up, LONGEST_SECONDS));
  }

  @Override
  public String toString() {
    return "'" + line + "' on " + member;
  }
}
