package io.ec2cluster.internal.cloud.aws.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.testing.FakeOperationContext;
import java.util.Set;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.DescribeNatGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNatGatewaysResponse;
import software.amazon.awssdk.services.ec2.model.DescribeRouteTablesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeRouteTablesResponse;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointsResponse;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.Reservation;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;

class TableRouteTest {
  private String secondGateway = "nat-a";
  private String endpointFor = "s3";
  private String mode = "zonal";
  private boolean denied;

  @Test
  void oneNatGatewayIsAWarningDespiteAnEndpointForAnotherService() {
    Finding finding = check("i-a", "i-b");

    assertThat(finding.verdict()).isEqualTo(Finding.Verdict.WARNING);
    assertThat(finding.found()).contains("nat-a");
    assertThat(finding.fix()).contains("gateway endpoint", "rtb-b, rtb-main");
  }

  @Test
  void anEndpointIsEnough() {
    endpointFor = "dynamodb";
    assertThat(check("i-a", "i-b")).isEqualTo(Finding.ok("through a gateway endpoint"));
  }

  @Test
  void aGatewayForEachZoneIsEnough() {
    secondGateway = "nat-b";
    assertThat(check("i-a", "i-b").verdict()).isEqualTo(Finding.Verdict.OK);
  }

  @Test
  void aRegionalGatewayIsEnough() {
    mode = "regional";
    assertThat(check("i-a", "i-b").verdict()).isEqualTo(Finding.Verdict.OK);
  }

  @Test
  void oneNodeOrAMissingPermissionShowsNothing() {
    assertThat(check("i-a").verdict()).isEqualTo(Finding.Verdict.NOT_CHECKED);

    denied = true;
    Finding finding = check("i-a", "i-b");
    assertThat(finding.verdict()).isEqualTo(Finding.Verdict.NOT_CHECKED);
    assertThat(finding.found()).contains("could not ask", "ec2:DescribeVpcEndpoints");
  }

  private Finding check(String... nodes) {
    FakeOperationContext node = FakeOperationContext.builder().build();
    try (AwsCloud aws =
        AwsCloud.builder(node.settings()).metadata(node.cloud()::metadata).build()) {
      return new TableRoute(TwoSubnets::new, aws.retry()).check(() -> Set.of(nodes));
    }
  }

  private static Instance instance(String zone) {
    return Instance.builder()
        .instanceId("i-" + zone)
        .subnetId("subnet-" + zone)
        .vpcId("vpc-1")
        .build();
  }

  private static RouteTable table(String id, RouteTableAssociation.Builder link, String gateway) {
    return RouteTable.builder()
        .routeTableId(id)
        .vpcId("vpc-1")
        .associations(link.build())
        .routes(Route.builder().destinationCidrBlock("0.0.0.0/0").natGatewayId(gateway).build())
        .build();
  }

  private final class TwoSubnets implements Ec2Client {
    @Override
    public DescribeInstancesResponse describeInstances(DescribeInstancesRequest request) {
      return DescribeInstancesResponse.builder()
          .reservations(Reservation.builder().instances(instance("a"), instance("b")).build())
          .build();
    }

    @Override
    public DescribeRouteTablesResponse describeRouteTables(DescribeRouteTablesRequest request) {
      return DescribeRouteTablesResponse.builder()
          .routeTables(
              table("rtb-main", RouteTableAssociation.builder().main(true), "nat-a"),
              table("rtb-b", RouteTableAssociation.builder().subnetId("subnet-b"), secondGateway))
          .build();
    }

    @Override
    public DescribeVpcEndpointsResponse describeVpcEndpoints(DescribeVpcEndpointsRequest request) {
      if (denied) {
        throw Ec2Exception.builder()
            .statusCode(403)
            .awsErrorDetails(
                AwsErrorDetails.builder()
                    .errorCode("UnauthorizedOperation")
                    .errorMessage("denied")
                    .build())
            .build();
      }
      return DescribeVpcEndpointsResponse.builder()
          .vpcEndpoints(
              VpcEndpoint.builder()
                  .serviceName("com.amazonaws.eu-west-1." + endpointFor)
                  .state("available")
                  .routeTableIds("rtb-main", "rtb-b")
                  .build())
          .build();
    }

    @Override
    public DescribeNatGatewaysResponse describeNatGateways(DescribeNatGatewaysRequest request) {
      return DescribeNatGatewaysResponse.builder()
          .natGateways(NatGateway.builder().availabilityMode(mode).build())
          .build();
    }

    @Override
    public String serviceName() {
      return "ec2";
    }

    @Override
    public void close() {}
  }
}
