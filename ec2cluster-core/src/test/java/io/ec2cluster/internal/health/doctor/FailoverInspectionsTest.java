package io.ec2cluster.internal.health.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.script.ScriptEngine;
import io.ec2cluster.script.ScriptSettings;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code doctor} says before an agent runs; {@code ScriptFailoverIT} asks it beside one. */
class FailoverInspectionsTest {
  private static final String POOL =
      "dns: {zone-id: Z1, primary-name: primary.example.com, replica-name: replica.example.com}\n";

  private final Path folder;

  FailoverInspectionsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void replicasHaveToBeKnownAndTheirAgentsWithinReach() throws Exception {
    Finding alone = check("failover", node("dns: {zone-id: Z1}"));
    Finding deaf = check("failover", node(POOL));
    Finding healthy =
        check("failover", node(POOL + "agent: {listen: '0.0.0.0:8008', open-to-network: true}"));

    assertThat(alone.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(alone.fix()).isEqualTo("set dns.replica-name");
    assertThat(deaf.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(deaf.found()).contains("cannot reach the agent at 127.0.0.1:8008");
    assertThat(healthy.verdict()).isEqualTo(Verdict.OK);
    assertThat(healthy.found()).contains("automatic, after 10s");
  }

  @Test
  void anAgentHasToRun() throws Exception {
    String address = "127.0.0.1:" + LoopbackPorts.free();

    Finding finding = check("agent", node(POOL + "agent: {listen: '" + address + "'}"));

    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.found()).contains(address + " does not answer");
  }

  @Test
  void theWatchdogHasToKnowHowTheEngineIsKilled() throws Exception {
    Finding finding = check("watchdog", node(POOL));

    assertThat(finding.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(finding.fix()).contains("script.kill");
  }

  @Test
  void anEngineThatRunsHasToReportItsRole() throws Exception {
    ScriptSettings runs =
        ScriptSettings.of(List.of("true"), List.of("true")).withCheck(List.of("true"));
    Finding unknown = check("role", node(POOL));
    Finding untold = check("role", node(POOL, runs));

    assertThat(unknown.verdict()).isEqualTo(Verdict.NOT_CHECKED);
    assertThat(untold.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(untold.found()).contains("does not report its role");
    assertThat(untold.fix()).contains("probe()");
  }

  @Test
  void thePermissionToWriteIsTriedWithoutWriting() throws Exception {
    FakeOperationContext node = node(POOL);

    assertThat(check("heartbeat lease", node).verdict()).isEqualTo(Verdict.OK);

    assertThat(TableHeartbeatStore.of(node).read()).contains(Heartbeat.none());
  }

  private FakeOperationContext node(String lines) {
    return node(lines, ScriptSettings.of(List.of("true"), List.of("true")));
  }

  private FakeOperationContext node(String lines, ScriptSettings script) {
    String text = "cluster: maindb\nfailover: automatic\n" + lines;
    return FakeOperationContext.builder()
        .settings(
            Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
                .cluster())
        .metadata(Map.of("instance-id", "i-1", "local-ipv4", "10.0.0.1"))
        .section(script)
        .realCommands()
        .stateDirectory(folder)
        .build();
  }

  private static Finding check(String subject, FakeOperationContext node)
      throws InterruptedException {
    return new FailoverInspections(node, new ScriptEngine(), Machine.current())
        .inspections().stream()
            .filter(one -> one.subject().equals(subject))
            .findFirst()
            .orElseThrow()
            .finding();
  }
}
