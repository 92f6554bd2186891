package io.ec2cluster.internal.health.doctor;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Debian's packages restart their server when they are upgraded. So unattended upgrades have to
 * leave them out, and then somebody has to hear of their updates.
 */
final class UnattendedUpgradesInspection {
  /** The engines whose packages' names begin with their own. */
  private static final List<String> ENGINES = List.of("postgres", "redis");

  /** As in {@code Inst redis-server [5:8.0.2-3] (5:8.0.2-3+deb13u1 Debian-Security:13 [amd64])}. */
  private static final Pattern UPGRADE = Pattern.compile("(?m)^Inst (\\S++) \\[\\S++ \\((\\S++)");

  private static final String BLACKLIST = "Unattended-Upgrade::Package-Blacklist";

  private final Commands commands;
  private final String engine;

  UnattendedUpgradesInspection(Commands commands, String engine) {
    this.commands = commands;
    this.engine = engine;
  }

  /** Empty on a machine without unattended upgrades, whose operator installs all updates. */
  Optional<Inspection> inspection(Machine machine) {
    return machine
        .find("unattended-upgrade")
        .filter(program -> ENGINES.contains(engine))
        .map(program -> new Inspection("updates of " + engine, "", this::check));
  }

  Finding check() throws InterruptedException {
    CommandResult excluded = run("apt-config", "dump", "--no-empty", "--format", "%v%n", BLACKLIST);
    CommandResult upgrades = run("apt-get", "--simulate", "dist-upgrade");
    for (CommandResult result : List.of(excluded, upgrades)) {
      if (!result.succeeded()) {
        return Finding.notChecked("could not ask apt: " + result.lastWords(1));
      }
    }
    // Each entry is a pattern for the beginning of a name (unattended-upgrades, README).
    if (excluded.output().lines().noneMatch(entry -> entry.contains(engine))) {
      return Finding.warning(
          "unattended upgrades may restart the server at any time, without a handover",
          "write '%s { \"%s\"; };' to /etc/apt/apt.conf.d/52ec2cluster"
              .formatted(BLACKLIST, engine));
    }
    List<String> pending =
        UPGRADE
            .matcher(upgrades.output())
            .results()
            .filter(upgrade -> upgrade.group(1).startsWith(engine))
            .map(upgrade -> upgrade.group(1) + " " + upgrade.group(2))
            .toList();
    return pending.isEmpty()
        ? Finding.ok("none in apt's lists; unattended upgrades leave the server alone")
        : Finding.warning(
            "not installed yet: " + String.join(", ", pending),
            "see 'A new minor version' in docs/operate/maintenance.md");
  }

  private CommandResult run(String... arguments) throws InterruptedException {
    return commands.run(
        Command.of(List.of(arguments))
            .withEnvironment(Map.of("LC_ALL", "C"))
            .within(Duration.ofSeconds(8)));
  }
}
