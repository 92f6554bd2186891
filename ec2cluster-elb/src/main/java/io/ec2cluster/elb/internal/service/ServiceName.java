package io.ec2cluster.elb.internal.service;

import io.ec2cluster.UsageException;
import java.util.regex.Pattern;

/**
 * The name that a user gives for a service. No program can take it for an option, or for several
 * words.
 *
 * @param text the name
 */
record ServiceName(String text) {
  /** Every program. */
  static final String ALL = "ALL";

  /** No service: the instance only leaves its load balancers and returns. */
  static final String NONE = "NONE";

  private static final Pattern NAME = Pattern.compile("[^-\\p{Cntrl}\\s][^\\p{Cntrl}\\s]{0,255}");

  /** Refuses a name that a program could take for something else. */
  ServiceName {
    if (!NAME.matcher(text).matches()) {
      throw new UsageException(
          "'"
              + text.replaceAll("\\p{Cntrl}", "?")
              + "' is no name of a service: expected up to 256 characters without blanks, the first of which is no -");
    }
  }

  boolean isAll() {
    return text.equals(ALL);
  }

  boolean isNone() {
    return text.equals(NONE);
  }

  @Override
  public String toString() {
    return text;
  }
}
