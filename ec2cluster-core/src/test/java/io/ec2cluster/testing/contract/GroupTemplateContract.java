package io.ec2cluster.testing.contract;

import static io.ec2cluster.testing.standin.TemplateStack.all;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.SharedKey;
import io.ec2cluster.testing.standin.IamPolicy;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.PythonProgram;
import io.ec2cluster.testing.standin.TemplateStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The CloudFormation template of a role engine's group, {@code deploy/cloudformation/ENGINE.yaml}:
 * linted, made into a stack by moto, its user data read.
 */
@ExtendWith(MotoExtension.class)
public abstract class GroupTemplateContract {
  private static final String REGION = "eu-west-1";
  private static final String PASSWORD = "/ec2cluster/maindb/password";
  private static final String SECRET = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:app";
  private static final String AGENT = "8008";
  private static final Path DEPLOY = Path.of("..", "ec2cluster-cli", "deploy");
  private static final Path SET_UP = DEPLOY.resolve("set-up.sh");

  @SuppressWarnings("this-escape") // An engine's name is a constant.
  private final String stack = engine() + "-" + UUID.randomUUID().toString().substring(0, 8);

  private final MotoServer moto;

  /** Over the run's moto. */
  protected GroupTemplateContract(MotoServer moto) {
    this.moto = moto;
  }

  /** The engine's id, which is the template's name. */
  protected abstract String engine();

  /** The engine's, which clients reach. */
  protected abstract int port();

  /** All that clients reach. */
  protected List<Integer> clientPorts() {
    return List.of(port());
  }

  /** The record of the engine's section. */
  protected abstract Class<? extends Record> section();

  /** The engine's keys that the store may hold. */
  protected abstract List<SharedKey> sharedKeys();

  /** Checks what the user data configures. */
  protected abstract void checkSection(Record section);

  private Path template() {
    return DEPLOY.resolve("cloudformation").resolve(engine() + ".yaml");
  }

  private TemplateStack create(Map<String, String> more) throws IOException, InterruptedException {
    return create(stack, more);
  }

