package io.ec2cluster.internal.os.text;

/** The words by which a probe's description says that the server refuses the local login. */
public final class RefusedLogin {
  private static final String WORDS = "does not let ec2cluster in: ";

  private RefusedLogin() {}

  public static String describe(String why) {
    return WORDS + why;
  }

  public static boolean isIn(String description) {
    return description.contains(WORDS);
  }
}
