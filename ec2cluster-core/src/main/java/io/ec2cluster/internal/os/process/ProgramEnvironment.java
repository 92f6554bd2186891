package io.ec2cluster.internal.os.process;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableMap;
import io.ec2cluster.UsageException;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.OperationContext;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Creates the environment variables for configured programs, which are hooks and the programs of
 * the script engine.
 */
public final class ProgramEnvironment {
  private static final String PREFIX = "EC2CLUSTER_";
  private static final CharMatcher PLAIN =
      CharMatcher.inRange('A', 'Z').or(CharMatcher.inRange('0', '9'));

  /** Just below the kernel's limit for one "NAME=value": 32 pages of 4 kB. */
  private static final int LONGEST = 130_000;

  private final OperationContext context;

  public ProgramEnvironment(OperationContext context) {
    this.context = context;
  }

  /** The variables while the role is not decided. */
  public Map<String, String> ofNode() {
    ImmutableMap.Builder<String, String> variables = ImmutableMap.builder();
    context
        .cloud()
        .metadata()
        .variables()
        .forEach((key, value) -> put(variables, "METADATA_" + key, value));
    put(variables, "CLUSTER", context.cluster());
    put(variables, "INSTANCE_ID", context.cloud().metadata().instanceId());
    RoleNames names = context.names();
    put(variables, "PRIMARY_NAME", names.primary().text());
    names.replica().ifPresent(name -> put(variables, "REPLICA_NAME", name.text()));
    return variables.buildKeepingLast();
  }

  /** The variables once the role is decided. */
  public Map<String, String> of(Assignment assignment) {
    ImmutableMap.Builder<String, String> variables = ImmutableMap.builder();
    variables.putAll(ofNode());
    put(variables, "ROLE", assignment.role().label());
    put(variables, "EPOCH", Long.toString(assignment.epoch()));
    put(variables, "FOUNDING", Boolean.toString(assignment.founding()));
    put(variables, "PRIMARY_ADDRESS", assignment.primary().address());
    put(variables, "PRIMARY_PORT", Integer.toString(assignment.primary().port()));
    return variables.buildKeepingLast();
  }

  /**
   * Adds a variable. A value with a NUL character, which can come from user data, is left out,
   * because a variable cannot contain one (environ(7)). A value that is too long is refused,
   * because it would prevent every program from starting (execve(2), "Limits on size of arguments
   * and environment").
   */
  private static void put(
      ImmutableMap.Builder<String, String> variables, String key, String value) {
    int length = value.getBytes(StandardCharsets.UTF_8).length;
    if (length > LONGEST) {
      throw new UsageException(
          "'%s' in the instance metadata or user data has %d bytes: expected at most %d, since programs get it in an environment variable. Make it shorter; what is long belongs into a file or an object that it names"
              .formatted(Ascii.toLowerCase(key).replaceFirst("^metadata_", ""), length, LONGEST));
    }
    if (value.indexOf('\0') < 0) {
      variables.put(PREFIX + PLAIN.negate().replaceFrom(Ascii.toUpperCase(key), '_'), value);
    }
  }
}
