package io.ec2cluster.elb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.elb.internal.balancer.haproxy.RealHaproxy;
import io.ec2cluster.elb.internal.commands.LedgerOptions;
import io.ec2cluster.elb.internal.commands.RestartCommand;
import io.ec2cluster.metadata.InstanceMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts behind a real HAProxy with several backends, on a machine that may be shut down. */
@Tag("ci")
@Timeout(120)
class OrdinaryLifeIT {
  private final List<Ec2Cluster> clusters = new ArrayList<>();
  private final Path folder;
  private final RealHaproxy haproxy;

  OrdinaryLifeIT(@TempDir Path folder) throws Exception {
    this.folder = folder;
    haproxy =
        RealHaproxy.start(
            folder,
            """
            backend web
                server web1 127.0.0.1:1
                server web2 127.0.0.2:1
                server web3 127.0.0.3:1
            backend api
                server api1 127.0.0.1:1
                server api2 127.0.0.2:1
                server api3 127.0.0.3:1
            listen admin
                bind %s/admin
                server admin1 127.0.0.1:2
            backend others
                server web1 127.0.0.2:1
                server off 127.0.0.1:1 disabled
            backend checked
                server one 127.0.0.5:1 check
            backend tracking
                server one 127.0.0.5:1 track checked/one
            """
                .formatted(folder));
    // Its restart fails. It says the file "system" as the system's state.
    program(
        "systemctl",
        """
        case $1 in
          is-system-running) cat "${0%/*}/system" ;;
          show) echo LoadState=loaded ;;
          *) echo "Job for web.service canceled." >&2; exit 1 ;;
        esac
        """);
    program("journalctl", "");
    // Supervisor ends while it restarts the program.
    program(
        "supervisorctl",
        """
        [ "$1" = restart ] && touch "$0.gone"
        [ -e "$0.gone" ] && { echo "unix:///run/supervisor.sock no such file"; exit 4; }
        echo "web RUNNING pid 7, uptime 0:10:00"
        """);
    Files.writeString(folder.resolve("system"), "running\n");
  }

  @AfterEach
  void stop() {
    clusters.forEach(Ec2Cluster::close);
    haproxy.close();
  }

  @Test
  void otherBackendsThatLeadToTheInstanceAreNamed() throws Exception {
    assertThat(Elb.of(node(1, "", "web")).restart("NONE").message())
        .contains(id("api") + " leads to the same port");
    assertThat(warnings(1, withoutApi(), "web"))
        .contains(id("admin") + ", " + id("api") + ", where");
    assertThat(warnings(1, "", "web", "api")).contains("from " + id("admin") + ", where");
    assertThat(warnings(1, "haproxy-server: web1,", "web"))
        .contains("from " + id("api") + ", where");
    assertThat(warnings(3, "", "web", "api")).isEmpty();
    assertThat(warnings(5, "", "checked")).as("a tracking server is drained too").isEmpty();
  }

  @Test
  void afterAShutdownOfSystemdTheRepairWaitsForHealthAndPutsItBack() throws Exception {
    Files.writeString(folder.resolve("system"), "stopping\n");

    isCutShortAndRepaired(node(1, withoutApi() + "service-manager: systemd,", "web"));
  }

  @Test
  void soItDoesAfterAShutdownOfSupervisor() throws Exception {
    isCutShortAndRepaired(node(1, withoutApi() + "service-manager: supervisor,", "web"));
  }

  private void isCutShortAndRepaired(Ec2Cluster node) throws Exception {
    assertThat(Elb.of(node).restart("web").message()).contains("cut short");
    assertThat(serves()).isFalse();

    assertThat(repair(node).message()).contains("not healthy");
    assertThat(serves()).isFalse();

    Files.writeString(folder.resolve("healthy"), "");
    assertThat(repair(node).outcome()).isEqualTo(Outcome.DONE);
    assertThat(serves()).isTrue();
  }

  @Test
  void aServiceThatFailsByItselfStaysOut() throws Exception {
    Ec2Cluster node = node(1, withoutApi() + "service-manager: systemd,", "web");

    assertThat(Elb.of(node).restart("web").message()).contains("kept out");

    assertThat(repair(node).outcome()).isEqualTo(Outcome.DONE);
    assertThat(serves()).isFalse();
  }

  @Test
  void aHaproxyOfTheSameNameWithOtherServersLeavesTheLedgerAlone() throws Exception {
    Ec2Cluster production = node(1, withoutApi() + "service-manager: systemd,", "web");
    assertThat(Elb.of(production).restart("web").message()).contains("kept out");

    for (int server = 1; server <= 3; server++) {
      haproxy.ask("set server web/web%1$d addr 127.0.0.1%1$d".formatted(server));
    }
    Ec2Cluster staging = node(11, "", "web");

    assertThat(Elb.of(staging).restart("NONE").message()).contains("with other servers");
    assertThat(repair(staging).outcome()).isEqualTo(Outcome.REFUSED);
  }

  private String withoutApi() {
    return "undrained: [\"%s\"],".formatted(id("api"));
  }

  private static Report repair(Ec2Cluster node) {
    return node.run("elb", "repair", new LedgerOptions(false), false);
  }

  private String warnings(int number, String more, String... backends) throws IOException {
    Report report =
        node(number, more, backends)
            .run(
                "elb",
                "restart",
                new RestartCommand.RestartOptions(
                    "NONE",
                    Optional.empty(),
                    false,
                    Optional.empty(),
                    true,
                    false,
                    Optional.empty(),
                    Optional.empty()),
                true);
    report.orThrow();
    return String.join("\n", report.notes());
  }

  private String id(String backend) {
    return haproxy.id(backend).toString();
  }

  private boolean serves() throws InterruptedException {
    return haproxy
        .ask("show stat")
        .lines()
        .anyMatch(line -> line.startsWith("web,web1,") && line.contains(",no check,"));
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Ec2Cluster node(int number, String more, String... backends) throws IOException {
    List<String> ids = List.of(backends).stream().map(name -> '"' + id(name) + '"').toList();
    Path file =
        Files.writeString(
            folder.resolve("config.yaml"),
            """
            cluster: web
            cloud: local
            local-dir: cloud
            state-dir: state
            dns: {zone: example.com}
            elb: {%s load-balancers: %s, poll: 100ms, register-timeout: 2s, flag-file: flag,
                  health: [test, -e, %s/healthy]}
            """
                .formatted(more, ids, folder));
    Ec2Cluster cluster =
        Ec2Cluster.builder()
            .configuration(file)
            .environment(Map.of("PATH", folder + ":/usr/bin:/bin"))
            .metadata(() ->
                InstanceMetadata.of(
                    Map.of("instance-id", "i-" + number, "local-ipv4", "127.0.0." + number)))
            .build();
    clusters.add(cluster);
    return cluster;
  }
}
