package io.ec2cluster.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Map;
import java.util.Set;

/**
 * What may not know each other in a circle: every package is a slice, with exceptions that are
 * decided in docs/internals/design-notes.md.
 */
final class PackageSlices implements SliceAssignment {
  private static final String ROOT = "io.ec2cluster";

  /** They stand in the root package because users look there first, and use all that is below. */
  private static final Set<String> ENTRANCE = Set.of("Ec2Cluster", "AgentView");

  /** Engines whose root package holds the way in, on top, and the settings, at the bottom. */
  private static final Set<String> WITH_SETTINGS = Set.of(ROOT + ".postgres", ROOT + ".redis");

  /** The public half is what the internal half reads and makes: one piece of work. */
  private static final Map<String, String> PUBLIC_HALVES =
      Map.of(
          ROOT + ".internal.settings", ROOT + ".config",
          ROOT + ".internal.settings.syntax", ROOT + ".config",
          ROOT + ".internal.cloud.aws", ROOT + ".aws");

  @Override
  public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
    String packageName = javaClass.getPackageName();
    String type = outermost(javaClass).getSimpleName();
    if (packageName.equals(ROOT)) {
      return SliceIdentifier.of(ENTRANCE.contains(type) ? "entrance" : "base");
    }
    if (!packageName.startsWith(ROOT + ".")) {
      return SliceIdentifier.ignore();
    }
    if (WITH_SETTINGS.contains(packageName)) {
      return SliceIdentifier.of(
          packageName,
          type.matches(
                  "(Postgres|Redis)Settings.*|HbaAndUserNameValidator|(SlotsPrune|Migrate|Standby|UpgradeMajor).*Options")
              ? "settings"
              : "entrance");
    }
    return SliceIdentifier.of(PUBLIC_HALVES.getOrDefault(packageName, packageName));
  }

  @Override
  public String getDescription() {
    return "packages (an entrance apart from its package's other types, public halves with theirs)";
  }

  private static JavaClass outermost(JavaClass javaClass) {
    return javaClass.getEnclosingClass().map(PackageSlices::outermost).orElse(javaClass);
  }
}
