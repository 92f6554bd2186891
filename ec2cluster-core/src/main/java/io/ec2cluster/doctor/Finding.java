package io.ec2cluster.doctor;

/**
 * The result of an inspection.
 *
 * @param verdict what it means
 * @param found what was found, in one line; for {@link Verdict#NOT_CHECKED} the reason
 * @param fix what to do; empty if nothing needs to be done
 */
public record Finding(Verdict verdict, String found, String fix) {
  /** What a finding means. */
  public enum Verdict {
    /** Everything is as it should be. */
    OK,
    /** The user should know this, but it does not stop any operation now. */
    WARNING,
    /** An operation would fail because of this. */
    PROBLEM,
    /**
     * Not checked, because that would change something, or because required information is missing.
     */
    NOT_CHECKED
  }

  /** Puts what was found on one line. */
  public Finding {
    found = found.strip().replaceAll("(?<!\\s)\\s*\\n\\s*", "; ");
  }

  /** Everything is as it should be. */
  public static Finding ok(String found) {
    return new Finding(Verdict.OK, found, "");
  }

  /** Something that the user should know. */
  public static Finding warning(String found, String fix) {
    return new Finding(Verdict.WARNING, found, fix);
  }

  /** Something that has to be fixed. */
  public static Finding problem(String found, String fix) {
    return new Finding(Verdict.PROBLEM, found, fix);
  }

  /** Something that was not checked. */
  public static Finding notChecked(String why) {
    return new Finding(Verdict.NOT_CHECKED, why, "");
  }
}
