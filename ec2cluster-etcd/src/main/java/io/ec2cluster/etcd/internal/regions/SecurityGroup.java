package io.ec2cluster.etcd.internal.regions;

import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.internal.cloud.aws.AwsService;
import io.ec2cluster.internal.cloud.aws.Ec2Lookup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

/**
 * This node's security group, and the rules in it that ec2cluster has made. Every call throws
 * {@link io.ec2cluster.EnvironmentException} if it fails. For use by one thread.
 */
public final class SecurityGroup {
  private static final Set<String> GONE =
      Set.of("InvalidSecurityGroupRuleId.NotFound", "InvalidPermission.NotFound");

  private final AwsService<Ec2Client> aws;
  private final Supplier<String> instance;
  private Optional<String> id;

  /**
   * A group.
   *
   * @param id the configured group; by default the only one of the instance
   */
  public SecurityGroup(
      Supplier<Ec2Client> ec2, AwsRetry retry, Supplier<String> instance, Optional<String> id) {
    this.aws = new AwsService<>(ec2, retry);
    this.instance = instance;
    this.id = id;
  }

  private String id() {
    String found = id.orElseGet(this::onlyOne);
    id = Optional.of(found);
    return found;
  }

  private String onlyOne() {
    String self = instance.get();
    List<String> groups =
        Ec2Lookup.describe(
                aws, "the security groups of " + self, request -> request.instanceIds(self))
            .stream()
            .flatMap(found -> found.securityGroups().stream())
            .map(GroupIdentifier::groupId)
            .toList();
    if (groups.size() != 1) {
      throw new UsageException(
          "etcd: security-group: not found, and instance %s has %s: expected the one that is to be opened to the members of other regions"
              .formatted(self, groups));
    }
    return groups.get(0);
  }

  /** Our rules for a cluster, by their ids. */
  Map<String, IngressRule> openings(String cluster) {
    AwsCall call = AwsCall.reading("list the rules of " + id(), "ec2:DescribeSecurityGroupRules");
    Filter byGroup = Filter.builder().name("group-id").values(id()).build();
    List<SecurityGroupRule> rules =
        aws.run(
            call,
            ec2 ->
                ec2
                    .describeSecurityGroupRulesPaginator(r -> r.filters(byGroup))
                    .securityGroupRules()
                    .stream()
                    .toList());
    Map<String, IngressRule> ours = new HashMap<>();
    for (SecurityGroupRule rule : rules) {
      if (!rule.isEgress()
          && "tcp".equals(rule.ipProtocol())
          && rule.fromPort().equals(rule.toPort())
          && rule.cidrIpv4() != null
          && rule.description() != null) {
        IngressRule.read(cluster, rule.description(), rule.cidrIpv4(), rule.fromPort())
            .ifPresent(opening -> ours.put(rule.securityGroupRuleId(), opening));
      }
    }
    return ours;
  }

  /** Lets a member in. It is no error if another rule does so already. */
  void open(IngressRule opening) {
    IpPermission permission =
        IpPermission.builder()
            .ipProtocol("tcp")
            .fromPort(opening.port())
            .toPort(opening.port())
            .ipRanges(
                IpRange.builder().cidrIp(opening.cidr()).description(opening.description()).build())
            .build();
    AwsCall call =
        AwsCall.changing(
            "open %s to %s, port %d".formatted(id(), opening.cidr(), opening.port()),
            "ec2:AuthorizeSecurityGroupIngress");
    tolerating(
        Set.of("InvalidPermission.Duplicate"),
        call,
        ec2 -> ec2.authorizeSecurityGroupIngress(r -> r.groupId(id()).ipPermissions(permission)));
  }

  /** Removes a rule; a missing rule is no error. */
  void close(String ruleId) {
    AwsCall call =
        AwsCall.changing(
            "remove rule %s of %s".formatted(ruleId, id()), "ec2:RevokeSecurityGroupIngress");
    tolerating(
        GONE,
        call,
        ec2 -> ec2.revokeSecurityGroupIngress(r -> r.groupId(id()).securityGroupRuleIds(ruleId)));
  }

  /** If the answer to a request was lost, the second request finds what the first one has done. */
  private void tolerating(Set<String> codes, AwsCall call, Function<Ec2Client, Object> request) {
    aws.unless(refused -> codes.contains(refused.awsErrorDetails().errorCode()), call, request);
  }
}
