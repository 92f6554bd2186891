package io.ec2cluster.elb.internal.commands;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.ec2cluster.config.InvalidSettingException;
import io.ec2cluster.config.Setting;
import io.ec2cluster.config.Template;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.turn.Quorum;
import io.ec2cluster.internal.os.text.Fraction;
import io.ec2cluster.internal.settings.SettingProblems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The section {@code elb} of the configuration. */
public record ElbSettings(
    @Setting(
            "load balancers: classic/NAME, tg/ARN, haproxy/BACKEND@SOCKET; default: those that this instance is in")
        List<String> loadBalancers,
    @Setting("load balancers that lead to the same port, and whose requests may fail in a restart")
        List<String> undrained,
    @Setting("domains whose host names name a load balancer: the last three labels, joined by '-'")
        List<String> supportedDomains,
    @Setting(
            "tags of the fleet's instances, templates that may name host-label and domain too: those that run with all of them count")
        Map<String, Template> fleetTags,
    @Setting(value = "the part of the fleet that stays in service", defaultValue = "2/3")
        Fraction quorum,
    @Setting(value = "how many stay in service at least", defaultValue = "1") int minInstances,
    @Setting(value = "how long a restart waits for its turn", defaultValue = "30m", alias = "wait")
        Duration waiting,
    @Setting(value = "poll interval while it waits", defaultValue = "5s") Duration poll,
    @Setting("how long draining may take; default: the load balancer's own delay and 30 s more")
        Optional<Duration> drainTimeout,
    @Setting(
            value =
                "how long the service, and then each load balancer, may take to be healthy again",
            defaultValue = "5m")
        Duration registerTimeout,
    @Setting(
            "argument vector that exits with code 0 if the service is healthy, such as [curl, -fsS, \"http://localhost/health\"]; default: what the service manager reports")
        List<Template> health,
    @Setting(
            value = "while this file is there nothing is restarted and nothing registered",
            defaultValue = "/var/run/no_register_elb")
        Path flagFile,
    @Setting(
            value =
                "what restarts services: supervisor, systemd, or an argument vector with {{service}}",
            defaultValue = "[supervisor]",
            single = true)
        List<String> serviceManager,
    @Setting(
            "the name of this node's server in HAProxy's backends, a template; default: the servers with its address")
        Optional<Template> haproxyServer,
    @Setting(
            value = "what 'remote' is given of an instance by roll: its address, or its id",
            defaultValue = "address")
        Reach reach,
    @Setting(
            "what keeps the Auto Scaling group from replacing this instance while it is out: standby, or none; default: a restart is refused if the group could")
        Optional<AutoScaling> autoScaling,
    @Setting(
            "the part of each zone's instances that stays in service; default: zones have no floor")
        Optional<Fraction> zoneQuorum,
    @Setting(
            "the instances of each zone, as 'elb count' names them; default: on AWS's load balancers, their Availability Zones")
        Map<String, List<String>> zones,
    @Setting(
            value = "how long a roll watches the canary, and at its end all instances",
            defaultValue = "30s")
        Duration watch,
    @Setting(
            "argument vector that brings back the previous release before the service is restarted, may name {{service}}; default: elb.deploy with the previous release, else a failed roll only stops")
        List<String> rollback,
    @Setting(
            value =
                "whether HAProxy's server goes to maint while sticky clients keep it busy; if not, the drain waits for them to pause",
            defaultValue = "true")
        boolean moveStickyClients,
    @Setting(
            "argument vector that installs the release {{release}} on the drained instance before the service is restarted, may name {{service}}; default: you install it before the roll")
        List<String> deploy,
    @Setting(
            "argument vector that prints the release which the running service serves; default: releases are not compared")
        List<Template> version,
    @Setting(
            value =
                "by how much a restarted instance's share of failed requests may exceed that of the old release",
            defaultValue = "1%")
        Fraction errorMargin,
    @Setting(
            "names of CloudWatch alarms that stop a roll; default: behind AWS, its metrics of failed requests do")
        List<String> alarms) {
  /** The limit of CloudWatch's DescribeAlarms. */
  private static final int MOST_ALARMS = 100;

  /** How an instance that is out is kept from being replaced. */
  public enum AutoScaling {
    NONE,
    STANDBY
  }

  /** How another instance is reached. */
  public enum Reach {
    ADDRESS,
    INSTANCE
  }

  /** Refuses impossible values and invalid load balancers. */
  public ElbSettings {
    loadBalancers = List.copyOf(loadBalancers);
    undrained = List.copyOf(undrained);
    supportedDomains = List.copyOf(supportedDomains);
    fleetTags = ImmutableMap.copyOf(fleetTags);
    health = List.copyOf(health);
    rollback = List.copyOf(rollback);
    deploy = List.copyOf(deploy);
    version = List.copyOf(version);
    alarms = List.copyOf(alarms);
    zones = ImmutableMap.copyOf(Maps.transformValues(zones, List::copyOf));
    serviceManager = List.copyOf(serviceManager);
    SettingProblems found = new SettingProblems();
    checkIds("load-balancers", loadBalancers, found);
    checkIds("undrained", undrained, found);
    for (String domain : supportedDomains) {
      if (domain.isBlank() || domain.startsWith(".") || domain.endsWith(".")) {
        found.add(
            "supported-domains", "found '" + domain + "', expected a domain such as example.com");
      }
    }
    if (serviceManager.isEmpty()) {
      found.add(
          "service-manager", "found nothing, expected supervisor, systemd, or an argument vector");
    }
    checkQuorum("", quorum, minInstances, found);
    zoneQuorum.ifPresent(share -> checkQuorum("zone-", share, 1, found));
    checkZones(zones, found);
    checkWatch(watch, found);
    if (!rollback.isEmpty() && rollback.get(0).isBlank()) {
      found.add("rollback", "found an empty name, expected a program and its arguments");
    }
    if (!deploy.isEmpty() && deploy.get(0).isBlank()) {
      found.add("deploy", "found an empty name, expected a program and its arguments");
    }
    if (!deploy.isEmpty() && version.isEmpty()) {
      found.add(
          "version", "found nothing beside deploy, expected a command that prints the release");
    }
    if (alarms.size() > MOST_ALARMS || alarms.stream().anyMatch(String::isBlank)) {
      found.add("alarms", "found %s, expected up to %d names".formatted(alarms, MOST_ALARMS));
    }
    if (errorMargin.compareTo(Fraction.of(1, 1)) >= 0) {
      found.add("error-margin", "found " + errorMargin + ", expected less than 100%");
    }
    found.checkPositive("waiting", waiting);
    found.checkPositive("poll", poll);
    found.checkPositive("register-timeout", registerTimeout);
    drainTimeout.ifPresent(given -> found.checkPositive("drain-timeout", given));
    found.throwIfAny();
  }

  /** Whether a release can be undone. {@code deploy} can if it is told which one to install. */
  boolean rollsBack() {
    return !rollback.isEmpty()
        || deploy.stream().anyMatch(word -> word.contains(ReleaseCommands.RELEASE));
  }

  double errorShare() {
    return errorMargin.numerator().doubleValue() / errorMargin.denominator().doubleValue();
  }

  boolean entersStandby() {
    return autoScaling.equals(Optional.of(AutoScaling.STANDBY));
  }

  /** How many instances must stay in service. */
  Quorum floor() {
    return new Quorum(quorum, minInstances);
  }

  private static void checkIds(String key, List<String> ids, SettingProblems found) {
    Set<String> names = new HashSet<>();
    for (String name : ids) {
      try {
        if (!names.add(BalancerId.parse(name).toString())) {
          throw new IllegalArgumentException("found '" + name + "' twice, expected it once");
        }
      } catch (IllegalArgumentException wrong) {
        found.add(key, String.valueOf(wrong.getMessage()));
      }
    }
  }

  /** The message of {@link Quorum} begins with the key. */
  private static void checkQuorum(
      String prefix, Fraction quorum, int minInstances, SettingProblems found) {
    try {
      new Quorum(quorum, minInstances).floor(1);
    } catch (InvalidSettingException wrong) {
      found.add(prefix + wrong.key(), String.valueOf(wrong.getMessage()));
    }
  }

  static void checkWatch(Duration watch, SettingProblems found) {
    if (watch.isNegative()) {
      found.add("watch", "found " + watch.toMillis() + "ms, expected 0s or more");
    }
  }

  private static void checkZones(Map<String, List<String>> zones, SettingProblems found) {
    Set<String> seen = new HashSet<>();
    for (String instance : Iterables.concat(zones.values())) {
      if (!seen.add(instance)) {
        found.add("zones", "found '" + instance + "' twice, expected it in one zone");
      }
    }
  }
}
