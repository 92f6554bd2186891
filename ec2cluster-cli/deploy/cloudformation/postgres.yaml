# This is also the source of redis.yaml: after a change, run deploy/generate.
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  A group of instances that becomes one Postgres cluster: a primary and its replicas (ec2cluster). docs/operate/postgres.md says what it
  does, docs/operate/aws.md what this template makes of it.

Parameters:
  VpcId:
    Type: AWS::EC2::VPC::Id
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Three subnets, each in a zone of its own, from which AWS's endpoints and Debian's archive are reached.
  ClusterName:
    Type: String
    MaxLength: 40
    AllowedPattern: "[a-z0-9]([a-z0-9-]*[a-z0-9])?"
    Description: A DNS label; the names are primary.CLUSTER.ZONE and replica.CLUSTER.ZONE.
  InstanceCount:
    Type: Number
    Default: 3
    MinValue: 1
    MaxValue: 7
  InstanceType:
    Type: String
    Default: t3.small
    Description: Of the architecture of ImageId.
  ImageId:
    Type: String
    Default: /aws/service/debian/release/13/latest/amd64
    AllowedPattern: "[A-Za-z0-9_./:-]+"
    Description: The SSM parameter that names an image of Debian 12 or 13. Keep the release when you update a stack.
  KeyName:
    Type: String
    Default: ""
    Description: A key pair for ssh; empty for none. No port is opened for it.
  SsmAgent:
    Type: String
    Default: install
    AllowedValues: [none, install]
    Description: install, AWS Systems Manager can run commands and open shells on the instances; Debian's image lacks the agent.
  ExtraPackages:
    Type: String
    Default: ""
    AllowedPattern: ([a-z0-9][a-z0-9.+-]*[a-z0-9+]( [a-z0-9][a-z0-9.+-]*[a-z0-9+])*)?
    Description: Further packages of Debian for every new node, separated by spaces.
  VolumeSize:
    Type: Number
    Default: 50
    MinValue: 8
    Description: GiB of the data's volume, encrypted.
  MaxVolumeSize:
    Type: String
    Default: "0"
    AllowedPattern: 0|[1-9][0-9]{0,4}
    Description: GiB up to which a data volume grows by itself when it fills up; 0 for no growth.
  VolumeType:
    Type: String
    Default: gp3
    AllowedValues: [gp3, io2]
    Description: Of the data volumes of new nodes.
  VolumeIops:
    Type: Number
    Default: 3000
    MinValue: 3000
    Description: Their IOPS.
  VolumeThroughput:
    Type: Number
    Default: 125
    MinValue: 125
    Description: Their MiB/s, with gp3; a quarter of VolumeIops at most.
  VolumeKey:
    Type: String
    Default: ""
    AllowedPattern: (arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9/_-]+)?
    Description: The ARN of a KMS key for all new volumes, which Auto Scaling may use; empty for the account's default.
  PostgresVersion:
    Type: Number
    Default: 17
    AllowedValues: [15, 16, 17, 18]
    Description: The version to begin with; upgrade-major changes it later. 15 makes Debian 12 the default image. An image that lacks 15 or 17 gets its own.
  Pooler:
    Type: String
    Default: "no"
    AllowedValues: ["no", "yes"]
    Description: yes, a PgBouncer on port 6432, for applications that need no session (docs/applications/pooler.md). Later, use 'config apply'.
  ProgramUrl:
    Type: String
    AllowedPattern: (https|s3)://[A-Za-z0-9./_~+-]+
    Description: The Debian package or ec2cluster.jar, as https://… or s3://BUCKET/KEY.
  ProgramBucket:
    Type: String
    Default: ""
    Description: The bucket of an s3 URL; the instances may read that file then.
  ProgramChecksum:
    Type: String
    AllowedPattern: "[0-9a-f]{64}"
    Description: SHA-256 of that file.
  HostedZone:
    Type: String
    AllowedPattern: "[a-z0-9-]+(\\.[a-z0-9-]+)+"
    Description: Name of the hosted zone of the cluster's names, such as example.org; a private one keeps the record from the world.
  HostedZoneId:
    Type: String
    AllowedPattern: Z[A-Z0-9]+
  PasswordParameter:
    Type: String
    AllowedPattern: /[A-Za-z0-9_./-]+
    Description: Name of an SSM parameter, a SecureString made beforehand, with the password that all members share.
  BackupBucket:
    Type: String
    Default: ""
    AllowedPattern: ([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])?
    Description: A versioned bucket of this region for the backups, such as an earlier stack's; empty for a new one, which outlives the stack.
  RestoreFrom:
    Type: String
    Default: ""
    AllowedPattern: (s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+@-]+)+)?
    Description: Backups in this region from which a new stack starts, as s3://BUCKET/CLUSTER; empty for an empty cluster.
  RestoreTo:
    Type: String
    Default: latest
    AllowedPattern: latest|[0-9-]{10}T[0-9:.]{8,}(Z|[+-][0-9:]+)
    Description: With RestoreFrom, latest or a time such as 2026-01-31T12:00:00Z.
  StandbyOf:
    Type: String
    Default: ""
    AllowedPattern: (s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+@-]+)+)?
    Description: Backups that a new stack of one node follows, as s3://BUCKET/CLUSTER (docs/operate/standby.md).
  StandbyRegion:
    Type: String
    Default: ""
    AllowedPattern: "[a-z0-9-]*"
    Description: Their region; empty for this one.
  StandbyStream:
    Type: String
    Default: ""
    AllowedPattern: "[a-z0-9.-]*"
    Description: The primary name to stream from; empty for none.
  StandbyDelay:
    Type: String
    Default: 0s
    AllowedPattern: "[0-9]+[smhd]"
    Description: How long a commit waits there.
  Failover:
    Type: String
    Default: automatic
    AllowedValues: [automatic, observe, "off"]
    Description: automatic, a replica takes over from a dead primary; observe, the agents only say which one would. Later, use 'config apply'.
  HandoverTime:
    Type: Number
    Default: 3600
    MinValue: 60
    MaxValue: 7200
    Description: Seconds for which a terminating node is held. One that the cluster needs prolongs that up to 100 times, or 48 hours.
  Certificates:
    Type: String
    AllowedValues: ["no", "yes"]
    Description: yes, each node gets a certificate of the cluster's own authority. Read "Certificates" in docs/operate/security.md before you change it.
  ClientCidr:
    Type: String
    Default: ""
    AllowedPattern: ([0-9.]+/[0-9]+)?
    Description: From where clients reach ports 5432 and 6432; empty for nowhere.
  ClientSecurityGroup:
    Type: String
    Default: ""
    AllowedPattern: (sg-[0-9a-f]+)?
    Description: A security group whose instances reach ports 5432 and 6432; empty for none.
  ClientsReachAgents:
    Type: String
    Default: "no"
    AllowedValues: ["no", "yes"]
    Description: yes, those clients also reach port 8008, where the agents tell them who the primary is. It has no password.
  PeerSecurityGroup:
    Type: String
    Default: ""
    AllowedPattern: (sg-[0-9a-f]+)?
    Description: The MemberSecurityGroup of a cluster that data moves to or from, which then reaches ports 5432 and 8008; empty for none.
  AlarmTopic:
    Type: String
    Default: ""
    AllowedPattern: (arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+)?
    Description: The ARN of an SNS topic for alarms and messages; if empty, the alarms only show in CloudWatch.
  DynamoDbEndpointRouteTables:
    Type: String
    Default: ""
    AllowedPattern: (rtb-[0-9a-f]+(,rtb-[0-9a-f]+)*)?
    Description: Route tables that get a gateway endpoint for DynamoDB, such as rtb-1,rtb-2; they must not have one yet.
  S3EndpointRouteTables:
    Type: String
    Default: ""
    AllowedPattern: (rtb-[0-9a-f]+(,rtb-[0-9a-f]+)*)?
    Description: The same for S3.