  private TemplateStack create(String name, Map<String, String> more)
      throws IOException, InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("ClusterName", "maindb");
    parameters.put("HostedZone", "example.org");
    parameters.put("HostedZoneId", "Z0123456789ABC");
    parameters.put("PasswordParameter", PASSWORD);
    parameters.put("Certificates", "no");
    parameters.put("ProgramUrl", "https://example.org/ec2cluster.jar");
    parameters.put("ProgramChecksum", "0".repeat(64));
    parameters.putAll(more);
    // moto does not make the secrets of a template.
    String known = Files.readString(template()).replace("!Ref ApplicationSecret", SECRET);
    return TemplateStack.create(moto, REGION, name, known, parameters);
  }

  @Test
  void lintersFindNothing() throws IOException, InterruptedException {
    assertThat(Files.size(template())).as("without an upload to S3").isLessThanOrEqualTo(51_200);
    assertThat(
            PythonProgram.CFN_LINT.findings("--include-checks", "I", "--", template().toString()))
        .isEmpty();
  }

  @Test
  void stackIsAGroupOfThreeInThreeZones() throws IOException, InterruptedException {
    TemplateStack made = create(Map.of());
    String group = made.group();

    assertThat(made.output("Alarms")).contains("tell nobody");
    assertThat(made.output("BeforeDeleting"))
        .endsWith("--force-delete --auto-scaling-group-name " + made.output("Group"));
    assertThat(all(group, "//AutoScalingGroups/member/Instances/member/InstanceId")).hasSize(3);
    for (String size : List.of("MinSize", "MaxSize", "DesiredCapacity")) {
      assertThat(all(group, "//AutoScalingGroups/member/" + size)).as(size).containsExactly("3");
    }
    String subnets = all(group, "//VPCZoneIdentifier").get(0);
    assertThat(Splitter.on(',').splitToList(subnets)).hasSize(3);
    assertThat(all(group, "//NewInstancesProtectedFromScaleIn")).containsExactly("true");
  }

  /** moto 5.2.1 makes no hooks of a template. */
  @Test
  void hooksHoldWhoArrivesAndWhoDeparts() throws IOException {
    assertThat(Files.readString(template()))
        .contains(
            "CreationPolicy:\n      ResourceSignal:\n        Count: !Ref InstanceCount\n",
            "LifecycleHookName: !Sub \"${AWS::StackName}-arrival\"",
            "LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING",
            "DefaultResult: ABANDON",
            "LifecycleHookName: !Sub \"${AWS::StackName}-departure\"",
            "LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING",
            "DefaultResult: CONTINUE");
  }

  @Test
  void instancesGiveMetadataForTokensAloneAndEncryptEveryDisk()
      throws IOException, InterruptedException {
    TemplateStack made = create(Map.of());
    String launched = made.launchTemplate();

    assertThat(all(launched, "//metadataOptions/httpTokens")).containsExactly("required");
    assertThat(all(launched, "//metadataOptions/httpPutResponseHopLimit")).containsExactly("1");
    assertThat(all(launched, "//blockDeviceMappingSet/item/deviceName"))
        .containsExactly("/dev/xvda", "/dev/sdf");
    assertThat(all(launched, "//blockDeviceMappingSet/item/ebs/encrypted"))
        .containsExactly("true", "true");
    assertThat(all(launched, "//blockDeviceMappingSet/item/ebs/volumeType"))
        .containsExactly("gp3", "gp3");
    assertThat(all(launched, "//launchTemplateData/keyName")).isEmpty();
  }

  @Test
  void dataVolumeHasTheSpeedAndAllHaveTheKey() throws IOException, InterruptedException {
    String key = "arn:aws:kms:eu-west-1:123456789012:key/1234abcd";
    String data = "//blockDeviceMappingSet/item[deviceName='/dev/sdf']/ebs/";

    String fast =
        create(Map.of("VolumeIops", "12000", "VolumeThroughput", "500", "VolumeKey", key))
            .launchTemplate();
    // moto launches no instance with io2.
    String provisioned =
        create(stack + "-io2", Map.of("VolumeType", "io2", "InstanceCount", "0")).launchTemplate();

    assertThat(all(fast, data + "iops")).containsExactly("12000");
    assertThat(all(fast, data + "throughput")).containsExactly("500");
    assertThat(all(fast, "//ebs/kmsKeyId")).containsExactly(key, key);
    assertThat(all(provisioned, data + "volumeType")).containsExactly("io2");
    assertThat(all(provisioned, data + "throughput | //ebs/kmsKeyId")).isEmpty();
  }

  @Test
  void dataVolumeOutlivesItsInstance() throws IOException, InterruptedException {
    String kept = "//blockDeviceMappingSet/item[ebs/deleteOnTermination='false']/deviceName";
    TemplateStack made = create(Map.of());

    assertThat(all(made.launchTemplate(), kept)).containsExactly("/dev/sdf");
    assertThat(SET_UP).content().contains("/ec2cluster-volume\" /dev/sdf /var/lib/" + engine());
  }

  @Test
  void membersReachThePortAndClientsWhereTheyAreNamed() throws IOException, InterruptedException {
    TemplateStack made = create(Map.of("ClientCidr", "10.0.0.0/8"));
    String opened = made.securityGroup("MemberSecurityGroup");

    String members = made.output("MemberSecurityGroup");
    for (String end : List.of("fromPort", "toPort")) {
      String from = "//ipPermissions/item[%s='%s']/";
      assertThat(all(opened, "//ipPermissions/item/" + end))
          .hasSameElementsAs(
              Stream.concat(clientPorts().stream().map(String::valueOf), memberPorts().stream())
                  .toList());
      for (int port : clientPorts()) {
        assertThat(all(opened, from.formatted(end, port) + "groups/item/groupId"))
            .containsExactly(members);
        assertThat(all(opened, from.formatted(end, port) + "ipRanges/item/cidrIp"))
            .containsExactly("10.0.0.0/8");
      }
      for (String port : memberPorts()) {
        assertThat(all(opened, from.formatted(end, port) + "groups/item/groupId"))
            .containsExactly(members);
        assertThat(all(opened, from.formatted(end, port) + "ipRanges/item/cidrIp")).isEmpty();
      }
    }
  }

  /** The ports that clients do not reach. */
  protected List<String> memberPorts() {
    return List.of(AGENT);
  }

  @Test
  void peerReachesThePortAndTheAgents() throws IOException, InterruptedException {
    String peer = create(stack + "-peer", Map.of()).output("MemberSecurityGroup");
    String opened = create(Map.of("PeerSecurityGroup", peer)).securityGroup("MemberSecurityGroup");

    for (String end : List.of("fromPort", "toPort")) {
      assertThat(all(opened, "//ipPermissions/item[groups/item/groupId='" + peer + "']/" + end))
          .containsExactlyInAnyOrder(String.valueOf(port()), AGENT);
    }
  }

  @Test
  void clientsReachNothingWhereNobodyIsNamed() throws IOException, InterruptedException {
    TemplateStack made = create(Map.of());
    String opened = made.securityGroup("MemberSecurityGroup");

    assertThat(all(opened, "//ipPermissions/item/ipRanges/item/cidrIp")).isEmpty();
    assertThat(all(opened, "//ipPermissions/item/groups/item/groupId"))
        .containsOnly(made.output("MemberSecurityGroup"));
  }

  @Test
  void roleHasTheDocumentedPoliciesAndWhatItsUserDataNeeds(@TempDir Path directory)
      throws IOException, InterruptedException {
    IamPolicy documented =
        IamPolicy.read(
            DEPLOY.resolve("iam").resolve(engine() + ".json"),
            Map.of(
                "ZONE", "Z0123456789ABC",
                "PRIMARY", "primary.maindb.example.org",
                "REPLICA", "replica.maindb.example.org"));

    TemplateStack made =
        create(
            Map.of(
                "ProgramUrl",
                "s3://programs/a.deb",
                "ProgramBucket",
                "programs",
                "SsmAgent",
                "none"));

    assertThat(made.policy(engine()).statements()).isEqualTo(documented.statements());
    assertThat(made.policy("member-names").statements())
        .isEqualTo(
            IamPolicy.read(
                    DEPLOY.resolve("iam/member-names.json"),
                    Map.of("ZONE", "Z0123456789ABC", "MEMBERS", "node?.maindb.example.org"))
                .statements());
    String table = configuration(made.userData(), directory).cluster().coordination().table();
    assertThat(made.policy("failover").statements())
        .isEqualTo(
            IamPolicy.read(
                    DEPLOY.resolve("iam/failover.json"),
                    Map.of(
                        "REGION",
                        REGION,
                        "ACCOUNT",
                        "123456789012",
                        "TABLE",
                        table,
                        "CLUSTER",
                        "maindb"))
                .statements());
    IamPolicy node = made.policy("node");
    assertThat(node.actions())
        .containsExactly(
            "autoscaling:CompleteLifecycleAction",
            "autoscaling:DescribeAutoScalingGroups",
            "autoscaling:RecordLifecycleActionHeartbeat",
            "autoscaling:SetInstanceProtection",
            "cloudformation:DescribeStacks",
            "cloudformation:SignalResource",
            "cloudwatch:PutMetricData",
            "ec2:CreateTags",
            "ec2:DescribeVolumes",
            "ec2:DescribeVolumesModifications",
            "ec2:ModifyInstanceAttribute",
            "ec2:ModifyVolume",
            "ec2:StopInstances",
            "logs:CreateLogGroup",
            "logs:CreateLogStream",
            "logs:PutLogEvents",
            "logs:PutRetentionPolicy",
            "route53:ChangeResourceRecordSets",
            "s3:GetObject",
            "secretsmanager:DescribeSecret",
            "secretsmanager:GetSecretValue",
            "ssm:GetParameter");
    String groups = "arn:aws:autoscaling:eu-west-1:123456789012:autoScalingGroup:0-0:";
    assertThat(
            node.allows(
                "autoscaling:CompleteLifecycleAction",
                groups + "autoScalingGroupName/" + stack,
                List.of()))
        .isTrue();
    assertThat(
            node.allows(
                "autoscaling:CompleteLifecycleAction",
                groups + "autoScalingGroupName/other",
                List.of()))
        .isFalse();
    String instance = "arn:aws:ec2:eu-west-1:123456789012:instance/i-1";
    String groupTag = "aws:ResourceTag/aws:autoscaling:groupName";
    assertThat(node.allows("ec2:StopInstances", instance, Map.of(groupTag, List.of(stack))))
        .isTrue();
    assertThat(node.allows("ec2:StopInstances", instance, Map.of(groupTag, List.of("other"))))
        .isFalse();
    assertThat(node.allows("ec2:StopInstances", instance, Map.of())).isFalse();
    Map<String, List<String>> caller =
        Map.of("ec2:SourceInstanceARN", List.of(instance), "aws:ResourceTag/Name", List.of(stack));
    assertThat(node.allows("ec2:ModifyInstanceAttribute", instance, caller)).isTrue();
    assertThat(node.allows("ec2:ModifyInstanceAttribute", instance + "2", caller)).isFalse();
    assertThat(node.allows("secretsmanager:GetSecretValue", SECRET, List.of())).isTrue();
    assertThat(node.allows("secretsmanager:GetSecretValue", SECRET + "2", List.of())).isFalse();
    assertThat(mayTag(node, stack, "ec2cluster:role:maindb")).isTrue();
    assertThat(mayTag(node, stack, "ec2cluster:role")).isTrue();
    assertThat(mayTag(node, "other", "ec2cluster:role")).isFalse();
    assertThat(mayTag(node, stack, "ec2cluster:no-promote")).isFalse();
    String parameters = "arn:aws:ssm:eu-west-1:123456789012:parameter";
    assertThat(node.allows("ssm:GetParameter", parameters + PASSWORD, List.of())).isTrue();
    assertThat(node.allows("ssm:GetParameter", parameters + "/other", List.of())).isFalse();
    String secrets = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:";
    for (String owner : List.of(stack, stack + "2")) {
      String shop = "ec2cluster/" + owner + "/users/shop";
      assertThat(node.allows("ssm:GetParameter", parameters + "/" + shop, List.of()))
          .isEqualTo(node.allows("secretsmanager:GetSecretValue", secrets + shop, List.of()))
          .isEqualTo(owner.equals(stack));
    }
    assertThat(node.allows("s3:GetObject", "arn:aws:s3:::programs/a.deb", List.of())).isTrue();
    assertThat(node.allows("s3:GetObject", "arn:aws:s3:::programs/other", List.of())).isFalse();
  }

  @Test
  void backupsGoToANewBucketThatIsKept(@TempDir Path directory)
      throws IOException, InterruptedException {
    TemplateStack made = create(Map.of());
    String bucket = made.output("BackupBucket");

    assertThat(configuration(made.userData(), directory).cluster().backup().to())
        .contains("s3://" + bucket + "/maindb");
    assertThat(made.policy("backup").statements())
        .isEqualTo(
            IamPolicy.read(
                    DEPLOY.resolve("iam/backup.json"), Map.of("BUCKET", bucket, "PREFIX", "maindb"))
                .statements());
    // moto 5.2.1 does not apply these.
    assertThat(Files.readString(template()))
        .contains(
            "DeletionPolicy: Retain\n", "SSEAlgorithm: AES256", "RestrictPublicBuckets: true");
  }

  @Test
  void backupsGoToABucketThatIsNamed(@TempDir Path directory)
      throws IOException, InterruptedException {
    String script = create(Map.of("BackupBucket", "earlier")).userData();

    assertThat(configuration(script, directory).cluster().backup().to())
        .contains("s3://earlier/maindb");
  }

  @Test
  void agentOfSystemsManagerComesWithItsPermissionsAndNoOtherParameter()
      throws IOException, InterruptedException {
    TemplateStack made = create(Map.of());

    IamPolicy node = made.policy("node");
    assertThat(node.statements())
        .containsAll(IamPolicy.read(DEPLOY.resolve("iam/ssm-agent.json"), Map.of()).statements());
    String other = "arn:aws:ssm:eu-west-1:123456789012:parameter/other";
    assertThat(node.actions())
        .filteredOn(action -> action.startsWith("ssm:GetParameter"))
        .isNotEmpty()
        .noneMatch(action -> node.allows(action, other, List.of()));
    // moto 5.2.1 would not show such policies.
    assertThat(Files.readString(template())).doesNotContain("ManagedPolicyArns");
    assertThat(made.userData()).contains("ssm_agent='install'", "url_suffix='amazonaws.com'");
  }

  /** moto 5.2.1 makes no alarms of a template. */
  @Test
  void alarmWatchesWhatTheNodesReport() throws IOException, InterruptedException {
    assertThat(create(Map.of()).userData()).contains("GROUP='" + stack + "'");
    assertThat(DEPLOY.resolve("systemd/ec2cluster-disks"))
        .content()
        .contains(
            "--namespace ec2cluster",
            "AutoScalingGroupName=$GROUP",
            "&Namespace=ec2cluster&",
            "=DiskUsed=");
    for (String metric : List.of("Writable", "NoCandidate", "Problems")) {
      assertThat(template()).content().contains("MetricName: " + metric + "\n");
    }
    assertThat(DEPLOY.resolve("systemd/ec2cluster-health")).content().contains("Writable=");
    assertThat(Files.readString(template()))
        .containsIgnoringWhitespaces(
            "Namespace: ec2cluster MetricName: DiskUsed Dimensions:"
                + " - Name: AutoScalingGroupName Value: !Ref AWS::StackName Statistic: Maximum");
  }

  @Test
  void nodesReachOnlyTheirOwnVolumesTopicAndBackups(@TempDir Path directory)
      throws IOException, InterruptedException {
    String topic = "arn:aws:sns:eu-west-1:123456789012:pager";
    String logs = "arn:aws:logs:eu-west-1:123456789012:log-group:/ec2cluster/" + stack;
    TemplateStack made =
        create(Map.of("AlarmTopic", topic, "RestoreFrom", "s3://old/db", "MaxVolumeSize", "500"));
    IamPolicy node = made.policy("node");

    for (String other : List.of("", "2")) {
      assertThat(
              List.of(
                  node.allows(
                      "ec2:ModifyVolume",
                      "arn:aws:ec2:eu-west-1:123456789012:volume/vol-1",
                      Map.of("aws:ResourceTag/ec2cluster:group", List.of(stack + other))),
                  node.allows("logs:PutLogEvents", logs + other + ":log-stream:i-1/a", List.of()),
                  node.allows(
                      "route53:ChangeResourceRecordSets",
                      "arn:aws:route53:::hostedzone/Z0123456789ABC",
                      Map.of(
                          "route53:ChangeResourceRecordSetsNormalizedRecordNames",
                          List.of("\\052.i-1.probe.maindb" + other + ".example.org"))),
                  node.allows("sns:Publish", topic + other, List.of()),
                  node.allows("s3:ListBucket", "arn:aws:s3:::old" + other, List.of()),
                  node.allows("s3:GetObject", "arn:aws:s3:::old/db" + other + "/a", List.of())))
          .containsOnly(other.isEmpty());
    }
    assertThat(all(made.group(), "//Tags/member/Value")).contains(topic, "500");
    assertThat(configuration(made.userData(), directory).cluster().backup().from())
        .contains("s3://old/db");
  }

  /** moto does not refuse to replace a resource that has a name. */
  @Test
  void permissionsChangeOnlyAfterTheGuardsOfTheirParameters() throws IOException {
    String text = Files.readString(template());

    for (String fixed :
        List.of("ClusterName", "HostedZone", "HostedZoneId", "BackupBucket", "PasswordParameter")) {
      assertThat(text)
          .containsPattern("cannot-be-changed.\n +GroupDescription: .*\\{" + fixed + "}");
    }
    assertThat(text)
        .containsPattern(
            "IAM::Role\n +DependsOn: .NameAndZoneCannotBeChanged.*BucketAndPasswordCannotBeChanged");
  }

  private static boolean mayTag(IamPolicy policy, String group, String tag) {
    return policy.allows(
        "ec2:CreateTags",
        "arn:aws:ec2:eu-west-1:123456789012:instance/i-1",
        Map.of(
            "aws:ResourceTag/aws:autoscaling:groupName", List.of(group),
            "aws:TagKeys", List.of(tag)));
  }

  @Test
  void userDataIsAShellScriptThatWritesAnAcceptedConfiguration(@TempDir Path directory)
      throws IOException, InterruptedException {
    String script = create(Map.of()).userData();
    Path file = Files.writeString(directory.resolve("user-data"), script);

    assertThat(new ProcessBuilder("bash", "-n", file.toString()).inheritIO().start().waitFor())
        .isZero();
    // EC2's limit of user data, before Base64.
    assertThat(script.length()).isLessThan(16 << 10);
    assertThat(script).startsWith("#!/bin/bash\n").doesNotContain("${", "[Service]");

    Configuration loaded = configuration(script, directory);
    ClusterSettings cluster = loaded.cluster();
    assertThat(cluster.cluster()).contains("maindb");
    assertThat(cluster.engine()).contains(engine());
    assertThat(cluster.dns().zoneId()).contains("Z0123456789ABC");
    assertThat(cluster.dns().memberName().orElseThrow().text())
        .isEqualTo("node{{n}}.maindb.example.org");
    assertThat(cluster.aws().tagRole()).isTrue();
    assertThat(cluster.failover()).isEqualTo(FailoverPolicy.AUTOMATIC);
    assertThat(cluster.agent().listen()).isEqualTo("0.0.0.0:" + AGENT);
    checkSection(loaded.section(engine(), section()));
  }

  @Test
  void failoverCanBeTurnedOff(@TempDir Path directory) throws IOException, InterruptedException {
    String script = create(Map.of("Failover", "off")).userData();

    assertThat(configuration(script, directory).cluster().failover()).isEqualTo(FailoverPolicy.OFF);
  }

  @Test
  void noUpdateChangesCertificatesByADefault() throws IOException {
    assertThat(template())
        .content()
        .contains("  Certificates:\n    Type: String\n    AllowedValues");
  }

  @Test
  void nodesOnlyReadTheStoreThatOperatorsAreTold(@TempDir Path directory)
      throws IOException, InterruptedException {
    TemplateStack made = create(Map.of("BackupBucket", "earlier"));
    String store = "s3://earlier/_config/maindb";

    assertThat(made.output("ClusterConfig")).isEqualTo(store);
    ClusterSettings node = configuration(made.userData(), directory).cluster();
    Path file =
        Files.writeString(directory.resolve("laptop.yaml"), made.output("OperatorConfiguration"));
    ClusterSettings laptop = load(file).cluster();
    assertThat(List.of(node.clusterConfig(), laptop.clusterConfig()))
        .containsOnly(Optional.of(store));
    assertThat(laptop.coordination()).isEqualTo(node.coordination());
    assertThat(made.policy("cluster-config").statements())
        .isEqualTo(
            IamPolicy.read(
                    DEPLOY.resolve("iam/cluster-config.json"),
                    Map.of("BUCKET", "earlier", "PREFIX", "_config/maindb"))
                .statements());
    for (String policy : List.of("backup", "cluster-config", "node")) {
      for (String action : List.of("s3:PutObject", "s3:DeleteObject")) {
        String current = "arn:aws:s3:::earlier/_config/maindb/current";
        assertThat(made.policy(policy).allows(action, current, List.of())).isFalse();
      }
    }
  }

  /** The engine's section on a node of a stack with these parameters. */
  protected Record sectionWith(Map<String, String> parameters, Path directory)
      throws IOException, InterruptedException {
    return configuration(create(parameters).userData(), directory).section(engine(), section());
  }

  /** Writes the node's file and version 0, and reads both as a node does. */
  private Configuration configuration(String script, Path directory)
      throws IOException, InterruptedException {
    TemplateStack.runSetUp(script, "configure_database", directory);
    Configuration own = load(directory.resolve("config.yaml"));
    Path initial = own.cluster().clusterConfigInitial().orElseThrow();
    return own.withShared(initial.toString(), Files.readString(initial), sharedKeys());
  }

  private Configuration load(Path file) {
    return Configuration.load(
        Optional.of(file), ConfigurationScope.of(Map.of(), Map.of(engine(), section())));
  }
}
