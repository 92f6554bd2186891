package io.ec2cluster.elb.internal.balancer.aws;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the rule of a composite alarm (API reference, PutCompositeAlarm). */
final class AlarmRule {
  private static final String STATE = "(?:ALARM|OK|INSUFFICIENT_DATA)";
  private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";
  private static final String NAMES = "((?:" + QUOTED + "|[^()\"])++)";

  private static final Pattern FUNCTION =
      Pattern.compile(
          "AT_LEAST\\s*\\([^,]++,[^,]++,\\s*\\(%2$s\\)\\s*\\)|%1$s\\s*\\(%2$s\\)"
              .formatted(STATE, NAMES));
  private static final Pattern LISTED = Pattern.compile(QUOTED + "|[^,\\s][^,]*+");
  private static final Pattern OPERATORS = Pattern.compile("(?:AND|OR|NOT|TRUE|FALSE|[()\\s])*+");

  private AlarmRule() {}

  /** The names of the alarms that a rule refers to; none unless all of the rule is understood. */
  static List<String> names(String rule) {
    if (!OPERATORS.matcher(FUNCTION.matcher(rule).replaceAll(" ")).matches()) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    for (MatchResult call : FUNCTION.matcher(rule).results().toList()) {
      if (call.group(1) == null) {
        names.add(name(call.group(2)));
      } else {
        LISTED.matcher(call.group(1)).results().forEach(one -> names.add(name(one.group())));
      }
    }
    return names.stream().distinct().toList();
  }

  /** A reference is a name or an ARN, with or without quotation marks. */
  private static String name(String reference) {
    String text = reference.strip();
    String plain =
        text.matches(QUOTED) ? text.substring(1, text.length() - 1).replace("\\\"", "\"") : text;
    return plain.replaceFirst("^arn:[^:]*:cloudwatch:[^:]*:[^:]*:alarm:", "");
  }
}
