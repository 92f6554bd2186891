package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Splitter;

/** The errors of Postgres's programs and of pgjdbc. */
public final class ErrorText {
  private ErrorText() {}

  /** They put details and hints on lines of their own, which a log shows as separate entries. */
  public static String inOneLine(String error) {
    return String.join(" ", Splitter.on('\n').trimResults().omitEmptyStrings().split(error));
  }
}
