AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  A group of instances that becomes one etcd cluster and stays one (ec2cluster). docs/engines/etcd.md says what it does.

Parameters:
  VpcId:
    Type: AWS::EC2::VPC::Id
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Three subnets, each in a zone of its own, from which AWS's endpoints and the two URLs are reached.
  InstanceCount:
    Type: Number
    Default: 5
    MinValue: 1
    MaxValue: 7
    Description: Members; an odd number.
  LargestInstanceCount:
    Type: Number
    Default: 8
    Description: More than InstanceCount, so that an instance is replaced by one that votes already.
  InstanceType:
    Type: String
    Default: t3.small
    Description: Of the architecture of ImageId and EtcdArchitecture.
  ImageId:
    Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>
    Default: /aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64
    Description: Amazon Linux 2023, or Debian 12 or newer.
  SsmAgent:
    Type: String
    Default: install
    AllowedValues: [none, install]
    Description: install, AWS Systems Manager can run commands and open shells on the instances.
  VolumeSize:
    Type: Number
    Default: 20
    MinValue: 8
    Description: GiB of the data's volume, and of the root volume, where snapshots are tested; both encrypted.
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
  EtcdVersion:
    Type: String
    Default: 3.6.16
    AllowedPattern: 3\.(4|5|6|7)\.[0-9]+
  EtcdArchitecture:
    Type: String
    Default: amd64
    AllowedValues: [amd64, arm64]
  EtcdSource:
    Type: String
    Default: https://github.com/etcd-io/etcd/releases/download
    AllowedPattern: https://[A-Za-z0-9./_-]+[A-Za-z0-9_-]
    Description: Where etcd's releases are, or a mirror of the same structure.
  EtcdChecksum:
    Type: String
    AllowedPattern: "[0-9a-f]{64}"
    Description: SHA-256 of etcd's archive for this version and architecture, from the release's SHA256SUMS.
  ProgramUrl:
    Type: String
    AllowedPattern: (https|s3)://[A-Za-z0-9./_~+-]+
    Description: ec2cluster.jar, or on Debian the package, as https://… or s3://BUCKET/KEY.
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
    Default: ""
    AllowedPattern: ([a-z0-9-]+(\.[a-z0-9-]+)+)?
    Description: Name of the hosted zone of the cluster's records, such as example.org; empty for none.
  HostedZoneId:
    Type: String
    Default: ""
    AllowedPattern: (Z[A-Z0-9]+)?
    Description: Its id, for the role; needed with HostedZone.
  RecordName:
    Type: String
    Default: ""
    AllowedPattern: "[a-z0-9-]*"
    Description: The records are below NAME.ZONE; empty for the stack's name. If that has capitals, give it here in lower case.
  ActiveRegions:
    Type: String
    Default: ""
    AllowedPattern: ([a-z0-9-]+(,[a-z0-9-]+)*)?
    Description: >-
      All regions of the cluster, such as eu-west-1,eu-central-1, the same list and order in the stack of each; empty for that
      of the stack alone. The stacks bear one name; instances need public addresses (subnets that give them) and DNS names.
  TableName:
    Type: String
    Default: ""
    AllowedPattern: "[A-Za-z0-9_.-]*"
    Description: Needed with ActiveRegions, the same in all of them; that of the first is used.
  SnapshotBucket:
    Type: String
    Default: ""
    AllowedPattern: "[a-z0-9.-]*"
    Description: A bucket with versioning for a snapshot every half hour; empty for a new one, which outlives the stack.
  SnapshotPrefix:
    Type: String
    Default: etcd
    AllowedPattern: "[A-Za-z0-9_-]+(/[A-Za-z0-9_-]+)*"
    Description: What the snapshots' keys begin with; a slash follows.
  Certificates:
    Type: String
    AllowedValues: ["no", "yes"]
    Description: yes, members and clients use TLS and the cluster's own authority; no, whoever reaches port 2379 may do all. It cannot be changed later.
  ClientCertificates:
    Type: String
    Default: ""
    AllowedValues: ["", "no", "yes"]
    Description: >-
      With Certificates, whether clients need one too. Empty, a new cluster demands them, and the update of one that has not
      done so fails.
  PlainAcrossRegions:
    Type: String
    Default: "no"
    AllowedValues: ["no", "yes"]
    Description: yes allows ActiveRegions without Certificates, so that all data crosses the internet unencrypted.
  ClientCidr:
    Type: String
    Default: ""
    AllowedPattern: ([0-9.]+/[0-9]+)?
    Description: From where clients reach port 2379; empty for nowhere.
  ClientSecurityGroup:
    Type: String
    Default: ""
    AllowedPattern: (sg-[0-9a-f]+)?
    Description: A security group whose instances reach port 2379; empty for none.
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
  ZoneHasAnId:
    RuleCondition: !Not [!Equals [!Ref HostedZone, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref HostedZoneId, ""]]
        AssertDescription: HostedZoneId is needed with HostedZone.
  RegionsShareATable:
    RuleCondition: !Not [!Equals [!Ref ActiveRegions, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref TableName, ""]]
        AssertDescription: TableName is needed with ActiveRegions.
      - Assert: !Or [!Equals [!Ref Certificates, "yes"], !Equals [!Ref PlainAcrossRegions, "yes"]]
        AssertDescription: Certificates=yes is needed with ActiveRegions, or else PlainAcrossRegions=yes.
  OnlyTlsHasClientCertificates:
    RuleCondition: !Equals [!Ref ClientCertificates, "yes"]
    Assertions:
      - Assert: !Equals [!Ref Certificates, "yes"]
        AssertDescription: Certificates=yes is needed with ClientCertificates=yes.

