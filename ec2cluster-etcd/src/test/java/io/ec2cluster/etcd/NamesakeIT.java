package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.etcd.internal.cluster.BackendFoundingStore;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.GroupStamp;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two groups that have the same cluster name and the same table. */
@Tag("ci")
@Timeout(180)
class NamesakeIT {
  private static final String PRODUCTION = "127.75.3.1";
  private static final String STAGING = "127.75.3.2";

  @Test
  void nothingThatStagingDoesStopsProduction(@TempDir Path directory) throws Exception {
    String snapshot = directory.resolve("night.snapshot").toString();
    try (NodeFixture production = group(directory, PRODUCTION);
        NodeFixture staging = group(directory, STAGING)) {
      production.run("i-1", PRODUCTION);
      production.awaitMembers(Map.of(PRODUCTION, PRODUCTION));
      production.api(PRODUCTION).put("order", "paid");
      assertThat(production.ask("snapshot", "i-1", PRODUCTION, snapshot).exitCode()).isZero();

      assertThat(staging.ask("restore", "i-2", STAGING, snapshot).json())
          .contains("is taken in this table");
      assertThat(staging.ask("refound", "i-2", STAGING, "true").exitCode()).isEqualTo(3);
      assertThat(staging.ask("recover", "i-2", STAGING).json()).contains("is taken in this table");

      assertThat(staging.ask("restore", "i-2", STAGING, snapshot, "--replace-group").exitCode())
          .isZero();
      staging.run("i-2", STAGING);
      staging.awaitMembers(Map.of(STAGING, STAGING));
      production.await(
          "the notice", () -> production.logText("i-1").contains("another group has replaced"));
      production.kill("i-1");
      production.run("i-1", PRODUCTION);
      production.awaitMembers(Map.of(PRODUCTION, PRODUCTION));
      assertThat(production.api(PRODUCTION).get("order")).contains("paid");
    }
  }

  @Test
  void aRecordOfAnEarlierReleaseIsReplacedOnlyByItsOwnGroup(@TempDir Path directory)
      throws Exception {
    try (NodeFixture production = group(directory, PRODUCTION);
        NodeFixture staging = group(directory, STAGING)) {
      GroupMember founder =
          new GroupMember(
              PRODUCTION, production.peerUrl(PRODUCTION), production.clientUrl(PRODUCTION));
      RecordStore records =
          new RecordStore(
              LocalCloud.at(directory.resolve("cloud"))
                  .zone(DnsName.of("example.org"))
                  .build()
                  .records(),
              Time.system(),
              new Random());
      new BackendFoundingStore(records, RecordKey.of("etcd", "maindb", "founding"), GroupStamp.NONE)
          .create(FoundingRecord.first(List.of(founder), "token").formed());

      assertThat(staging.ask("refound", "i-2", STAGING, "true").exitCode()).isEqualTo(3);
      assertThat(production.ask("refound", "i-1", PRODUCTION, "true").exitCode()).isZero();
    }
  }

  private static NodeFixture group(Path directory, String address) {
    return new NodeFixture(directory, "group: {members: [%s]}".formatted(address));
  }
}
