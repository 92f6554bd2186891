package io.ec2cluster.internal.store.record;

/** Checks the texts of a role record, which people and other versions read. */
final class RoleRecordChecks {
  private static final int MAX_LENGTH = 200;

  private RoleRecordChecks() {}

  static String check(String what, String text) {
    if (!isFit(text)) {
      throw new IllegalArgumentException(
          ("%s '%s' should hold 1 to %s printable ASCII characters without spaces, quotes and "
                  + "backslashes")
              .formatted(what, text, MAX_LENGTH));
    }
    return text;
  }

  static boolean isFit(String text) {
    return !text.isEmpty()
        && text.length() <= MAX_LENGTH
        && text.chars().allMatch(c -> c > 0x20 && c < 0x7f && c != '"' && c != '\\');
  }
}
