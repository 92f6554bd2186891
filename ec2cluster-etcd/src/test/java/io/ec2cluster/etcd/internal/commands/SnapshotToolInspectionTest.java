package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the program beside etcd can test and restore snapshots. */
class SnapshotToolInspectionTest {
  @ParameterizedTest
  @CsvSource({
    "etcdctl, 3.5.35, true, OK",
    "etcdutl, 3.6.16, true, OK",
    "etcdctl, 3.6.16, true, PROBLEM",
    "etcdctl, 3.6.16, false, WARNING",
    "other, 3.6.16, false, WARNING"
  })
  void doctorNoticesAToolThatIsMissingOrUnable(
      String name, String version, boolean scheduled, Finding.Verdict expected, @TempDir Path root)
      throws IOException, InterruptedException {
    Files.createFile(
        root.resolve(name),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    String section =
        "etcd: {binary: %s/etcd%s}".formatted(root, scheduled ? ", snapshots: {to: /srv}" : "");
    FakeOperationContext context =
        FakeOperationContext.builder()
            .section(
                Configuration.parse(
                        "config.yaml",
                        section,
                        ConfigurationScope.of(Map.of(), Map.of("etcd", EtcdSettings.class)))
                    .section("etcd", EtcdSettings.class))
            .commands(command -> FakeCommands.succeeded("etcdctl version: " + version))
            .build();

    Finding finding =
        new EtcdInspections(context, new Machine(root, List.of(), "nobody", false))
            .all().stream()
                .filter(one -> one.subject().equals("snapshot tool"))
                .findFirst()
                .orElseThrow()
                .finding();

    assertThat(finding.verdict()).as(finding.found()).isEqualTo(expected);
  }
}
