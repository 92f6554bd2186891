package io.ec2cluster.config;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.SettingProblems;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** The section {@code certificates}. If it is set, the cluster has its own authority. */
public record CertificateSettings(
    @Setting("the secret with the authority's key, secretsmanager:NAME; the first node fills it")
        PasswordReference authority,
    @Setting("further host names and addresses by which clients reach the nodes")
        List<String> names,
    @Setting(
            value = "how long a node's certificate is valid; it is renewed after a third of that",
            defaultValue = "365d")
        Duration lifetime) {
  private static final Pattern LABEL = Pattern.compile("[\\w-]{1,63}");
  private static final int LONGEST_NAME = 253;
  private static final Duration SHORTEST = Duration.ofHours(1);
  private static final Duration LONGEST = Duration.ofDays(3650);

  /** Refuses what cannot be put into a certificate. */
  public CertificateSettings {
    names = List.copyOf(names);
    SettingProblems found = new SettingProblems();
    if (!authority.isInSecretsManager()) {
      found.add("authority", "found " + authority + ", expected secretsmanager:NAME");
    }
    for (String name : names) {
      if (!isName(name)) {
        found.add(
            "names",
            "found %s, expected a host name such as db.example.com, or an IP address"
                .formatted(SafeText.of(name)));
      }
    }
    if (lifetime.compareTo(SHORTEST) < 0 || lifetime.compareTo(LONGEST) > 0) {
      found.add("lifetime", "found " + lifetime.toSeconds() + "s, expected 1h to 3650d");
    }
    found.throwIfAny();
  }

  /** Whether a text is an IP address, or a host name whose first label may be {@code *}. */
  public static boolean isName(String text) {
    if (text.contains(":")) {
      return !text.contains("%") && InetAddresses.isInetAddress(text);
    }
    return text.length() <= LONGEST_NAME
        && Splitter.on('.')
            .splitToStream(text.startsWith("*.") ? text.substring(2) : text)
            .allMatch(LABEL.asMatchPredicate());
  }
}
