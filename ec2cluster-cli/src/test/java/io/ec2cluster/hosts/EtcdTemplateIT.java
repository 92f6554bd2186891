package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** etcd from its template, whose {@code ProgramUrl} names the jar. */
@OnHosts
@Timeout(600)
class EtcdTemplateIT {
  private static final String DATA = "/var/lib/etcd";

  /**
   * Serves Debian's etcd in the form of a release, whatever its version, and prints the checksum.
   */
  private static final String MIRROR =
      """
      cd /srv; release=etcd-v3.4.23-linux-amd64; mkdir $release
      for deb in debs/etcd-*.deb; do dpkg-deb --extract $deb files; done
      cp files/usr/bin/etcd* $release; cp $release/etcdctl /usr/bin
      tar -c $release | gzip -1 >$release.tar.gz
      ln -s . v3.4.23; systemd-run --quiet python3 -m http.server --directory /srv 8000
      sha256sum $release.tar.gz | cut -c -64
      """;

  @Test
  void threeHostsFoundAClusterAndANewOneReplacesAMember() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("etcd-template")) {
      Host client = vpc.launch("client");
      Stack stack = stack(vpc, client, 3, "yes");

      List<Host> founders = stack.launch(DATA);
      Host ended = founders.get(0);
      issue(client, ended);
      // The client verifies a member whose certificate root has renewed.
      ended.run("ec2cluster etcd certificates renew --force");
      assertThat(etcdctl(client, ended, "put key before")).isEqualTo("OK");

      assertThat(
              client
                  .attempt(
                      "etcdctl --cacert /root/tls/authority.pem --endpoints=https://%s:2379 del key"
                          .formatted(ended.address()))
                  .succeeded())
          .isFalse();
      assertVoters(client, founders);

      stack.terminate(ended);
      Host replacement = stack.launch(DATA).get(0);

      assertVoters(client, List.of(replacement, founders.get(1), founders.get(2)));
      // Serializable: from the member's own copy.
      assertThat(etcdctl(client, replacement, "get key --consistency=s --print-value-only"))
          .isEqualTo("before");
      etcdctl(client, replacement, "put key after");
      for (Host member : List.of(ended, founders.get(1), founders.get(2), replacement)) {
        assertThat(Stack.signals(vpc, member)).containsExactly("Group SUCCESS");
      }
      String report = "systemctl start ec2cluster-disks; cat /run/ec2cluster-disks/metrics";
      Await.until(() -> assertThat(replacement.run(report)).contains("Writable=1 Problems=0"));
      String list = "aws s3 ls --recursive s3://" + stack.output("SnapshotBucket");
      Await.until(() -> assertThat(client.run(list)).containsPattern("etcd/maindb-.*\\.snapshot"));
    }
  }

  @Test
  void anOperatorRaisesTheQuotaOfAStack() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("etcd-config")) {
      Host node = stack(vpc, vpc.launch("client"), 1).launch(DATA).get(0);
      node.run("echo 'etcd: {extra-args: [--quota-backend-bytes=3000000000]}' >cluster.yaml");

      node.runAsOperator("ec2cluster config apply cluster.yaml");

      assertThat(node.run("curl -s --noproxy '*' http://%s:2381/metrics".formatted(node.address())))
          .contains("etcd_server_quota_backend_bytes 3e+09");
      assertThat(node.run("ec2cluster config history")).contains("version 1 (current)");
      assertThat(node.runAsOperator("ec2cluster doctor etcd || true"))
          .contains("version 1 in s3://");
    }
  }

  @Test
  void oneCommandRecoversFromTheLossOfTwoOfThreeHosts() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("etcd-recover")) {
      Host client = vpc.launch("client");
      Stack stack = stack(vpc, client, 3);
      List<Host> founders = stack.launch(DATA);
      Host survivor = founders.get(0);
      etcdctl(client, survivor, "put key before");
      founders.subList(1, 3).forEach(Host::cutPower);
      for (Host lost : founders.subList(1, 3)) {
        stack.terminate(lost);
      }
      List<Host> replacements = stack.boot(DATA);
      replacements.forEach(node -> node.run("PATIENCE=1 DNS_PATIENCE=30 bash /root/user-data"));

      assertThat(survivor.run("ec2cluster etcd recover 2>&1")).contains("3 of 3 nodes vote");

      assertVoters(client, List.of(survivor, replacements.get(0), replacements.get(1)));
      assertThat(etcdctl(client, replacements.get(0), "get key --consistency=s --print-value-only"))
          .isEqualTo("before");
      etcdctl(client, replacements.get(1), "put key after");
    }
  }

  /** An archive in S3 stands for the volume that is kept. */
  @Test
  void newNodeWaitsForTheDataOfTheLastMember() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("etcd-kept-volume")) {
      Host client = vpc.launch("client");
      Stack stack = stack(vpc, client, 1);
      Host last = stack.launch(DATA).get(0);
      etcdctl(client, last, "put key kept");
      // Its files must not change while they are packed.
      last.run("systemctl kill --signal=STOP ec2cluster-etcd.service");
      last.runAsOperator(
          "tar -cC %s main | gzip -1 | aws s3 cp - s3://programs/etcd/volume".formatted(DATA));
      last.cutPower();
      stack.terminate(last);

      Host node = stack.boot(DATA).get(0);
      node.run("PATIENCE=1 DNS_PATIENCE=30 bash /root/user-data");
      Await.until(() -> assertThat(node.log()).contains("is formed and no quorum of it answers"));
      node.runAsOperator("aws s3 cp s3://programs/etcd/volume - | tar -xzC /mnt");
      node.run(Manual.section("engines/etcd.md", "Restore from a kept volume").get(0).text());

      assertThat(etcdctl(client, node, "get key --print-value-only")).isEqualTo("kept");
    }
  }

  private static Stack stack(Vpc vpc, Host client, int size)
      throws IOException, InterruptedException {
    return stack(vpc, client, size, "no");
  }

  private static Stack stack(Vpc vpc, Host client, int size, String certificates)
      throws IOException, InterruptedException {
    return new Stack(
        vpc,
        "etcd",
        Program.JAR,
        Map.of(
            "Certificates",
            certificates,
            "HostedZone",
            Vpc.ZONE,
            "HostedZoneId",
            Vpc.ZONE_ID,
            "InstanceCount",
            Integer.toString(size),
            "EtcdSource",
            "http://" + client.address() + ":8000",
            "EtcdVersion",
            "3.4.23",
            "EtcdChecksum",
            client.run(MIRROR)));
  }

  private static void assertVoters(Host client, List<Host> members) {
    String[] voters =
        members.stream()
            .map(member -> "started, " + member.instanceId() + ", false")
            .toArray(String[]::new);
    String list = "member list | cut -d , -f 2,3,6 | cut -c 2-";
    Await.until(() ->
        assertThat(etcdctl(client, members.get(0), list).lines())
            .containsExactlyInAnyOrder(voters));
  }

  /** Gives the client a certificate, which {@link #etcdctl} uses from then on. */
  private static void issue(Host client, Host member) {
    member.run("ec2cluster etcd certificates issue shop --to /root/tls");
    String files = member.run("tar -cPz /root/tls | base64 -w0");
    client.run("echo " + files + " | base64 -d | tar -xPz");
  }

  private static String etcdctl(Host client, Host member, String message) {
    return client.run(
        """
        scheme=http
        if [ -e /root/tls ]; then
          scheme=https
          export ETCDCTL_CACERT=/root/tls/authority.pem ETCDCTL_CERT=/root/tls/shop.pem ETCDCTL_KEY=/root/tls/shop.key
        fi
        etcdctl --command-timeout=30s --endpoints=$scheme://%s:2379 %s
        """
            .formatted(member.address(), message));
  }
}