Rules:
  TimeHasBackups:
    RuleCondition: !Equals [!Ref RestoreFrom, ""]
    Assertions:
      - Assert: !Equals [!Ref RestoreTo, latest]
        AssertDescription: RestoreFrom is needed with RestoreTo.

Conditions:
  NeedsDebian12: !And [!Equals [!Ref PostgresVersion, 15], !Equals [!Ref ImageId, /aws/service/debian/release/13/latest/amd64]]
  HasKey: !Not [!Equals [!Ref KeyName, ""]]
  HasGp3: !Equals [!Ref VolumeType, gp3]
  HasVolumeKey: !Not [!Equals [!Ref VolumeKey, ""]]
  HasSsmAgent: !Equals [!Ref SsmAgent, install]
  MakesBackupBucket: !Equals [!Ref BackupBucket, ""]
  HasProgramBucket: !Not [!Equals [!Ref ProgramBucket, ""]]
  HasClientCidr: !Not [!Equals [!Ref ClientCidr, ""]]
  HasClientSecurityGroup: !Not [!Equals [!Ref ClientSecurityGroup, ""]]
  AdmitsToAgents: !Equals [!Ref ClientsReachAgents, "yes"]
  CidrReachesAgents: !And [!Condition AdmitsToAgents, !Condition HasClientCidr]
  GroupReachesAgents: !And [!Condition AdmitsToAgents, !Condition HasClientSecurityGroup]
  HasPeer: !Not [!Equals [!Ref PeerSecurityGroup, ""]]
  HasCertificates: !Equals [!Ref Certificates, "yes"]
  HasAlarmTopic: !Not [!Equals [!Ref AlarmTopic, ""]]
  HasReplicas: !Not [!Equals [!Ref InstanceCount, 1]]
  HasFewNodes: !Or [!Equals [!Ref InstanceCount, 1], !Equals [!Ref InstanceCount, 2], !Equals [!Ref InstanceCount, 3]]
  Restores: !Not [!Equals [!Ref RestoreFrom, ""]]
  Standby: !Not [!Equals [!Ref StandbyOf, ""]]
  MakesDynamoDbEndpoint: !Not [!Equals [!Ref DynamoDbEndpointRouteTables, ""]]
  MakesS3Endpoint: !Not [!Equals [!Ref S3EndpointRouteTables, ""]]

