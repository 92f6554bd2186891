package io.ec2cluster.aws;

import com.google.common.base.Ascii;

/**
 * Describes a call, for messages.
 *
 * @param what what it does, worded to follow "cannot": {@code list example.com in …}
 * @param action the permission that it needs, for example {@code route53:GetChange}
 * @param changes whether it changes anything
 */
public record AwsCall(String what, String action, boolean changes) {
  /** A call that changes nothing. */
  public static AwsCall reading(String what, String action) {
    return new AwsCall(what, action, false);
  }

  /** A call that changes something. */
  public static AwsCall changing(String what, String action) {
    return new AwsCall(what, action, true);
  }

  /** The service's usual name, such as {@code Route 53}. */
  public String service() {
    String prefix = action.substring(0, action.indexOf(':'));
    return switch (prefix) {
      case "route53" -> "Route 53";
      case "dynamodb" -> "DynamoDB";
      case "autoscaling" -> "Auto Scaling";
      case "cloudwatch" -> "CloudWatch";
      case "secretsmanager" -> "Secrets Manager";
      case "elasticloadbalancing" -> "Elastic Load Balancing";
      default -> Ascii.toUpperCase(prefix);
    };
  }

  /** The service and the action, such as {@code Route 53 ChangeResourceRecordSets}. */
  public String title() {
    return service() + " " + action.substring(action.indexOf(':') + 1);
  }

  /** Says whether anything may have been changed, after every attempt has failed. */
  public String leftBehind(boolean open) {
    if (!changes) {
      return "Nothing was changed.";
    }
    return open
        ? "It is not known whether the change was applied, because an attempt was not answered:"
            + " read it back before you rely on either. Trying again is safe."
        : "Nothing was changed: every attempt was refused before it was applied.";
  }
}
