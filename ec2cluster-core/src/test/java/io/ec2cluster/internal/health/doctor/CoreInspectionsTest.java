package io.ec2cluster.internal.health.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Finding.Verdict;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.cloud.metadata.text.UserData;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.script.ScriptEngine;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What core checks on a machine whose file tree a test has made. */
class CoreInspectionsTest {
  private static final String AGENT = "ec2cluster-agent.service";
  private static final String TIMER = "ec2cluster-pool-check.timer";
  private static final String POOL = "dns: {zone-id: Z1, replica-name: replica.example.com}\n";
  private static final String NO_POOL = "dns: {zone-id: Z1}\n";

  private final Path root;
  private final Machine machine;

  CoreInspectionsTest(@TempDir Path root) {
    this.root = root;
    this.machine = new Machine(root, List.of(root.resolve("bin")), "nobody", false);
  }

  @Test
  void theReplicaPoolNeedsTheAgentOrTheTimer() throws Exception {
    startSystemd();
    Finding none = poolCheck();
    Path timer = enable("timers.target.wants", TIMER);
    Finding byTimer = poolCheck();
    Files.delete(timer);
    enable("multi-user.target.wants", AGENT);
    Finding byAgent = poolCheck();

    assertThat(none.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(none.found()).contains("neither " + AGENT + " nor " + TIMER + " is enabled");
    assertThat(none.fix()).contains("systemctl enable --now " + AGENT);
    assertThat(byTimer).isEqualTo(Finding.ok("by " + TIMER));
    assertThat(byAgent).isEqualTo(Finding.ok("by " + AGENT));
  }

  @Test
  void theTimerBesideTheAgentIsOneTooMany() throws Exception {
    startSystemd();
    enable("timers.target.wants", TIMER);
    enable("multi-user.target.wants", AGENT);

    Finding finding = poolCheck();

    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.found()).contains(AGENT, TIMER);
    assertThat(finding.fix()).isEqualTo("systemctl disable --now " + TIMER);
  }

