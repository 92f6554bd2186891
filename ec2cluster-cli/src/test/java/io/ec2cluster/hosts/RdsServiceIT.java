package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.rds.RdsClient;

/** {@code rds run} as the package's unit, beside the distribution's HAProxy. */
@OnHosts
@Timeout(600)
class RdsServiceIT {

  private static final String UNIT = "ec2cluster-rds.service";
  private static final String FILE = "/etc/ec2cluster/config.yaml";
  private static final String CONFIGURATION =
      """
      dns: {zone-id: %s}
      rds:
        clusters:
          c:
            master: {instance-id: m1}
            replicas: [{id: s1}, {id: s2}]
            autoscale: {cpu: %s}
            pool: {name: readers.example.com}
            haproxy: {file: /etc/haproxy/conf.d/c.cfg, reload: [systemctl, reload, haproxy]}
      """;

  @Test
  void unitRefusesATypoAndLeadsReadersToANewReplicaAfterAKill() throws IOException {
    try (Vpc vpc = new Vpc("rds-service");
        RdsClient rds = vpc.client(RdsClient.builder())) {
      rds.createDBInstance(master ->
          master
              .dbInstanceIdentifier("m1")
              .engine("postgres")
              .dbInstanceClass("db.t3.micro")
              .allocatedStorage(20)
              .backupRetentionPeriod(1));
      Host node = vpc.launch("node");
      node.upload(Program.deb(), "/srv/ec2cluster.deb");
      node.run(
          """
          apt-get -qq update; apt-get -qq install haproxy /srv/ec2cluster.deb
          mkdir /etc/haproxy/conf.d
          echo 'EXTRAOPTS="-f /etc/haproxy/conf.d"' >>/etc/default/haproxy
          systemctl restart haproxy
          """);

      node.write(FILE, CONFIGURATION.formatted(Vpc.ZONE_ID, "600%"));
      assertThat(node.run("systemctl enable --now %s || echo refused".formatted(UNIT)))
          .endsWith("refused");
      Await.until(() -> assertThat(node.log()).contains("expected a whole percentage"));

      node.write(FILE, CONFIGURATION.formatted(Vpc.ZONE_ID, "60%"));
      node.run("systemctl start " + UNIT);
      Await.until(() ->
          assertThat(node.log()).contains("c: lead HAProxy to the master m1", "c: create s1"));
      node.run("systemctl kill --signal=KILL " + UNIT);

      Await.until(() ->
          assertThat(node.log()).contains("c: lead HAProxy to s1", "c: record that s1 is ready"));
      assertThat(vpc.records().toString()).contains("s1.").doesNotContain("m1:fallback");
      node.run("bash -c ': >/dev/tcp/127.0.0.1/5432'");
      assertThat(node.run("systemctl stop %1$s; systemctl show -P Result %1$s".formatted(UNIT)))
          .isEqualTo("success");
    }
  }
}
