locals {
  arn      = "arn:${data.aws_partition.current.partition}"
  location = "${local.region}:${data.aws_caller_identity.current.account_id}"
  in_group = { "aws:ResourceTag/aws:autoscaling:groupName" = var.name }
  of_group = { "aws:ResourceTag/ec2cluster:group" = var.name }

  # The documented policies, with their placeholders replaced.
  documented = {
    for name in [var.engine, "member-names", "failover", "backup", "cluster-config", "ssm-agent", "standby"] :
    name => replace(file("${path.module}/../iam/${name}.json"), "arn:aws:", "${local.arn}:")
  }
  policies = merge(
    {
      (var.engine) = replace(replace(replace(local.documented[var.engine],
      "PRIMARY", local.primary_name), "REPLICA", local.replica_name), "ZONE", var.hosted_zone.zone_id)
      member-names   = replace(replace(local.documented.member-names, "MEMBERS", "node?.${var.name}.${local.zone}"), "ZONE", var.hosted_zone.zone_id)
      failover       = replace(replace(local.documented.failover, "CLUSTER", var.name), "REGION:ACCOUNT:table/TABLE", "${local.location}:table/${aws_dynamodb_table.heartbeats.name}")
      backup         = replace(replace(local.documented.backup, "PREFIX", var.name), "BUCKET", local.bucket)
      cluster-config = replace(replace(local.documented.cluster-config, "PREFIX", local.store), "BUCKET", local.bucket)
      node           = jsonencode({ Version = "2012-10-17", Statement = concat(local.node_statements, local.authority_statements, local.program_statements, local.topic_statements, local.restore_statements) })
    },
    var.ssm_agent ? { ssm-agent = local.documented.ssm-agent } : {},
    {
      for place in regexall("^s3://([^/]+)/(.*)", var.standby.of) :
      "standby" => replace(replace(local.documented.standby, "PREFIX", place[1]), "BUCKET", place[0])
    },
  )

  # What the user data and the departure need besides.
  node_statements = [
    {
      # A SecureString under the account's own key of SSM needs no permission of KMS.
      Sid      = "ReadThePassword"
      Effect   = "Allow"
      Action   = "ssm:GetParameter"
      Resource = aws_ssm_parameter.members.arn
    },
    {
      Sid      = "ReadTheApplicationsPassword"
      Effect   = "Allow"
      Action   = "secretsmanager:GetSecretValue"
      Resource = aws_secretsmanager_secret.application.arn
    },
    {
      # Secrets are read through Parameter Store, which opens only those that GetSecretValue allows.
      Sid    = "ReadTheUsersParameters"
      Effect = "Allow"
      Action = "ssm:GetParameter"
      Resource = [
        "${local.arn}:ssm:${local.location}:parameter/ec2cluster/${var.name}/users/*",
        "${local.arn}:ssm:${local.location}:parameter/aws/reference/secretsmanager/*",
      ]
    },
    {
      Sid      = "ReadTheUsersSecrets"
      Effect   = "Allow"
      Action   = ["secretsmanager:DescribeSecret", "secretsmanager:GetSecretValue"]
      Resource = "${local.arn}:secretsmanager:${local.location}:secret:ec2cluster/${var.name}/users/*"
    },
    {
      # The calling instance alone, by the condition that AWS's policy AWSEC2VssSnapshotPolicy has for that.
      Sid       = "GiveUpTheVolumeOfAFailedSetUp"
      Effect    = "Allow"
      Action    = "ec2:ModifyInstanceAttribute"
      Resource  = "${local.arn}:ec2:${local.location}:instance/*"
      Condition = { ArnLike = { "ec2:SourceInstanceARN" = "arn:*:ec2:*:*:instance/$${ec2:InstanceID}" } }
    },
    {
      # The same request also names the volume.
      Sid       = "NameThatVolume"
      Effect    = "Allow"
      Action    = "ec2:ModifyInstanceAttribute"
      Resource  = "${local.arn}:ec2:${local.location}:volume/*"
      Condition = { StringEquals = local.of_group }
    },
    {
      Sid       = "GrowTheVolumes"
      Effect    = "Allow"
      Action    = "ec2:ModifyVolume"
      Resource  = "${local.arn}:ec2:${local.location}:volume/*"
      Condition = { StringEquals = local.of_group }
    },
    {
      Sid      = "SeeTheVolumes"
      Effect   = "Allow"
      Action   = ["ec2:DescribeVolumes", "ec2:DescribeVolumesModifications"]
      Resource = "*"
    },
    {
      Sid      = "ProbeTheZone"
      Effect   = "Allow"
      Action   = "route53:ChangeResourceRecordSets"
      Resource = "${local.arn}:route53:::hostedzone/${var.hosted_zone.zone_id}"
      Condition = {
        "ForAllValues:StringLike" = { "route53:ChangeResourceRecordSetsNormalizedRecordNames" = ["*.probe.${var.name}.${local.zone}"] }
      }
    },
    {
      Sid      = "KeepTheLogs"
      Effect   = "Allow"
      Action   = ["logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents", "logs:PutRetentionPolicy"]
      Resource = [for streams in ["", ":*"] : "${local.arn}:logs:${local.location}:log-group:/ec2cluster/${var.name}${streams}"]
    },
    {
      Sid       = "ReportTheDisks"
      Effect    = "Allow"
      Action    = "cloudwatch:PutMetricData"
      Resource  = "*"
      Condition = { StringEquals = { "cloudwatch:namespace" = "ec2cluster" } }
    },
    {
      Sid      = "SeeTheGroup"
      Effect   = "Allow"
      Action   = "autoscaling:DescribeAutoScalingGroups"
      Resource = "*"
    },
    {
      # For 'ec2cluster volumes prune'.
      Sid      = "MarkTheVolumeOfADepartingReplica"
      Effect   = "Allow"
      Action   = "ec2:CreateTags"
      Resource = "${local.arn}:ec2:${local.location}:volume/*"
      Condition = {
        StringEquals                = local.of_group
        "ForAllValues:StringEquals" = { "aws:TagKeys" = ["ec2cluster:copy-of"] }
      }
    },
    {
      Sid      = "CompleteOnesArrivalAndDeparture"
      Effect   = "Allow"
      Action   = ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
      Resource = "${local.arn}:autoscaling:${local.location}:autoScalingGroup:*:autoScalingGroupName/${var.name}"
    },
    {
      # For 'promote --fence ec2'.
      Sid       = "StopTheOldPrimary"
      Effect    = "Allow"
      Action    = "ec2:StopInstances"
      Resource  = "${local.arn}:ec2:${local.location}:instance/*"
      Condition = { StringEquals = local.in_group }
    },
    {
      # For aws.tag-role, by which 'ec2cluster status' finds members that are lost.
      Sid      = "TagMembersWithTheirRole"
      Effect   = "Allow"
      Action   = "ec2:CreateTags"
      Resource = "${local.arn}:ec2:${local.location}:instance/*"
      Condition = {
        StringEquals                = local.in_group
        "ForAllValues:StringEquals" = { "aws:TagKeys" = ["ec2cluster:role", "ec2cluster:role:${var.name}"] }
      }
    },
  ]
  authority_statements = [
    for secret in aws_secretsmanager_secret.authority : {
      Sid      = "FillAndReadTheAuthority"
      Effect   = "Allow"
      Action   = ["secretsmanager:DescribeSecret", "secretsmanager:GetSecretValue", "secretsmanager:PutSecretValue"]
      Resource = secret.arn
    }
  ]
  topic_statements = [
    for index, arn in var.alarm_topic_arns : {
      Sid      = "SendMessages${index}"
      Effect   = "Allow"
      Action   = "sns:Publish"
      Resource = arn
    }
  ]
  restore_statements = [
    for place in regexall("^s3://([^/]+)(.*)", var.restore_from) : {
      Sid      = "ReadTheBackupsToRestore"
      Effect   = "Allow"
      Action   = ["s3:GetObject", "s3:ListBucket"]
      Resource = ["${local.arn}:s3:::${place[0]}", "${local.arn}:s3:::${place[0]}${place[1]}/*"]
    }
  ]
  program_statements = [
    for object in regexall("^s3://(.*)", var.program.url) : {
      Sid      = "FetchTheProgram"
      Effect   = "Allow"
      Action   = "s3:GetObject"
      Resource = "${local.arn}:s3:::${object[0]}"
    }
  ]
}

resource "aws_iam_role" "node" {
  name_prefix = "${var.name}-"
  tags        = var.tags
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Service = "ec2.${data.aws_partition.current.dns_suffix}" }
      Action    = "sts:AssumeRole"
    }]
  })
}

resource "aws_iam_role_policy" "node" {
  for_each = local.policies
  name     = each.key
  role     = aws_iam_role.node.name
  policy   = each.value

  depends_on = [terraform_data.first_places]
}

resource "aws_iam_instance_profile" "node" {
  name_prefix = "${var.name}-"
  role        = aws_iam_role.node.name
  tags        = var.tags
}