  @Test
  void anAgentWithThePoolCheckOffDoesNotCount() throws Exception {
    startSystemd();
    enable("multi-user.target.wants", AGENT);
    String never = POOL + "agent: {tasks: {pool check: 0s}}\n";

    Finding alone = check("pool check", never);
    enable("timers.target.wants", TIMER);
    Finding beside = check("pool check", never);

    assertThat(alone.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(alone.found()).contains("agent.tasks").doesNotContain(TIMER);
    assertThat(beside.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(beside.found()).contains("the agent also stops " + TIMER);
    assertThat(beside.fix()).contains("agent.tasks");
  }

  @Test
  void cronAlsoCountsAndWithoutSystemdNothingElseIsKnown() throws Exception {
    Finding unknown = poolCheck();
    Path crontab = Files.createDirectories(root.resolve("etc/cron.d")).resolve("ec2cluster");
    Files.writeString(crontab, "# * * * * * root ec2cluster pool check\n");
    Finding commented = poolCheck();
    Files.writeString(crontab, "* * * * * root /usr/bin/ec2cluster postgres pool check\n");
    Finding byCron = poolCheck();
    startSystemd();
    enable("multi-user.target.wants", AGENT);
    Finding twice = poolCheck();

    assertThat(unknown.verdict()).isEqualTo(Verdict.NOT_CHECKED);
    assertThat(commented.verdict()).isEqualTo(Verdict.NOT_CHECKED);
    assertThat(byCron).isEqualTo(Finding.ok("by " + crontab));
    assertThat(twice.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(twice.fix()).contains(crontab.toString());
  }

  @Test
  void withoutAPoolNothingIsSaidOfItsCheck() {
    assertThat(find("pool check", NO_POOL)).isEmpty();
  }

  @Test
  void theProgramThatReachesOtherNodesHasToBeThere() throws Exception {
    String vector =
        NO_POOL + "remote: [ssh, -oBatchMode=yes]\nremote-program: [sudo, ec2cluster]\n";
    Finding missing = check("remote", vector);
    Path program = Files.createDirectories(root.resolve("bin")).resolve("ssh");
    assertThat(Files.createFile(program).toFile().setExecutable(true)).isTrue();
    Finding there = check("remote", vector);

    assertThat(missing.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(missing.found()).contains("ssh is in none of the folders of PATH");
    assertThat(missing.fix()).contains("correct remote");
    assertThat(there.verdict()).isEqualTo(Verdict.OK);
    assertThat(there.found())
        .contains(
            "ssh -oBatchMode=yes; ssh can be run",
            "no login to another node was tried",
            "'sudo ec2cluster'");
    assertThat(find("remote", NO_POOL)).isEmpty();
  }

  @Test
  void theJobsOfThePrimaryNeedSomethingThatRunsThem() throws Exception {
    String daily = NO_POOL + "schedule: [{name: a, calendar: 0 3 * * *, command: [/bin/true]}]\n";
    Finding nothing = check("schedule", daily);
    Files.createDirectories(root.resolve("etc/cron.d"));
    Finding cron = check("schedule", daily);

    assertThat(nothing.verdict()).isEqualTo(Verdict.PROBLEM);
    assertThat(nothing.found()).contains("nothing here can run the jobs", "install cron");
    assertThat(cron.verdict()).as(cron.found()).isEqualTo(Verdict.OK);
    assertThat(find("schedule", NO_POOL)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#!/bin/bash\ncluster=maindb\n",
        "#cloud-config\npackages: [redis]\n",
        "Content-Type: multipart/mixed; boundary=b\n",
        "cluster = 'of another tool'\n",
        "{\"run_list\": [\"base\"]}"
      })
  void userDataOfOtherToolsIsNoFault(String text) throws Exception {
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(plain);
    }

    assertThat(metadata(plain, "cluster: maindb").verdict()).isEqualTo(Verdict.OK);
    assertThat(metadata(packed.toByteArray(), "cluster: maindb").verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void userDataThatShouldNameTheClusterHasToBeReadable() throws Exception {
    Finding finding = metadata("{'cluster': 'maindb'}".getBytes(StandardCharsets.UTF_8), "");

    assertThat(finding.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(finding.fix()).isEqualTo("correct the user data");
  }

  private Finding metadata(byte[] userData, String configuration) throws InterruptedException {
    UserData read = UserData.of(userData);
    InstanceMetadata metadata =
        new InstanceMetadata(Map.of("instance-id", "i-1"), Map.of(), read.members(), read.notes());
    FakeOperationContext context =
        FakeOperationContext.builder()
            .settings(
                Configuration.parse(
                        "config.yaml",
                        NO_POOL + configuration,
                        ConfigurationScope.of(Map.of(), Map.of()))
                    .cluster())
            .cloud(new FakeCloud(metadata, FakeHostedZone.of("example.com")))
            .stateDirectory(root.resolve("state"))
            .build();
    return new CoreInspections(List.of(new ScriptEngine()), machine)
        .inspections(context).stream()
            .filter(one -> one.subject().equals("metadata"))
            .findFirst()
            .orElseThrow()
            .finding();
  }

  private Finding poolCheck() throws InterruptedException {
    return check("pool check", POOL);
  }

  private Finding check(String subject, String configuration) throws InterruptedException {
    return find(subject, configuration).orElseThrow().finding();
  }

  private Optional<Inspection> find(String subject, String configuration) {
    FakeOperationContext context =
        FakeOperationContext.builder()
            .settings(
                Configuration.parse(
                        "config.yaml",
                        "cluster: maindb\n" + configuration,
                        ConfigurationScope.of(Map.of(), Map.of()))
                    .cluster())
            .stateDirectory(root.resolve("state"))
            .build();
    return new CoreInspections(List.of(new ScriptEngine()), machine)
        .inspections(context).stream().filter(one -> one.subject().equals(subject)).findFirst();
  }

  private void startSystemd() throws IOException {
    Files.createDirectories(root.resolve("run/systemd/system"));
  }

  /** As {@code systemctl enable} does. */
  private Path enable(String folder, String unit) throws IOException {
    Path wants = Files.createDirectories(root.resolve("etc/systemd/system").resolve(folder));
    return Files.createSymbolicLink(wants.resolve(unit), Path.of("/etc/systemd/system", unit));
  }
}
