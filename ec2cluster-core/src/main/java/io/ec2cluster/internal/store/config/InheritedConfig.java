package io.ec2cluster.internal.store.config;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.ConfigurationFile;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.ConfigNode.Mapping;
import io.ec2cluster.internal.settings.syntax.Problems;
import io.ec2cluster.internal.settings.syntax.TreeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Version 0 of a cluster that starts from another one's backups: the configuration that those
 * backups hold, with the new cluster's own secrets.
 *
 * @param text the version's file
 * @param leftOut the users whose secrets the new cluster cannot read
 */
public record InheritedConfig(String text, List<String> leftOut) {
  private static final String HEADING = "# From the backups that this cluster has started from.\n";
  private static final String NAME = "the configuration in the backups";
  private static final String USERS = "users";
  private static final String PASSWORD = "password";

  /** These keys follow from the new cluster's nodes and ports, so its own file has the say. */
  private static final List<String> SHAPE = List.of("failover", "replicas-expected", "pooler");

  public InheritedConfig {
    leftOut = List.copyOf(leftOut);
  }

  /** Whether a version is of this kind. */
  public static boolean is(ConfigVersion version) {
    return version.number() == 0 && version.text().startsWith(HEADING);
  }

  /**
   * Merges two texts. Each user of {@code initial} brings its secret. Every other user keeps the
   * original's secret if this cluster can read that.
   *
   * @param initial the text of {@code cluster-config-initial}
   */
  public static InheritedConfig of(
      String engine, String backedUp, String initial, Passwords passwords) {
    return of(engine, backedUp, initial, reference -> isReadable(reference, passwords));
  }

  static InheritedConfig of(
      String engine, String backedUp, String initial, Predicate<String> readable) {
    Mapping all = parse(backedUp);
    Mapping first = parse(initial);
    Mapping own = section(section(first, engine), USERS);
    Mapping users = Mapping.empty(NAME);
    List<String> leftOut = new ArrayList<>();
    for (Map.Entry<String, ConfigNode.Entry> entry :
        section(section(all, engine), USERS).entries().entrySet()) {
      String name = entry.getKey();
      Mapping user = section(section(section(all, engine), USERS), name);
      Optional<ConfigNode.Scalar> ownSecret = password(section(own, name));
      if (ownSecret.isPresent()) {
        users = users.with(name, user.with(PASSWORD, ownSecret.get()));
      } else if (password(user).map(ConfigNode.Scalar::text).map(readable::test).orElse(true)) {
        users = users.with(name, entry.getValue().value());
      } else {
        leftOut.add(name);
      }
    }
    for (Map.Entry<String, ConfigNode.Entry> entry : own.entries().entrySet()) {
      if (users.find(entry.getKey()).isEmpty()) {
        users = users.with(entry.getKey(), entry.getValue().value());
      }
    }
    Mapping ofEngine = withShape(section(all, engine), section(first, engine));
    if (!users.entries().isEmpty() || !leftOut.isEmpty()) {
      ofEngine = ofEngine.with(USERS, users);
    }
    Mapping merged = withShape(all, first);
    if (!ofEngine.entries().isEmpty()) {
      merged = merged.with(engine, ofEngine);
    }
    return new InheritedConfig(HEADING + TreeText.of("version.yaml", merged), leftOut);
  }

  private static Mapping withShape(Mapping original, Mapping own) {
    Mapping result = original;
    for (String key : SHAPE) {
      Optional<ConfigNode.Entry> entry = own.find(key);
      if (entry.isPresent()) {
        result = result.with(key, entry.get().value());
      }
    }
    return result;
  }

  /** What to tell whoever restores; nothing if no user is left out. */
  public List<String> warnings() {
    return leftOut.stream()
        .map(SafeText::of)
        .map(
            "the user %s cannot log in, because this cluster cannot read the original's secret: add the user with a secret of this cluster, by 'ec2cluster config edit'"
                ::formatted)
        .toList();
  }

  /** An outage of the store is no answer, and fails the caller. */
  private static boolean isReadable(String reference, Passwords passwords) {
    try {
      var _ = passwords.current(NAME, PasswordReference.parse(reference));
      return true;
    } catch (UsageException refused) {
      return false;
    }
  }

  private static Mapping parse(String text) {
    Problems problems = new Problems();
    Mapping tree = ConfigurationFile.parse(NAME, text, problems);
    problems.throwIfAny(NAME);
    return tree;
  }

  private static Mapping section(Mapping parent, String key) {
    return parent.find(key).map(ConfigNode.Entry::value).orElse(null) instanceof Mapping found
        ? found
        : Mapping.empty(NAME);
  }

  private static Optional<ConfigNode.Scalar> password(Mapping user) {
    return user.find(PASSWORD)
        .map(ConfigNode.Entry::value)
        .filter(value -> value instanceof ConfigNode.Scalar && !ConfigNode.isNull(value))
        .map(ConfigNode.Scalar.class::cast);
  }
}