Conditions:
  HasZone: !Not [!Equals [!Ref HostedZone, ""]]
  HasRecordName: !Not [!Equals [!Ref RecordName, ""]]
  HasOtherRegions: !Not [!Equals [!Ref ActiveRegions, ""]]
  HasTableName: !Not [!Equals [!Ref TableName, ""]]
  MakesSnapshotBucket: !Equals [!Ref SnapshotBucket, ""]
  HasProgramBucket: !Not [!Equals [!Ref ProgramBucket, ""]]
  HasClientCidr: !Not [!Equals [!Ref ClientCidr, ""]]
  HasClientSecurityGroup: !Not [!Equals [!Ref ClientSecurityGroup, ""]]
  HasGp3: !Equals [!Ref VolumeType, gp3]
  HasVolumeKey: !Not [!Equals [!Ref VolumeKey, ""]]
  HasSsmAgent: !Equals [!Ref SsmAgent, install]
  HasCertificates: !Equals [!Ref Certificates, "yes"]
  HasAlarmTopic: !Not [!Equals [!Ref AlarmTopic, ""]]
  MakesDynamoDbEndpoint: !Not [!Equals [!Ref DynamoDbEndpointRouteTables, ""]]
  MakesS3Endpoint: !Not [!Equals [!Ref S3EndpointRouteTables, ""]]

