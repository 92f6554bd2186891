package io.ec2cluster.internal.os.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The formulas of an RDS parameter group, such as <code>{DBInstanceClassMemory/32768}</code>. */
public final class RdsFormula {
  private static final Pattern VARIABLE =
      Pattern.compile("[{(*/]\\s*+(DBInstanceClassMemory|DBInstanceVCPU|AllocatedStorage)");
  private static final Pattern OF_MEMORY =
      Pattern.compile(
          "\\$?\\{DBInstanceClassMemory(?:\\*([1-9]\\d{0,11}))?/([1-9]\\d{0,14})(?:\\*([1-9]\\d{0,11}))?}");
  private static final Pattern BOUNDED =
      Pattern.compile("(LEAST|GREATEST)\\(([^,]++),(\\d{1,12})\\)", Pattern.CASE_INSENSITIVE);

  /**
   * A formula that grows with the memory.
   *
   * @param perByte what it yields for each byte
   */
  public record Proportion(double perByte, Optional<Bound> bound) {}

  /** The number in {@code LEAST}, which is an upper bound, or in {@code GREATEST}. */
  public record Bound(boolean upper, long value) {}

  private RdsFormula() {}

  public static boolean isIn(String text) {
    return VARIABLE.matcher(text).find();
  }

  /** Whether the text is a formula, at a key of the configuration where people paste one. */
  public static boolean isPasted(String path, String text) {
    return (path + ".").startsWith("postgres.settings.") && isIn(text);
  }

  /** Empty if the formula has anything more than a proportion and one bound. */
  public static Optional<Proportion> proportion(String text) {
    String whole = text.replace(" ", "");
    Matcher function = BOUNDED.matcher(whole);
    Optional<Bound> bound =
        function.matches()
            ? Optional.of(
                new Bound(
                    function.group(1).equalsIgnoreCase("LEAST"), Long.parseLong(function.group(3))))
            : Optional.empty();
    Matcher formula = OF_MEMORY.matcher(bound.isPresent() ? function.group(2) : whole);
    return formula.matches()
        ? Optional.of(
            new Proportion(factor(formula, 1) / factor(formula, 2) * factor(formula, 3), bound))
        : Optional.empty();
  }

  private static double factor(Matcher formula, int group) {
    return formula.group(group) == null ? 1 : Double.parseDouble(formula.group(group));
  }
}
