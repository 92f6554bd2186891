package io.ec2cluster.internal.commands.config;

import com.google.common.base.Suppliers;
import com.google.common.collect.ForwardingMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationException;
import io.ec2cluster.config.ConfigurationProblem;
import io.ec2cluster.config.Template;
import io.ec2cluster.internal.cloud.aws.ImdsMetadata;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import io.ec2cluster.internal.cloud.metadata.MetadataFile;
import io.ec2cluster.internal.health.doctor.FailoverInspections;
import io.ec2cluster.internal.os.text.SafeText;
import io.ec2cluster.internal.plan.context.ClusterDnsNames;
import io.ec2cluster.internal.settings.NameSuggestion;
import io.ec2cluster.internal.settings.template.Templates;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.RoleEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what {@code init} would refuse in a configuration, on any machine. It asks for the instance
 * metadata only if a template has a variable that user data may define. For one use.
 */
public final class OfflineConfigCheck {
  /** Fits a DNS label and every conversion of a percent template. */
  private static final String SAMPLE = "1";

  private static final ImmutableSet<String> OF_A_NODE =
      ImmutableSet.of(
          "cluster",
          "instance-id",
          "local-hostname",
          "local-ipv4",
          "public-hostname",
          "public-ipv4");
  private static final Set<String> WITH_NAMES =
      Sets.union(OF_A_NODE, Set.of("primary-name", "replica-name", "master_cname"));

  private final Configuration configuration;
  private final ClusterSettings settings;
  private final String file;
  private final Supplier<Optional<Set<String>>> ofMetadata;
  private final List<ConfigurationProblem> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  public OfflineConfigCheck(
      Configuration configuration, Optional<Path> metadataFile, Map<String, String> environment) {
    this.configuration = configuration;
    this.settings = configuration.cluster();
    this.file = configuration.file().map(Path::toString).orElse("(no file)");
    this.ofMetadata =
        Suppliers.memoize(
            () -> readMetadata(metadataFile, environment).map(found -> found.variables().keySet()));
  }

  /**
   * Returns warnings about what would not work, or could not be checked here.
   *
   * @throws ConfigurationException with every problem
   */
  public List<String> run(RoleEngine engine) {
    ClusterSettings.Dns dns = settings.dns();
    checkZone(dns);
    dns.primaryName().ifPresent(name -> checkTemplate("dns.primary-name", name, OF_A_NODE));
    dns.replicaName().ifPresent(name -> checkTemplate("dns.replica-name", name, OF_A_NODE));
    dns.memberName().ifPresent(this::checkMemberName);
    dns.target().ifPresent(target -> checkTemplate("dns.target", target, WITH_NAMES));
    if (problems.isEmpty()) {
      checkNames(dns);
    }
    FailoverInspections.missingPool(settings)
        .ifPresent(problem -> warnings.add(problem.found() + ": " + problem.fix()));
    Record own = configuration.section(engine.id(), engine.settings());
    attempt(
        engine.id(),
        () ->
            engine.check(
                settings, own, template -> checkTemplate(engine.id(), template, WITH_NAMES)));
    if (!problems.isEmpty()) {
      throw new ConfigurationException("the configuration", problems);
    }
    return warnings;
  }

  private void checkZone(ClusterSettings.Dns dns) {
    if (settings.cloud() == ClusterSettings.CloudKind.LOCAL) {
      attempt("dns", () -> LocalCloud.at(Path.of("")).names(dns));
    } else if (dns.zone().isEmpty() && dns.zoneId().isEmpty()) {
      problems.add(
          ConfigurationProblem.of(
              file,
              "dns.zone-id",
              "nothing",
              "the id of the hosted zone, such as Z0123456789ABC, or its name as dns.zone"));
    }
  }

  /** Only if the configuration alone determines them. */
  private void checkNames(ClusterSettings.Dns dns) {
    Map<String, String> known =
        settings.cluster().map(name -> Map.of("cluster", name)).orElse(Map.of());
    if (Stream.concat(dns.primaryName().stream(), dns.replicaName().stream())
        .allMatch(name -> known.keySet().containsAll(variablesIn(name, OF_A_NODE)))) {
      attempt(
          "dns",
          () ->
              ClusterDnsNames.of(
                  dns, name -> Templates.render(name, settings.templateSyntax(), known)));
    }
  }

  private void checkMemberName(Template name) {
    String key = "dns.member-name";
    checkTemplate(key, name, Sets.union(OF_A_NODE, Set.of(ClusterDnsNames.NUMBER)));
    if (problems.isEmpty() && !variablesIn(name, OF_A_NODE).contains(ClusterDnsNames.NUMBER)) {
      problems.add(
          ConfigurationProblem.of(
              name.origin(), key, SafeText.of(name.text()), ClusterDnsNames.NUMBERED_NAME));
    }
  }

  private void checkTemplate(String key, Template template, Set<String> usual) {
    attempt(
        key,
        () ->
            Sets.difference(variablesIn(template, usual), usual)
                .forEach(name -> checkVariable(key, template, name, usual)));
  }

  private void checkVariable(String key, Template template, String name, Set<String> usual) {
    Set<String> known = new TreeSet<>(Sets.union(usual, ofMetadata.get().orElse(Set.of())));
    if (known.contains(name)) {
      return;
    }
    Optional<String> meant = NameSuggestion.find(name, known);
    if (ofMetadata.get().isPresent() || meant.isPresent()) {
      problems.add(
          ConfigurationProblem.of(
                  template.origin(),
                  key,
                  "the variable " + SafeText.of(name),
                  "a key of the user data, or one of " + String.join(", ", known))
              .suggesting(meant));
    } else {
      warnings.add(
          "%s: %s: the nodes' metadata or user data must define the variable %s; check this on a node"
              .formatted(template.origin(), key, SafeText.of(name)));
    }
  }

  /** Fills the template with samples, and so throws if it is malformed. */
  private Set<String> variablesIn(Template template, Set<String> usual) {
    Set<String> asked = new TreeSet<>();
    Map<String, String> samples =
        new ForwardingMap<>() {
          @Override
          protected Map<String, String> delegate() {
            return Maps.asMap(usual, name -> SAMPLE);
          }

          @Override
          public String get(@Nullable Object name) {
            asked.add(String.valueOf(name));
            return SAMPLE;
          }
        };
    Templates.render(template, settings.templateSyntax(), samples);
    return asked;
  }

  private Optional<InstanceMetadata> readMetadata(
      Optional<Path> named, Map<String, String> environment) {
    Optional<MetadataFile> given = MetadataFile.chosen(named, environment);
    try {
      return given.isPresent() || settings.cloud() == ClusterSettings.CloudKind.LOCAL
          ? given.map(MetadataFile::read)
          : Optional.of(ImdsMetadata.of(environment).read());
    } catch (EnvironmentException noInstance) {
      return Optional.empty();
    }
  }

  private void attempt(String key, Runnable check) {
    try {
      check.run();
    } catch (UsageException refused) {
      problems.add(ConfigurationProblem.of(file, key, String.valueOf(refused.getMessage())));
    }
  }
}