Resources:
  # Records and leases; as 'ec2cluster etcd coordination create' makes it.
  Table:
    Type: AWS::DynamoDB::Table
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      TableName: !If [HasTableName, !Ref TableName, !Ref AWS::NoValue]
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions:
        - AttributeName: key
          AttributeType: S
      KeySchema:
        - AttributeName: key
          KeyType: HASH

  Snapshots:
    Type: AWS::S3::Bucket
    Condition: MakesSnapshotBucket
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

  NoQuorumAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "No member of ${AWS::StackName} accepts writes. Run 'ec2cluster etcd status'."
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

  # Every node runs the checks. A problem counts if all see it for ten minutes, so that a replacement alarms nobody.
  ProblemAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Group
    Properties:
      AlarmDescription: !Sub "A health check of ${AWS::StackName} fails. Run 'ec2cluster etcd status'."
      Namespace: ec2cluster
      MetricName: Problems
      Dimensions: [{Name: AutoScalingGroupName, Value: !Ref "AWS::StackName"}]
      Statistic: Minimum
      Period: 300
      EvaluationPeriods: 2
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

  # Makes an update of Certificates fail before it changes a node, because members with and without TLS cannot talk.
  # Another description needs a new group, and CloudFormation replaces nothing that has a name (user guide, "Name type").
  CertificatesCannotBeChanged:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupName: !Sub "ec2cluster-${AWS::StackName}-certificates-cannot-be-changed"
      GroupDescription: !Sub "Unused. This stack keeps Certificates=${Certificates}"
      VpcId: !Ref VpcId

  # The same for the table: old and new members would not share their records and locks.
  TableNameCannotBeChanged:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupName: !Sub "ec2cluster-${AWS::StackName}-table-cannot-be-changed"
      GroupDescription: !Sub "Unused. TableName=${TableName}"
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
      GroupDescription: !Sub "etcd ${AWS::StackName}: members"
      VpcId: !Ref VpcId
      Tags:
        - Key: Name
          Value: !Ref AWS::StackName

  # 2379: every member asks the others; 2380 is etcd's own, 2381 metrics.
  BetweenMembers:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: members among themselves
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2381
      SourceSecurityGroupId: !GetAtt MemberSecurityGroup.GroupId

  FromClientCidr:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientCidr
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      CidrIp: !Ref ClientCidr

  FromClientSecurityGroup:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: HasClientSecurityGroup
    Properties:
      GroupId: !GetAtt MemberSecurityGroup.GroupId
      Description: clients
      IpProtocol: tcp
      FromPort: 2379
      ToPort: 2379
      SourceSecurityGroupId: !Ref ClientSecurityGroup

  # The same actions as deploy/iam/etcd.json; with them those of etcd-regions.json and etcd-snapshots.json.
  Role:
    Type: AWS::IAM::Role
    DependsOn: [CertificatesCannotBeChanged, TableNameCannotBeChanged]
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal:
              Service: !Sub "ec2.${AWS::URLSuffix}"
            Action: sts:AssumeRole
      Policies:
        - PolicyName: etcd
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: SeeTheGroup
                Effect: Allow
                Action:
                  - autoscaling:DescribeAutoScalingGroups
                  - autoscaling:DescribeLifecycleHooks
                  - ec2:DescribeInstances
                Resource: "*"
              - Sid: FollowOnesOwnLife
                Effect: Allow
                Action:
                  - autoscaling:CompleteLifecycleAction
                  - autoscaling:RecordLifecycleActionHeartbeat
                Resource: !Sub "arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}"
              - Sid: KeepRecordsAndLeases
                Effect: Allow
                Action:
                  - dynamodb:GetItem
                  - dynamodb:PutItem
                Resource: !If
                  - HasOtherRegions
                  - !Sub "arn:${AWS::Partition}:dynamodb:*:${AWS::AccountId}:table/${Table}"
                  - !GetAtt Table.Arn
              - !If
                - HasZone
                - Sid: FindTheZone
                  Effect: Allow
                  Action: route53:ListHostedZonesByName
                  Resource: "*"
                - !Ref AWS::NoValue
              - !If
                - HasZone
                - Sid: ReadTheZone
                  Effect: Allow
                  Action: route53:ListResourceRecordSets
                  Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
                - !Ref AWS::NoValue
              - !If
                - HasZone
                - Sid: PublishTheMembers
                  Effect: Allow
                  Action: route53:ChangeResourceRecordSets
                  Resource: !Sub "arn:${AWS::Partition}:route53:::hostedzone/${HostedZoneId}"
                  Condition:
                    ForAllValues:StringLike:
                      route53:ChangeResourceRecordSetsNormalizedRecordNames:
                        - !Sub ["${Name}.${HostedZone}", Name: !If [HasRecordName, !Ref RecordName, !Ref "AWS::StackName"]]
                        - !Sub ["*.${Name}.${HostedZone}", Name: !If [HasRecordName, !Ref RecordName, !Ref "AWS::StackName"]]
                - !Ref AWS::NoValue
              - !If
                - HasOtherRegions
                - Sid: SeeWhatIsOpened
                  Effect: Allow
                  Action: ec2:DescribeSecurityGroupRules
                  Resource: "*"
                - !Ref AWS::NoValue
              - !If
                - HasOtherRegions
                - Sid: LetTheOtherRegionsMembersIn
                  Effect: Allow
                  Action:
                    - ec2:AuthorizeSecurityGroupIngress
                    - ec2:RevokeSecurityGroupIngress
                  Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:security-group/${MemberSecurityGroup.GroupId}"
                - !Ref AWS::NoValue
              - Sid: ListTheSnapshots
                Effect: Allow
                Action: s3:ListBucket
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}"
                  - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
              - Sid: KeepFetchAndRemoveSnapshots
                Effect: Allow
                Action:
                  - s3:PutObject
                  - s3:GetObject
                  - s3:DeleteObject
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}/${SnapshotPrefix}/*"
                  - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
              - !If
                - HasProgramBucket
                - Sid: FetchTheProgram
                  Effect: Allow
                  Action: s3:GetObject
                  Resource: !Sub ["arn:${AWS::Partition}:s3:::${Path}", Path: !Join ["", !Split ["s3://", !Ref ProgramUrl]]]
                - !Ref AWS::NoValue
        # deploy/iam/cluster-config.json. The store is outside the snapshots' prefix, where the nodes write.
        - PolicyName: cluster-config
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ReadTheConfiguration
                Effect: Allow
                Action: s3:GetObject
                Resource: !Sub
                  - "arn:${AWS::Partition}:s3:::${Bucket}/_config/${AWS::StackName}/*"
                  - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
        # What the user data needs beside it.
        - PolicyName: node
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - !If
                - HasCertificates
                - Sid: FillAndReadTheAuthority
                  Effect: Allow
                  Action:
                    - secretsmanager:DescribeSecret
                    - secretsmanager:GetSecretValue
                    - secretsmanager:PutSecretValue
                  Resource: !If
                    - HasOtherRegions
                    - !Sub "arn:${AWS::Partition}:secretsmanager:*:${AWS::AccountId}:secret:ec2cluster/${AWS::StackName}/authority-??????"
                    - !Ref AuthoritySecret
                - !Ref AWS::NoValue
              - Sid: TellTheStackOfTheSetUp
                Effect: Allow
                Action: cloudformation:SignalResource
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

  InstanceProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles:
        - !Ref Role

  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    DependsOn: [CertificatesCannotBeChanged, TableNameCannotBeChanged]
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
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
              VolumeSize: !Ref VolumeSize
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
                engine=etcd stack=$GROUP url_suffix='${AWS::URLSuffix}' ssm_agent='${SsmAgent}'
                program_url='${ProgramUrl}' program_checksum='${ProgramChecksum}'
                table='${Table}' authority='${Authority}' zone='${HostedZone}' zone_id='${HostedZoneId}'
                etcd_source='${EtcdSource}' etcd_version='${EtcdVersion}' etcd_architecture='${EtcdArchitecture}'
                etcd_checksum='${EtcdChecksum}' regions='${ActiveRegions}' snapshots='s3://${Bucket}/${SnapshotPrefix}'
                record_name='${RecordName}' client_certificates='${ClientCertificates}' plain_across_regions='${PlainAcrossRegions}'
                cluster_config='s3://${Bucket}/_config/${AWS::StackName}'
                # Generated from deploy/install.sh
                fetch() {
                  case $1 in
                    s3://*) aws s3 cp --only-show-errors "$1" "$3" ;;
                    *) curl -fsS --location --retry 5 --output "$3" "$1" ;;
                  esac
                  echo "$2  $3" | sha256sum --check --quiet -
                }
                # The image's own updates may hold a lock, and a mirror may fail for a moment.
                apt_get() {
                  for pause in 5 30 0; do
                    DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@" && return
                    sleep "$pause"
                    apt_update
                  done
                  return 1
                }
                # On Amazon Linux the SSM Agent updates itself at the first boot, and dnf does not wait for rpm's lock.
                dnf_install() {
                  for pause in 5 10 15 30 60 60 0; do
                    dnf -y -q install "$@" && return
                    sleep "$pause"
                  done
                  return 1
                }
                # Debian removes suites that its images name, such as backports. An installation fails if it needs one.
                apt_update() { apt-get -qq update || true; }
                # Amazon Linux has the AWS CLI already, and Ubuntu 24.04 has no package of it.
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
                # An image's own Java 25 is kept. Debian 12 has none to offer, so it gets Amazon's.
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
                # install_program URL SUM: installs Java and the package or the jar, and loads the functions of its set-up.sh.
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
                # send_log STREAM [CHEAPER WAY]: the end of its input, without passwords.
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
                # A hook begins a moment after its cause.
                complete_hook() {
                  for _ in 1 2 3 4 5 6; do
                    aws autoscaling complete-lifecycle-action --auto-scaling-group-name "$GROUP" --instance-id "$instance" \
                      --lifecycle-hook-name "$GROUP-$1" --lifecycle-action-result "$2" && return 0
                    sleep 5
                  done
                  return 1
                }
                # Only a stack that waits for the instance accepts it. Terraform has no stack: it waits until the instances are in service.
                signal() {
                  [ -z "$stack" ] || aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id Group \
                    --unique-id "$instance" --status "$1" || true
                }
                # The group tries again and again, so a node that never got data takes its empty volume with it.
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
                # Not where this is run again by hand: that node may hold data.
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
              - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
                Authority: !If [HasCertificates, !Ref AuthoritySecret, ""]

  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    CreationPolicy:
      ResourceSignal:
        Count: !Ref InstanceCount
        Timeout: PT30M
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MaxBatchSize: 1
        MinInstancesInService: !Ref InstanceCount
        WaitOnResourceSignals: true
        PauseTime: PT30M
        SuspendProcesses:
          - AZRebalance
          - ReplaceUnhealthy
          - ScheduledActions
    Properties:
      # The instances have to know it before it is there.
      AutoScalingGroupName: !Ref AWS::StackName
      VPCZoneIdentifier: !Ref SubnetIds
      MinSize: "1"
      DesiredCapacity: !Ref InstanceCount
      MaxSize: !Ref LargestInstanceCount
      HealthCheckType: EC2
      LaunchTemplate:
        LaunchTemplateId: !Ref LaunchTemplate
        Version: !GetAtt LaunchTemplate.LatestVersionNumber
      # In service is who votes; ended is who has left. Both prolong their hook while they need longer.
      LifecycleHookSpecificationList:
        - LifecycleHookName: !Sub "${AWS::StackName}-arrival"
          LifecycleTransition: autoscaling:EC2_INSTANCE_LAUNCHING
          HeartbeatTimeout: 900
          DefaultResult: ABANDON
        - LifecycleHookName: !Sub "${AWS::StackName}-departure"
          LifecycleTransition: autoscaling:EC2_INSTANCE_TERMINATING
          HeartbeatTimeout: 900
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

Outputs:
  Alarms:
    Value: !If [HasAlarmTopic, !Ref AlarmTopic, "WARNING: they tell nobody. Set AlarmTopic."]
  Group:
    Value: !Ref Group
  OperatorConfiguration:
    Description: The file for 'ec2cluster --config' on a machine outside the cluster.
    Value: !Sub
      - >-
        {cluster: ${AWS::StackName}, cloud: aws, aws: {region: ${AWS::Region}}, coordination: {table: ${Table}},
        etcd: {group: {auto-scaling-group: ${AWS::StackName}}, snapshots: {to: "s3://${Bucket}/${SnapshotPrefix}"},
        regions: [${ActiveRegions}]}${Store}${More}}
      - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
        Store: !If
          - HasOtherRegions
          - ""
          - !Sub
            - ', engine: etcd, cluster-config: "s3://${Bucket}/_config/${AWS::StackName}"'
            - Bucket: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
        More: !If [HasCertificates, !Sub ', certificates: {authority: "secretsmanager:ec2cluster/${AWS::StackName}/authority"}', ""]
  SnapshotBucket:
    Value: !If [MakesSnapshotBucket, !Ref Snapshots, !Ref SnapshotBucket]
  Table:
    Value: !Ref Table
  MemberSecurityGroup:
    Value: !GetAtt MemberSecurityGroup.GroupId
  Role:
    Value: !GetAtt Role.Arn
