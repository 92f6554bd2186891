package io.ec2cluster.internal.settings;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.config.Template;
import io.ec2cluster.config.TemplateSyntax;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks core's settings for errors that would otherwise only show when {@code init} runs on a
 * booting node, so that {@code config check} finds them.
 */
public final class ClusterSettingsValidator {
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final Pattern ZONE_ID = Pattern.compile("(/hostedzone/)?[A-Za-z0-9_-]+");

  /** Match variables in both template syntaxes; VARIABLE is substituted for their value. */
  private static final Pattern MUSTACHE = Pattern.compile("\\{\\{\\{?[^{}]*\\}?\\}\\}");

  private static final Pattern PERCENT = Pattern.compile("%\\([^()]*\\)[^A-Za-z]{0,20}[A-Za-z]");
  private static final String VARIABLE = "x";

  private final ClusterSettings settings;
  private final ConfigNode.Mapping tree;
  private final Problems problems;

  private ClusterSettingsValidator(
      ClusterSettings settings, ConfigNode.Mapping tree, Problems problems) {
    this.settings = settings;
    this.tree = tree;
    this.problems = problems;
  }

  /**
   * Checks the settings and adds the problems that it finds.
   *
   * @param tree the source of the settings
   * @param engines the available engines; empty if unknown
   */
  public static void check(
      ClusterSettings settings, ConfigNode.Mapping tree, Set<String> engines, Problems problems) {
    ClusterSettingsValidator rules = new ClusterSettingsValidator(settings, tree, problems);
    rules.checkTop(engines);
    rules.checkZone();
    rules.checkName("primary-name", settings.dns().primaryName());
    rules.checkName("replica-name", settings.dns().replicaName());
    rules.checkName("member-name", settings.dns().memberName());
    settings.dns().target().ifPresent(rules::checkTarget);
  }

  private void checkTop(Set<String> engines) {
    Optional<String> cluster = settings.cluster();
    if (cluster.isPresent() && !LABEL.matcher(cluster.get()).matches()) {
      add(
          "cluster",
          SafeText.of(cluster.get()),
          "a DNS label in lower case: 1 to 63 of a-z, 0-9 and '-', no '-' at its ends");
    }
    Optional<String> engine = settings.engine();
    if (engine.isPresent() && !engines.isEmpty() && !engines.contains(engine.get())) {
      problems.add(
          ConfigurationProblem.of(
                  origin("engine"),
                  "engine",
                  SafeText.of(engine.get()),
                  "one of " + String.join(", ", engines))
              .suggesting(engine.get(), engines));
    }
    if (settings.cloud() == ClusterSettings.CloudKind.LOCAL && settings.localDir().isEmpty()) {
      add(
          "local-dir",
          "nothing",
          "the directory of the local back end where cloud is local; or the option --local-dir");
    }
  }

  private void checkZone() {
    settings
        .dns()
        .zone()
        .filter(zone -> !isName(zone))
        .ifPresent(
            zone -> add("dns.zone", SafeText.of(zone), "a domain name alone, such as example.com"));
    Optional<String> zoneId = settings.dns().zoneId();
    if (zoneId.isPresent() && !ZONE_ID.matcher(zoneId.get()).matches()) {
      add(
          "dns.zone-id",
          SafeText.of(zoneId.get()),
          "the id of a hosted zone, such as Z0123456789ABC; its name belongs in dns.zone");
    }
  }

  private void checkName(String key, Optional<Template> template) {
    if (template.isEmpty()) {
      return;
    }
    String path = "dns." + key;
    String text = template.get().text();
    String sample = sample(text);
    if (other().matcher(text).find()) {
      add(path, SafeText.of(text), "variables " + form() + ", or the other template-syntax");
    } else if (!isName(sample)) {
      add(
          path,
          SafeText.of(text),
          "a domain name, such as db.example.com, with variables " + form());
    } else {
      checkInZone(path, text);
    }
  }

  /** Checks that a name lies in the zone. Only the part without variables can be compared. */
  private void checkInZone(String path, String text) {
    Optional<DnsName> zone =
        settings.dns().zone().filter(ClusterSettingsValidator::isName).map(DnsName::of);
    String literal = own().matcher(text).replaceAll("\n");
    String end = literal.substring(literal.lastIndexOf('\n') + 1);
    Optional<String> known =
        end.equals(text)
            ? Optional.of(text)
            : afterDot(end).filter(ClusterSettingsValidator::isName);
    if (zone.isEmpty() || known.isEmpty()) {
      return;
    }
    DnsName name = DnsName.of(known.get());
    if (!name.isAtOrBelow(zone.get()) && !zone.get().isAtOrBelow(name)) {
      add(path, SafeText.of(text), "a name in the zone " + zone.get() + ", which dns.zone names");
    }
  }

  private static Optional<String> afterDot(String end) {
    int dot = end.indexOf('.');
    return dot < 0 ? Optional.empty() : Optional.of(end.substring(dot + 1));
  }

  /**
   * A single word without a dot is probably a misspelled keyword, because clients could not resolve
   * it.
   */
  private void checkTarget(Template target) {
    String text = target.text();
    if (other().matcher(text).find()) {
      add(
          "dns.target",
          SafeText.of(text),
          "variables " + form() + ", or the other template-syntax");
    } else if (DnsTarget.named(text).isEmpty()
        && CharMatcher.anyOf(".:").matchesNoneOf(text)
        && !own().matcher(text).find()) {
      List<String> words = Arrays.stream(DnsTarget.values()).map(DnsTarget::word).toList();
      problems.add(
          ConfigurationProblem.of(
                  origin("dns.target"),
                  "dns.target",
                  SafeText.of(text),
                  "one of " + String.join(", ", words) + ", a full host name, or a template")
              .suggesting(text, words));
    }
  }

  private String sample(String text) {
    return own().matcher(text).replaceAll(VARIABLE);
  }

  private Pattern own() {
    return settings.templateSyntax() == TemplateSyntax.MUSTACHE ? MUSTACHE : PERCENT;
  }

  private Pattern other() {
    return settings.templateSyntax() == TemplateSyntax.MUSTACHE ? PERCENT : MUSTACHE;
  }

  private String form() {
    return settings.templateSyntax() == TemplateSyntax.MUSTACHE
        ? "as {{cluster}}"
        : "as %(cluster)s";
  }

  private static boolean isName(String text) {
    try {
      DnsName.of(text);
      return true;
    } catch (IllegalArgumentException none) {
      return false;
    }
  }

  private void add(String path, String found, String expected) {
    problems.add(ConfigurationProblem.of(origin(path), path, found, expected));
  }

  /** The origin of a key, or of the section that should contain it. */
  private String origin(String path) {
    ConfigNode.Mapping section = tree;
    String origin = tree.origin();
    for (String key : Splitter.on('.').split(path)) {
      Optional<ConfigNode.Entry> entry = section.find(key);
      if (entry.isEmpty()) {
        return origin;
      }
      origin = entry.get().origin();
      if (entry.get().value() instanceof ConfigNode.Mapping inner) {
        section = inner;
      }
    }
    return origin;
  }
}
