package io.ec2cluster.postgres.internal.hba;

/**
 * One value of a field.
 *
 * @param text the value without its quotes
 * @param quoted whether it began with a quote, which takes the meaning from keywords
 */
record Token(String text, boolean quoted) {
  boolean is(String keyword) {
    return !quoted && text.equals(keyword);
  }

  /** Quotes do not change this. */
  boolean isPattern() {
    return text.startsWith("/");
  }

  boolean isGroup() {
    return !quoted && text.startsWith("+");
  }

  boolean isFile() {
    return !quoted && text.length() > 1 && text.startsWith("@");
  }

  String shown() {
    return "'" + HbaLine.shown(text) + "'";
  }
}
