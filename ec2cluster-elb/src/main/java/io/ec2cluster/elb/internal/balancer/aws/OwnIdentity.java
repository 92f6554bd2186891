package io.ec2cluster.elb.internal.balancer.aws;

import com.google.common.net.InetAddresses;
import io.ec2cluster.metadata.InstanceMetadata;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The id and addresses of this instance.
 *
 * @param instanceId its id
 * @param addresses its IPv4 and IPv6 addresses in its network, as far as the metadata has them
 */
record OwnIdentity(String instanceId, List<String> addresses) {
  OwnIdentity {
    addresses = List.copyOf(addresses);
  }

  static OwnIdentity of(InstanceMetadata metadata) {
    return new OwnIdentity(
        metadata.instanceId(),
        Stream.of(metadata.localIpv4(), metadata.find("ipv6"))
            .flatMap(Optional::stream)
            .filter(InetAddresses::isInetAddress)
            .toList());
  }
}