Resources:
  # The role and the heartbeats of automatic failover; as 'ec2cluster coordination create' makes it.
  Table:
    Type: AWS::DynamoDB::Table
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions:
        - AttributeName: key
          AttributeType: S
      KeySchema:
        - AttributeName: key
          KeyType: HASH

  Backups:
    Type: AWS::S3::Bucket
    Condition: MakesBackupBucket
    # Also in a rollback, which could not delete it once a node has written to it.
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - ServerSideEncryptionByDefault:
              SSEAlgorithm: AES256
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      # The nodes cannot delete a version, so what they delete or overwrite stays for 14 days.
      VersioningConfiguration:
        Status: Enabled
      LifecycleConfiguration:
        Rules:
          - Status: Enabled
            AbortIncompleteMultipartUpload:
              DaysAfterInitiation: 2
            NoncurrentVersionExpiration:
              NoncurrentDays: 14
            ExpiredObjectDeleteMarker: true

  # The password of the user app. The user data asks for it by this name.
  ApplicationSecret:
    Type: AWS::SecretsManager::Secret
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Name: !Sub "${AWS::StackName}/app"
      GenerateSecretString:
        PasswordLength: 40
        ExcludePunctuation: true

  # The password of the user admin.
  AdminSecret:
    Type: AWS::SecretsManager::Secret
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Name: !Sub "ec2cluster/${AWS::StackName}/users/admin"
      GenerateSecretString:
        PasswordLength: 40
        ExcludePunctuation: true

  # With them the table and the buckets are reached without a NAT gateway, and so also when its zone fails.
  DynamoDbEndpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: MakesDynamoDbEndpoint
    Properties:
      VpcId: !Ref VpcId
      VpcEndpointType: Gateway
      ServiceName: !Sub "com.amazonaws.${AWS::Region}.dynamodb"
      RouteTableIds: !Split [",", !Ref DynamoDbEndpointRouteTables]

  S3Endpoint:
    Type: AWS::EC2::VPCEndpoint
    Condition: MakesS3Endpoint
    Properties:
      VpcId: !Ref VpcId
      VpcEndpointType: Gateway
      ServiceName: !Sub "com.amazonaws.${AWS::Region}.s3"
      RouteTableIds: !Split [",", !Ref S3EndpointRouteTables]

  # Every node reports to the same metrics, by ec2cluster-disks.timer.
  DiskAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmDescription: !Sub "A disk of a node of ${AWS::StackName} is 80 % full. See 'Grow a volume' in ec2cluster's docs/operate/aws.md."
      Namespace: ec2cluster
      MetricName: DiskUsed
      Dimensions:
        - Name: AutoScalingGroupName
          Value: !Ref AWS::StackName
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 80
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopic], !Ref AWS::NoValue]

  NoPrimaryAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "${AWS::StackName} has no primary. Run 'ec2cluster status'."
      Namespace: ec2cluster
      MetricName: Writable
      Dimensions: [{Name: AutoScalingGroupName, Value: !Ref "AWS::StackName"}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      TreatMissingData: ignore
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]

  NoCandidateAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasReplicas
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "No replica of ${AWS::StackName} would take over. Run 'ec2cluster failover'."
      Namespace: ec2cluster
      MetricName: NoCandidate
      Dimensions: [{Name: AutoScalingGroupName, Value: !Ref "AWS::StackName"}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: ignore
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]

  ProblemAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "A health check of ${AWS::StackName} fails. Run 'ec2cluster status'."
      Namespace: ec2cluster
      MetricName: Problems
      Dimensions: [{Name: AutoScalingGroupName, Value: !Ref "AWS::StackName"}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: ignore
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]

  SilenceAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "No node of ${AWS::StackName} reports to CloudWatch."
      Namespace: ec2cluster
      MetricName: DiskUsed
      Dimensions: [{Name: AutoScalingGroupName, Value: !Ref "AWS::StackName"}]
      Statistic: SampleCount
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      TreatMissingData: breaching
      AlarmActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]
      OKActions: !If [HasAlarmTopic, [!Ref AlarmTopic], []]

  # These make an update fail before it takes the running nodes' permissions away. Another description needs a new group,
  # and CloudFormation replaces nothing that has a name (user guide, "Name type"). So never reword a description.
  NameAndZoneCannotBeChanged:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupName: !Sub "ec2cluster-${AWS::StackName}-name-cannot-be-changed"
      GroupDescription: !Sub "Unused. ${ClusterName} ${HostedZone} ${HostedZoneId}"
      VpcId: !Ref VpcId

  BucketAndPasswordCannotBeChanged:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupName: !Sub "ec2cluster-${AWS::StackName}-bucket-cannot-be-changed"
      GroupDescription: !Sub "Unused. ${BackupBucket} ${PasswordParameter}"
      VpcId: !Ref VpcId

  # The key of the cluster's certificate authority. The first node fills it.
  AuthoritySecret:
    Type: AWS::SecretsManager::Secret
    Condition: HasCertificates
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Name: !Sub "ec2cluster/${AWS::StackName}/authority"

  MemberSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: !Sub "Postgres ${ClusterName}: members"
      VpcId: !Ref VpcId
      Tags:
        - Key: Name
          Value: !Ref AWS::StackName

  BetweenMembers:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: replication, and what members ask each other
      IpProtocol: tcp
      FromPort: 5432
      ToPort: 5432
      SourceSecurityGroupId: !GetAtt MemberSecurityGroup.GroupId

  BetweenAgents:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: what the agents ask each other
      IpProtocol: tcp
      FromPort: 8008
      ToPort: 8008
      SourceSecurityGroupId: !GetAtt MemberSecurityGroup.GroupId

  FromClientCidr:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientCidr
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients
      IpProtocol: tcp
      FromPort: 5432
      ToPort: 5432
      CidrIp: !Ref ClientCidr

  FromClientSecurityGroup:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientSecurityGroup
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients
      IpProtocol: tcp
      FromPort: 5432
      ToPort: 5432
      SourceSecurityGroupId: !Ref ClientSecurityGroup

  # Also with Pooler=no, because the stored configuration may turn the pooler on.
  PoolerFromMembers:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: a primary pauses the poolers
      IpProtocol: tcp
      FromPort: 6432
      ToPort: 6432
      SourceSecurityGroupId: !GetAtt MemberSecurityGroup.GroupId

  PoolerFromClientCidr:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientCidr
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients of the pooler
      IpProtocol: tcp
      FromPort: 6432
      ToPort: 6432
      CidrIp: !Ref ClientCidr

  PoolerFromClientSecurityGroup:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientSecurityGroup
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients of the pooler
      IpProtocol: tcp
      FromPort: 6432
      ToPort: 6432
      SourceSecurityGroupId: !Ref ClientSecurityGroup

  AgentsFromClientCidr:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: CidrReachesAgents
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients that follow the primary
      IpProtocol: tcp
      FromPort: 8008
      ToPort: 8008
      CidrIp: !Ref ClientCidr

  AgentsFromClientSecurityGroup:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: GroupReachesAgents
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients that follow the primary
      IpProtocol: tcp
      FromPort: 8008
      ToPort: 8008
      SourceSecurityGroupId: !Ref ClientSecurityGroup

  FromPeer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasPeer
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: the other cluster of a migration
      IpProtocol: tcp
      FromPort: 5432
      ToPort: 5432
      SourceSecurityGroupId: !Ref PeerSecurityGroup

  AgentsFromPeer:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasPeer
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: the other cluster of a migration
      IpProtocol: tcp
      FromPort: 8008
      ToPort: 8008
      SourceSecurityGroupId: !Ref PeerSecurityGroup

  Role:
    Type: AWS::IAM::Role
    DependsOn: [NameAndZoneCannotBeChanged, BucketAndPasswordCannotBeChanged]
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal:
              Service: !Sub "ec2.${AWS::URLSuffix}"
            Action: sts:AssumeRole
      Policies:
        # deploy/iam/postgres.json
        - PolicyName: postgres
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ReadTheZone
                Effect: Allow
                Action: route53:ListResourceRecordSets
                Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
              - Sid: HoldTheRoleAndTheNames
                Effect: Allow
                Action: route53:ChangeResourceRecordSets
                Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
                Condition:
                  ForAllValues:StringEquals:
                    route53:ChangeResourceRecordSetsNormalizedRecordNames:
                      - !Sub "_ec2cluster.primary.${ClusterName}.${HostedZone}"
                      - !Sub "primary.${ClusterName}.${HostedZone}"
                      - !Sub "replica.${ClusterName}.${HostedZone}"
                    route53:ChangeResourceRecordSetsRecordTypes: [TXT, A, AAAA, CNAME]
                    route53:ChangeResourceRecordSetsActions: [CREATE, DELETE]
              - Sid: SeeWhoLives
                Effect: Allow
                Action: ec2:DescribeInstances
                Resource: "*"
        # deploy/iam/member-names.json
        - PolicyName: member-names
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: NameTheMembers
                Effect: Allow
                Action: route53:ChangeResourceRecordSets
                Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
                Condition:
                  ForAllValues:StringLike:
                    route53:ChangeResourceRecordSetsNormalizedRecordNames: [!Sub "node?.${ClusterName}.${HostedZone}"]
                  ForAllValues:StringEquals:
                    route53:ChangeResourceRecordSetsRecordTypes: [A, AAAA, CNAME]
                    route53:ChangeResourceRecordSetsActions: [CREATE, DELETE]
        # deploy/iam/failover.json
        - PolicyName: failover
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: KeepTheHeartbeatLease
                Effect: Allow
                Action:
                  - dynamodb:GetItem
                  - dynamodb:PutItem
                Resource: !GetAtt Table.Arn
                Condition:
                  ForAllValues:StringLike:
                    dynamodb:LeadingKeys: [!Sub "*/${ClusterName}/*", doctor]
              - Sid: CheckTheRouteToTheTable
                Effect: Allow
                Action:
                  - ec2:DescribeNatGateways
                  - ec2:DescribeRouteTables
                  - ec2:DescribeVpcEndpoints
                Resource: "*"
        # deploy/iam/backup.json
        - PolicyName: backup
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ListTheBackups
                Effect: Allow
                Action: ["s3:ListBucket", "s3:GetBucketVersioning"]
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}"
                  - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
              - Sid: KeepFetchAndRemoveBackups
                Effect: Allow
                Action:
                  - s3:PutObject
                  - s3:GetObject
                  - s3:DeleteObject
                  - s3:AbortMultipartUpload
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}/${ClusterName}/*"
                  - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
        # deploy/iam/cluster-config.json. The store is outside the backups' prefix, where the nodes write.
        - PolicyName: cluster-config
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: LearnThatAnObjectIsMissing
                Effect: Allow
                Action: s3:ListBucket
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}"
                  - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
              - Sid: ReadTheConfiguration
                Effect: Allow
                Action: s3:GetObject
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}/_config/${ClusterName}/*"
                  - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
        # What the user data and the departure need beside it.
        - PolicyName: node
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              # A SecureString under the account's own key of SSM needs no permission of KMS.
              - Sid: ReadThePassword
                Effect: Allow
                Action: ssm:GetParameter
                Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${PasswordParameter}"
              - Sid: ReadTheApplicationsPassword
                Effect: Allow
                Action: secretsmanager:GetSecretValue
                Resource: !Ref ApplicationSecret
              # Secrets are read through Parameter Store, which opens only those that GetSecretValue allows.
              - Sid: ReadTheUsersParameters
                Effect: Allow
                Action: ssm:GetParameter
                Resource:
                  - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/ec2cluster/${AWS::StackName}/users/*"
                  - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/aws/reference/secretsmanager/*"
              - Sid: ReadTheUsersSecrets
                Effect: Allow
                Action:
                  - secretsmanager:DescribeSecret
                  - secretsmanager:GetSecretValue
                Resource: !Sub "arn:${AWS::Partition}:secretsmanager:${AWS::Region}:${AWS::AccountId}:secret:ec2cluster/${AWS::StackName}/users/*"
              - !If
                - HasCertificates
                - Sid: FillAndReadTheAuthority
                  Effect: Allow
                  Action:
                    - secretsmanager:DescribeSecret
                    - secretsmanager:GetSecretValue
                    - secretsmanager:PutSecretValue
                  Resource: !Ref AuthoritySecret
                - !Ref AWS::NoValue
              - Sid: ProbeTheZone
                Effect: Allow
                Action: route53:ChangeResourceRecordSets
                Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
                Condition:
                  ForAllValues:StringLike:
                    route53:ChangeResourceRecordSetsNormalizedRecordNames: [!Sub "*.probe.${ClusterName}.${HostedZone}"]
              - Sid: TellTheStackOfTheSetUp
                Effect: Allow
                Action: ["cloudformation:DescribeStacks", "cloudformation:SignalResource"]
                Resource: !Ref AWS::StackId
              # The calling instance alone, by the condition that AWS's policy AWSEC2VssSnapshotPolicy has for that.
              - Sid: GiveUpTheVolumeOfAFailedSetUp
                Effect: Allow
                Action: ec2:ModifyInstanceAttribute
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*"
                Condition:
                  ArnLike:
                    ec2:SourceInstanceARN: "arn:*:ec2:*:*:instance/${ec2:InstanceID}"
              # The same request also names the volume.
              - Sid: NameThatVolume
                Effect: Allow
                Action: ec2:ModifyInstanceAttribute
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition:
                  StringEquals:
                    "aws:ResourceTag/Name": !Ref AWS::StackName
              - Sid: GrowTheVolumes
                Effect: Allow
                Action: ec2:ModifyVolume
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition:
                  StringEquals:
                    "aws:ResourceTag/ec2cluster:group": !Ref AWS::StackName
              - Sid: SeeTheVolumes
                Effect: Allow
                Action:
                  - ec2:DescribeVolumes
                  - ec2:DescribeVolumesModifications
                Resource: "*"
              - !If
                - HasAlarmTopic
                - Sid: SendMessages
                  Effect: Allow
                  Action: sns:Publish
                  Resource: !Ref AlarmTopic
                - !Ref AWS::NoValue
              - !If
                - Restores
                - Sid: ReadTheBackupsToRestore
                  Effect: Allow
                  Action: ["s3:GetObject", "s3:ListBucket"]
                  Resource:
                    - !Sub ["arn:${AWS::Partition}:s3:::${Name}", Name: !Select [2, !Split [/, !Sub "${RestoreFrom}//"]]]
                    - !Sub ["arn:${AWS::Partition}:s3:::${Path}/*", Path: !Join ["", !Split ["s3://", !Ref RestoreFrom]]]
                - !Ref AWS::NoValue
              - !If
                - Standby
                - Sid: FollowTheSource
                  Effect: Allow
                  Action: ["s3:GetObject", "s3:ListBucket"]
                  Resource:
                    - !Sub ["arn:${AWS::Partition}:s3:::${Name}", Name: !Select [2, !Split [/, !Sub "${StandbyOf}//"]]]
                    - !Sub ["arn:${AWS::Partition}:s3:::${Path}/*", Path: !Join ["", !Split ["s3://", !Ref StandbyOf]]]
                - !Ref AWS::NoValue
              - !If
                - Standby
                - Sid: MarkTheSource
                  Effect: Allow
                  Action: s3:PutObject
                  Resource: !Sub ["arn:${AWS::Partition}:s3:::${Path}/archive/*/ec2cluster.replaced", Path: !Join ["", !Split ["s3://", !Ref StandbyOf]]]
                - !Ref AWS::NoValue
              - Sid: KeepTheLogs
                Effect: Allow
                Action: ["logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents", "logs:PutRetentionPolicy"]
                Resource:
                  - !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/ec2cluster/${AWS::StackName}"
                  - !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/ec2cluster/${AWS::StackName}:*"
              - Sid: ReportTheDisks
                Effect: Allow
                Action: cloudwatch:PutMetricData
                Resource: "*"
                Condition:
                  StringEquals:
                    cloudwatch:namespace: ec2cluster
              - Sid: CompleteOnesArrivalAndDeparture
                Effect: Allow
                Action:
                  - autoscaling:CompleteLifecycleAction
                  - autoscaling:RecordLifecycleActionHeartbeat
                  - autoscaling:SetInstanceProtection
                Resource: !Sub "arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}"
              - Sid: SeeTheGroup
                Effect: Allow
                Action: autoscaling:DescribeAutoScalingGroups
                Resource: "*"
              # For 'ec2cluster volumes prune'.
              - Sid: MarkTheVolumeOfADepartingReplica
                Effect: Allow
                Action: ec2:CreateTags
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition:
                  StringEquals:
                    "aws:ResourceTag/ec2cluster:group": !Ref AWS::StackName
                  ForAllValues:StringEquals:
                    aws:TagKeys: ["ec2cluster:copy-of"]
              # For 'promote --fence ec2', within this group.
              - Sid: StopTheOldPrimary
                Effect: Allow
                Action: ec2:StopInstances
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*"
                Condition:
                  StringEquals:
                    "aws:ResourceTag/aws:autoscaling:groupName": !Ref AWS::StackName
              # For aws.tag-role, by which 'ec2cluster status' finds members that are lost.
              - Sid: TagMembersWithTheirRole
                Effect: Allow
                Action: ec2:CreateTags
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*"
                Condition:
                  StringEquals:
                    "aws:ResourceTag/aws:autoscaling:groupName": !Ref AWS::StackName
                  ForAllValues:StringEquals:
                    aws:TagKeys: ["ec2cluster:role", !Sub "ec2cluster:role:${ClusterName}"]
              # deploy/iam/ssm-agent.json. AWS's AmazonSSMManagedInstanceCore would also open every parameter of the account.
              - !If
                - HasSsmAgent
                - Sid: RunTheAgentOfSystemsManager
                  Effect: Allow
                  Action:
                    - ssm:DescribeAssociation
                    - ssm:DescribeDocument
                    - ssm:GetDeployablePatchSnapshotForInstance
                    - ssm:GetDocument
                    - ssm:GetManifest
                    - ssm:ListAssociations
                    - ssm:ListInstanceAssociations
                    - ssm:PutComplianceItems
                    - ssm:PutConfigurePackageResult
                    - ssm:PutInventory
                    - ssm:UpdateAssociationStatus
                    - ssm:UpdateInstanceAssociationStatus
                    - ssm:UpdateInstanceInformation
                    - ssmmessages:CreateControlChannel
                    - ssmmessages:CreateDataChannel
                    - ssmmessages:OpenControlChannel
                    - ssmmessages:OpenDataChannel
                    - ec2messages:AcknowledgeMessage
                    - ec2messages:DeleteMessage
                    - ec2messages:FailMessage
                    - ec2messages:GetEndpoint
                    - ec2messages:GetMessages
                    - ec2messages:SendReply
                  Resource: "*"
                - !Ref AWS::NoValue
              - !If
                - HasProgramBucket
                - Sid: FetchTheProgram
                  Effect: Allow
                  Action: s3:GetObject
                  Resource: !Sub ["arn:${AWS::Partition}:s3:::${Path}", Path: !Join ["", !Split ["s3://", !Ref ProgramUrl]]]
                - !Ref AWS::NoValue

  InstanceProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles:
        - !Ref Role

  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    DependsOn: [NameAndZoneCannotBeChanged, BucketAndPasswordCannotBeChanged]
    Properties:
      LaunchTemplateData:
        ImageId: !If [NeedsDebian12, "{{resolve:ssm:/aws/service/debian/release/12/latest/amd64}}", !Sub "{{resolve:ssm:${ImageId}}}"]
        InstanceType: !Ref InstanceType
        KeyName: !If [HasKey, !Ref KeyName, !Ref AWS::NoValue]
        IamInstanceProfile:
          Arn: !GetAtt InstanceProfile.Arn
        SecurityGroupIds:
          - !GetAtt MemberSecurityGroup.GroupId
        MetadataOptions:
          HttpEndpoint: enabled
          HttpTokens: required
          HttpPutResponseHopLimit: 1
        BlockDeviceMappings:
          - DeviceName: /dev/xvda
            Ebs:
              Encrypted: true
              KmsKeyId: !If [HasVolumeKey, !Ref VolumeKey, !Ref AWS::NoValue]
              VolumeType: gp3
              VolumeSize: 10
              DeleteOnTermination: true
          # The data. It outlives its instance, which the group also ends when it is stopped: any copy may be the last.
          - DeviceName: /dev/sdf
            Ebs:
              Encrypted: true
              KmsKeyId: !If [HasVolumeKey, !Ref VolumeKey, !Ref AWS::NoValue]
              VolumeType: !Ref VolumeType
              VolumeSize: !Ref VolumeSize
              Iops: !Ref VolumeIops
              Throughput: !If [HasGp3, !Ref VolumeThroughput, !Ref AWS::NoValue]
              DeleteOnTermination: false
        TagSpecifications:
          - ResourceType: volume
            Tags:
              - Key: Name
                Value: !Ref AWS::StackName
              - Key: ec2cluster:group
                Value: !Ref AWS::StackName
        UserData:
          Fn::Base64:
            Fn::Sub:
              - |
                #!/bin/bash
                export GROUP='${AWS::StackName}' AWS_DEFAULT_REGION='${AWS::Region}'
                engine=postgres stack=$GROUP url_suffix='${AWS::URLSuffix}' ssm_agent='${SsmAgent}'
                program_url='${ProgramUrl}' program_checksum='${ProgramChecksum}'
                table='${Table}' authority='${Authority}' zone='${HostedZone}'
                cluster='${ClusterName}' zone_id='${HostedZoneId}' bucket='${Bucket}' password_parameter='${PasswordParameter}'
                application_secret=$GROUP/app admin_secret=ec2cluster/$GROUP/users/admin certificate_names='' member_label=node
                extra_packages='${ExtraPackages}' failover='${Failover}' restore_from='${RestoreFrom}' restore_to='${RestoreTo}'
                postgres_version='${PostgresVersion}' pooler='${Pooler}'
                standby_of='${StandbyOf}' standby_region='${StandbyRegion}' standby_stream='${StandbyStream}' standby_delay='${StandbyDelay}'
                # Generated from deploy/install.sh
                fetch() {
                  case $1 in
                    s3://*) aws s3 cp --only-show-errors "$1" "$3" ;;
                    *) curl -fsS --location --retry 5 --output "$3" "$1" ;;
                  esac
                  echo "$2  $3" | sha256sum --check --quiet -
                }
                apt_get() {
                  for pause in 5 30 0; do
                    DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@" && return
                    sleep "$pause"
                    apt_update
                  done
                  return 1
                }
                dnf_install() {
                  for pause in 5 10 15 30 60 60 0; do
                    dnf -y -q install "$@" && return
                    sleep "$pause"
                  done
                  return 1
                }
                apt_update() { apt-get -qq update || true; }
                install_aws_cli() {
                  if command -v aws >/dev/null; then
                    return
                  elif [ -n "$(apt-cache madison awscli)" ]; then
                    apt_get install awscli
                  else
                    work=$(mktemp -d)
                    curl -fsS --retry 5 --output "$work/cli.zip" "https://awscli.amazonaws.com/awscli-exe-linux-$(uname -m).zip"
                    unzip -q -d "$work" "$work/cli.zip"
                    "$work/aws/install"
                    rm -r "$work"
                  fi
                }
                install_java() {
                  if grep -qs '^JAVA_VERSION="25' /usr/lib/jvm/*/release; then
                    return
                  elif command -v dnf >/dev/null; then
                    dnf_install java-25-amazon-corretto-headless
                  elif grep -q '^12' /etc/debian_version; then
                    curl -fsS --retry 5 --output /etc/apt/keyrings/corretto.asc https://apt.corretto.aws/corretto.key
                    echo 'deb [signed-by=/etc/apt/keyrings/corretto.asc] https://apt.corretto.aws stable main' >/etc/apt/sources.list.d/corretto.list
                    apt_update
                    apt_get install java-25-amazon-corretto-jdk
                  else
                    apt_get install openjdk-25-jre-headless
                  fi
                }
                install_program() {
                  install_java
                  work=$(mktemp -d)
                  cd "$work"
                  fetch "$1" "$2" ec2cluster
                  if [ "$(head -c 2 ec2cluster)" != PK ]; then
                    mv ec2cluster ec2cluster.deb
                    apt_get install ./ec2cluster.deb
                  elif unzip -q ec2cluster 'META-INF/ec2cluster/*'; then
                    sh META-INF/ec2cluster/install ec2cluster
                  fi
                  cd /
                  rm -r "$work"
                  [ -e /usr/lib/ec2cluster/set-up.sh ] || { echo "$1 is older than this user data: use the program of the same version" >&2; exit 1; }
                  . /usr/lib/ec2cluster/set-up.sh
                }
                # End of the generated lines.
                # Generated from deploy/logs.sh
                log_group=/ec2cluster/$GROUP
                logs() { timeout 20 aws logs "$@" --log-group-name "$log_group" >/dev/null; }
                create_stream() {
                  logs create-log-group && logs put-retention-policy --retention-in-days 30
                  logs create-log-stream --log-stream-name "$instance/$1" || true
                }
                send_log() {
                  local events put code=0
                  events=$(mktemp)
                  LC_ALL=C sed -E "s/(password[\"']? *[=:]|password +e?'|(requirepass|masterauth) ).*/\1 (hidden)/I; s,(://[^/: ]*:)[^ ]*@,\1(hidden)@," |
                    tail -c 500000 | python3 -c 'import json, sys, time
                lines, now = sys.stdin.buffer.read().decode(errors="ignore").split("\n"), int(time.time() * 1000)
                events = [{"timestamp": now, "message": line} for line in lines if line][-10000:]
                if events: print(json.dumps(events))' >"$events"
                  put="logs put-log-events --log-stream-name $instance/$1 --log-events file://$events"
                  [ ! -s "$events" ] || { [ $# = 2 ] && "$2" "$instance/$1" "$events"; } ||
                    $put 2>/dev/null || { [ $? != 124 ] && create_stream "$1" 2>/dev/null && $put; } || code=5
                  rm "$events"
                  return "$code"
                }
                # End of the generated lines.
                # Generated from deploy/launch.sh
                set -euo pipefail
                state=new output=$(mktemp)
                exec > >(tee "$output" >&2) 2>&1
                imds=$(printenv AWS_EC2_METADATA_SERVICE_ENDPOINT || echo http://169.254.169.254)
                token=$(curl -fsS --retry 5 --noproxy '*' -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$imds/latest/api/token")
                instance=$(curl -fsS --retry 5 --noproxy '*' -H "X-aws-ec2-metadata-token: $token" "$imds/latest/meta-data/instance-id")
                complete_hook() {
                  for _ in 1 2 3 4 5 6; do
                    aws autoscaling complete-lifecycle-action --auto-scaling-group-name "$GROUP" --instance-id "$instance" \
                      --lifecycle-hook-name "$GROUP-$1" --lifecycle-action-result "$2" && return 0
                    sleep 5
                  done
                  return 1
                }
                signal() {
                  [ -z "$stack" ] || aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id Group \
                    --unique-id "$instance" --status "$1" || true
                }
                abandon() {
                  set +e
                  echo 'the set-up has failed, see above: the launch is abandoned' >&2
                  for _ in 1 2 3; do grep -q 'launch is abandoned' "$output" || sleep 1; done
                  send_log set-up <"$output"
                  [[ -e /var/lib/ec2cluster && $state != empty ]] || aws ec2 modify-instance-attribute --instance-id "$instance" \
                    --block-device-mappings 'DeviceName=/dev/sdf,Ebs={DeleteOnTermination=true}'
                  signal FAILURE
                  complete_hook arrival ABANDON && complete_hook departure CONTINUE
                }
                [ -e /var/lib/ec2cluster ] || trap abandon EXIT
                if command -v dnf >/dev/null; then
                  dnf_install unzip
                else
                  apt_update
                  apt_get install unzip
                fi
                install_aws_cli
                install_program "$program_url" "$program_checksum"
                "set_up_$engine"
                # End of the generated lines.
              - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
                Authority: !If [HasCertificates, !Ref AuthoritySecret, ""]

  # No UpdatePolicy, and protection from scale-in: nothing but its own failure or a person ends an instance, which may be
  # the primary. A changed launch template reaches the instances one by one, as they are replaced by hand.
  # That protection also holds a deletion and a smaller InstanceCount: see "Delete a stack" in docs/operate/aws.md.
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    DependsOn: AdminSecret
    CreationPolicy:
      ResourceSignal:
        Count: !Ref InstanceCount
        Timeout: PT30M
    Properties:
      # The instances have to know it before it is there.
      AutoScalingGroupName: !Ref AWS::StackName
      VPCZoneIdentifier: !Ref SubnetIds
      MinSize: !Ref InstanceCount
      DesiredCapacity: !Ref InstanceCount
      MaxSize: !Ref InstanceCount
      HealthCheckType: EC2
      NewInstancesProtectedFromScaleIn: true
      LaunchTemplate:
        LaunchTemplateId: !Ref LaunchTemplate
        Version: !GetAtt LaunchTemplate.LatestVersionNumber
      LifecycleHookSpecificationList:
        # Completed by the user data, which prolongs it during a long copy.
        - LifecycleHookName: !Sub "${AWS::StackName}-arrival"
          LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING
          HeartbeatTimeout: 1800
          DefaultResult: ABANDON
        # Completed by ec2cluster-departure.service once the node has left, or a replica is ready to take over from it.
        - LifecycleHookName: !Sub "${AWS::StackName}-departure"
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: !Ref HandoverTime
          DefaultResult: CONTINUE
      NotificationConfigurations: !If
        - HasAlarmTopic
        - [{TopicARN: !Ref AlarmTopic, NotificationTypes: ["autoscaling:EC2_INSTANCE_LAUNCH_ERROR"]}]
        - !Ref AWS::NoValue
      Tags:
        - Key: Name
          Value: !Ref AWS::StackName
          PropagateAtLaunch: true
        # Unlike user data, a changed tag reaches the running nodes.
        - {Key: "ec2cluster:max-volume-size", Value: !Ref MaxVolumeSize, PropagateAtLaunch: false}
        - {Key: "ec2cluster:alarm-topic", Value: !Ref AlarmTopic, PropagateAtLaunch: false}

Outputs:
  Alarms:
    Value: !If [HasAlarmTopic, !Ref AlarmTopic, "WARNING: they tell nobody. Set AlarmTopic."]
  BeforeDeleting:
    Description: Ends all nodes. Without it, the stack's deletion waits forever.
    Value: !Sub "aws autoscaling delete-auto-scaling-group --force-delete --auto-scaling-group-name ${AWS::StackName}"
  Group:
    Value: !Ref Group
  PrimaryName:
    Value: !Sub "primary.${ClusterName}.${HostedZone}"
  ReplicaName:
    Value: !Sub "replica.${ClusterName}.${HostedZone}"
  UrlForLibpq:
    Description: For writers with psql, psycopg and all others that use libpq. These URLs do not wait for DNS.
    Value: !Sub
      - "postgresql://app@primary.${Domain},node1.${Domain},node2.${Domain},node3.${Domain}${More}/app?sslmode=require&target_session_attrs=read-write&connect_timeout=2&keepalives_idle=2&keepalives_interval=1&tcp_user_timeout=5000"
      - Domain: !Sub "${ClusterName}.${HostedZone}"
        More: !If [HasFewNodes, "", !Sub ",node4.${ClusterName}.${HostedZone},node5.${ClusterName}.${HostedZone},node6.${ClusterName}.${HostedZone},node7.${ClusterName}.${HostedZone}"]
  UrlForPgx:
    Description: It needs the dialer of the recipe in docs/applications/connecting.md.
    Value: !Sub
      - "postgresql://app@primary.${Domain},node1.${Domain},node2.${Domain},node3.${Domain}${More}/app?sslmode=require&target_session_attrs=read-write&connect_timeout=2"
      - Domain: !Sub "${ClusterName}.${HostedZone}"
        More: !If [HasFewNodes, "", !Sub ",node4.${ClusterName}.${HostedZone},node5.${ClusterName}.${HostedZone},node6.${ClusterName}.${HostedZone},node7.${ClusterName}.${HostedZone}"]
  UrlForPgjdbc:
    Description: socketTimeout also ends each query that takes over 5 s.
    Value: !Sub
      - "jdbc:postgresql://primary.${Domain},node1.${Domain},node2.${Domain},node3.${Domain}${More}/app?sslmode=require&targetServerType=primary&hostRecheckSeconds=0&connectTimeout=2&socketTimeout=5"
      - Domain: !Sub "${ClusterName}.${HostedZone}"
        More: !If [HasFewNodes, "", !Sub ",node4.${ClusterName}.${HostedZone},node5.${ClusterName}.${HostedZone},node6.${ClusterName}.${HostedZone},node7.${ClusterName}.${HostedZone}"]
  UrlForOurDriver:
    Description: It needs ClientsReachAgents=yes.
    Value: !Sub
      - "jdbc:ec2cluster:postgresql://primary.${Domain},node1.${Domain},node2.${Domain},node3.${Domain}/app?sslmode=require"
      - Domain: !Sub "${ClusterName}.${HostedZone}"
  ApplicationSecret:
    Description: The secret of Secrets Manager with the password of the user app.
    Value: !Sub "${AWS::StackName}/app"
  AdminSecret:
    Description: The same for the user admin.
    Value: !Sub "ec2cluster/${AWS::StackName}/users/admin"
  ClusterConfig:
    Description: The store of the cluster's configuration.
    Value: !Sub
      - "s3://${Bucket}/_config/${ClusterName}"
      - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
  OperatorConfiguration:
    Description: The file for 'ec2cluster --config' on a machine outside the cluster.
    Value: !Sub
      - >-
        {cluster: ${ClusterName}, engine: postgres, cloud: aws, aws: {region: ${AWS::Region}, tag-role: true},
        cluster-config: "s3://${Bucket}/_config/${ClusterName}", coordination: {table: ${Table}},
        backup: {to: "s3://${Bucket}/${ClusterName}"}, dns: {zone-id: ${HostedZoneId},
        primary-name: primary.${ClusterName}.${HostedZone}, replica-name: replica.${ClusterName}.${HostedZone}}${More}}
      - Bucket: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
        More: !If [HasCertificates, !Sub ', certificates: {authority: "secretsmanager:ec2cluster/${AWS::StackName}/authority"}', ""]
  BackupBucket:
    Value: !If [MakesBackupBucket, !Ref Backups, !Ref BackupBucket]
  Table:
    Description: Whoever reads the role from outside needs dynamodb:GetItem on it.
    Value: !Ref Table
  MemberSecurityGroup:
    Value: !GetAtt MemberSecurityGroup.GroupId
  Role:
    Value: !GetAtt Role.Arn
