package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.Instance;

/** etcd by the manual. */
@OnHosts
@Timeout(600)
class EtcdManualIT {
  private static final String GROUP = "etcd-prod";

  @Test
  void threeInstancesOfAGroupBecomeACluster() throws IOException {
    try (Vpc vpc = new Vpc("etcd-manual")) {
      List<Host> nodes = new ArrayList<>();
      for (Instance instance : group(vpc)) {
        nodes.add(vpc.host("node" + (nodes.size() + 1), instance.instanceId()));
      }
      Await.each(nodes, Host::boot);
      Manual manual = new Manual(nodes);

      manual.prepareNodes();
      manual.follow(Manual.section("engines/etcd.md", "Set up etcd"));

      String etcdctl =
          "etcdctl --endpoints=https://%s:2379 --cacert app-tls/authority.pem --cert app-tls/app.pem --key app-tls/app.key ";
      nodes.get(0).run(etcdctl.formatted(nodes.get(1).address()) + "put key value");
      assertThat(nodes.get(0).run(etcdctl.formatted(nodes.get(2).address()) + "get key"))
          .isEqualTo("key\nvalue");
    }
  }

  private static List<Instance> group(Vpc vpc) {
    try (AutoScalingClient groups = vpc.client(AutoScalingClient.builder())) {
      groups.createLaunchConfiguration(request ->
          request
              .launchConfigurationName(GROUP)
              .imageId(MotoServer.IMAGE)
              .instanceType("t3.small"));
      groups.createAutoScalingGroup(request ->
          request
              .autoScalingGroupName(GROUP)
              .launchConfigurationName(GROUP)
              .vpcZoneIdentifier(vpc.subnet())
              .minSize(3)
              .maxSize(3));
      return groups.describeAutoScalingGroups().autoScalingGroups().get(0).instances();
    }
  }
}
