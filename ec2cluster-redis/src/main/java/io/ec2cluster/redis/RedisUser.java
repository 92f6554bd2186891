package io.ec2cluster.redis;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An application's ACL user: an entry of {@code redis.users}. The constructor throws an {@link
 * IllegalArgumentException} for a rule that is none, or that concerns passwords.
 */
public record RedisUser(
    @Setting("file with the user's password, the same on every node") Path passwordFile,
    @Setting(
            value =
                "its ACL rules, such as '~cache:* +@read'; by default all keys and channels, and"
                    + " all commands but the administrative ones",
            single = true)
        List<String> rules) {
  /** Redis documentation, ACL, "ACL rules". Parentheses enclose a selector. */
  private static final Pattern RULE =
      Pattern.compile(
          "\\(?((~|%(R|W|RW|WR)~|&)[\\p{Graph}&&[^\"'\\\\]]+|[+-]@?[\\w.|-]+"
              + "|(all|reset)(keys|channels)|(all|no)commands|clearselectors)\\)?",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern LOGIN =
      Pattern.compile("\\(?([<>#!].*|nopass|resetpass|reset|on|off)", Pattern.CASE_INSENSITIVE);

  /** Splits the rules into words, and validates them. */
  public RedisUser {
    rules =
        Splitter.on(CharMatcher.whitespace())
            .omitEmptyStrings()
            .splitToList(String.join(" ", rules));
    rules.forEach(RedisUser::requireRule);
  }

  /** A user with the default rules. */
  public RedisUser(Path passwordFile) {
    this(passwordFile, List.of());
  }

  private static void requireRule(String rule) {
    if (LOGIN.matcher(rule).matches()) {
      // The rule is not shown: it may hold a password.
      throw new InvalidSettingException(
          "rules",
          "a rule concerns the login (on, off, reset, nopass, a password): expected keys, channels"
              + " and commands only; the password comes from password-file");
    }
    if (!RULE.matcher(rule).matches()) {
      throw new InvalidSettingException(
          "rules",
          "'" + rule + "' is no ACL rule: expected one like ~key:*, &channel, +get or -@dangerous");
    }
  }
}
