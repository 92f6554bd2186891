mock_provider "aws" {
  mock_data "aws_partition" {
    defaults = { partition = "aws-cn", dns_suffix = "amazonaws.com.cn" }
  }
  mock_data "aws_region" {
    defaults = { region = "cn-north-1" }
  }
  mock_data "aws_caller_identity" {
    defaults = { account_id = "123456789012" }
  }
  mock_data "aws_ssm_parameter" {
    defaults = { insecure_value = "ami-0deb" }
  }
  mock_data "aws_ec2_instance_type" {
    defaults = { default_vcpus = 2 }
  }
  mock_data "aws_servicequotas_service_quota" {
    defaults = { value = 16 }
  }
  mock_data "aws_ebs_default_kms_key" {
    defaults = { key_arn = "alias/aws/ebs" }
  }
  mock_data "aws_vpc" {
    defaults = { enable_dns_support = true, enable_dns_hostnames = true }
  }
  mock_data "aws_kms_key" {
    defaults = { key_manager = "AWS" }
  }
  mock_resource "aws_iam_instance_profile" {
    defaults = { arn = "arn:aws-cn:iam::123456789012:instance-profile/maindb" }
  }
  mock_resource "aws_launch_template" {
    defaults = { id = "lt-0123abcd" }
  }
  mock_resource "aws_s3_bucket" {
    defaults = { bucket = "maindb-backups-1" }
  }
  mock_resource "aws_lb" {
    defaults = { arn = "arn:aws-cn:elasticloadbalancing:cn-north-1:123456789012:loadbalancer/net/maindb/1", dns_name = "nlb.example.org" }
  }
  mock_resource "aws_lb_target_group" {
    defaults = { arn = "arn:aws-cn:elasticloadbalancing:cn-north-1:123456789012:targetgroup/maindb/1" }
  }
}

variables {
  name                = "maindb"
  engine              = "postgres"
  vpc_id              = "vpc-0123abcd"
  subnet_ids          = ["subnet-0a", "subnet-0b", "subnet-0c"]
  hosted_zone         = { zone_id = "Z0123456789ABC", name = "example.org." }
  program             = { url = "s3://programs/ec2cluster.deb", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
  certificates        = false
  deletion_protection = false
  alarm_topic_arns    = ["arn:aws-cn:sns:cn-north-1:123456789012:maindb"]
}

run "defaults_are_safe" {
  command = plan

  variables {
    alarm_topic_arns = []
  }
  expect_failures = [check.alarms_reach_somebody]

  assert {
    condition     = aws_launch_template.node.metadata_options[0].http_tokens == "required" && aws_launch_template.node.metadata_options[0].http_put_response_hop_limit == 1
    error_message = "The metadata must need IMDSv2, from the instance itself."
  }
  assert {
    condition = {
      for disk in aws_launch_template.node.block_device_mappings : disk.device_name => "${disk.ebs[0].encrypted} ${disk.ebs[0].delete_on_termination}"
    } == { "/dev/xvda" = "true true", "/dev/sdf" = "true false" }
    error_message = "Both disks must be encrypted, and the data volume kept."
  }
  assert {
    condition     = aws_autoscaling_group.nodes.protect_from_scale_in && length(aws_autoscaling_group.nodes.instance_refresh) == 0
    error_message = "The group must not terminate instances by itself."
  }
  assert {
    condition     = aws_autoscaling_group.nodes.ignore_failed_scaling_activities
    error_message = "One failed launch must not taint the group."
  }
  assert {
    condition     = length(setsubtract(["example.org", "maindb-backups-1"], terraform_data.deletion_protection.triggers_replace)) == 0
    error_message = "The protection must cover the zone and the bucket."
  }
  assert {
    condition     = one(aws_autoscaling_group.nodes.initial_lifecycle_hook).name == "maindb-arrival" && aws_autoscaling_lifecycle_hook.departure.name == "maindb-departure" && strcontains(local.user_data, "GROUP='maindb'")
    error_message = "The hooks must have the names that the nodes complete."
  }
  assert {
    condition     = alltrue([for rule in aws_security_group.nodes.ingress : rule.self && length(rule.cidr_blocks) + length(rule.security_groups) == 0])
    error_message = "Without clients, only the nodes may reach each other."
  }
  assert {
    condition     = !aws_s3_bucket.backups[0].force_destroy && aws_s3_bucket_public_access_block.backups[0].restrict_public_buckets
    error_message = "The backups must be private and kept."
  }

  assert {
    condition     = aws_s3_bucket_versioning.backups[0].versioning_configuration[0].status == "Enabled"
    error_message = "Deleted backups must stay as versions."
  }
  assert {
    condition     = length(aws_lb.this) == 0 && output.writer_endpoint == null && output.primary_name == "primary.maindb.example.org"
    error_message = "By default clients use the DNS names."
  }
  assert {
    condition     = alltrue([for line in ["engine='postgres'", "postgres_version='17'", "pooler='no'", "stack=''"] : strcontains(local.user_data, "\n${line}\n")])
    error_message = "The user data must ask for Postgres 17 without the pooler, and signal no stack."
  }
}

run "policies_name_only_this_cluster" {
  assert {
    condition     = terraform_data.first_places.input == { zone = "example.org", zone_id = "Z0123456789ABC", bucket = "maindb-backups-1" }
    error_message = "Existing states hold these keys, so another form would refuse every existing cluster."
  }

  command = plan

  assert {
    condition     = keys(aws_iam_role_policy.node) == ["backup", "cluster-config", "failover", "member-names", "node", "postgres", "ssm-agent"]
    error_message = "The role must have these seven policies."
  }
  assert {
    condition     = length(regexall("CLUSTER|ZONE|PRIMARY|REPLICA|MEMBERS|REGION|ACCOUNT|TABLE|BUCKET|PREFIX|arn:aws:", join("", values(local.policies)))) == 0
    error_message = "A placeholder or the wrong partition is left in a policy."
  }
  assert {
    condition = alltrue([for text in [
      "\"_ec2cluster.primary.maindb.example.org\"",
      "\"arn:aws-cn:route53:::hostedzone/Z0123456789ABC\"",
      "\"arn:aws-cn:dynamodb:cn-north-1:123456789012:table/ec2cluster-maindb\"",
      "\"*/maindb/*\"",
      "\"arn:aws-cn:s3:::maindb-backups-1/maindb/*\"",
      "\"arn:*:ec2:*:*:instance/$${ec2:InstanceID}\"",
      "\"arn:aws-cn:s3:::maindb-backups-1/_config/maindb/*\"",
      "\"arn:aws-cn:secretsmanager:cn-north-1:123456789012:secret:ec2cluster/maindb/users/*\"",
      "\"arn:aws-cn:s3:::programs/ec2cluster.deb\"",
      "\"node?.maindb.example.org\"",
    ] : strcontains(join("", values(local.policies)), text)])
    error_message = "The policies must name the cluster's records, table, backups and program."
  }
}

run "unfit_account_fails_the_plan" {
  command = plan

  override_data {
    target = data.aws_servicequotas_service_quota.vcpus
    values = { value = 5 }
  }
  override_data {
    target = data.aws_kms_key.default
    values = { key_manager = "CUSTOMER" }
  }
  override_data {
    target = data.aws_vpc.nodes
    values = { enable_dns_support = true, enable_dns_hostnames = false }
  }
  expect_failures = [data.aws_servicequotas_service_quota.vcpus, data.aws_kms_key.default, data.aws_vpc.nodes]
}

run "volumes_have_their_speed_and_key" {
  command = plan

  variables {
    volume_iops       = 12000
    volume_throughput = 500
    volume_key        = "arn:aws-cn:kms:cn-north-1:123456789012:key/1"
  }
  override_data {
    target = data.aws_kms_key.default
    values = { key_manager = "CUSTOMER" }
  }

  assert {
    condition     = alltrue([for disk in aws_launch_template.node.block_device_mappings : disk.ebs[0].kms_key_id == var.volume_key])
    error_message = "Both disks must have the key."
  }
  assert {
    condition     = aws_launch_template.node.block_device_mappings[1].ebs[0].iops == 12000 && aws_launch_template.node.block_device_mappings[1].ebs[0].throughput == 500
    error_message = "The data volume must have the speed."
  }
}

run "redis_with_options" {
  command = plan

  variables {
    engine               = "redis"
    instance_count       = 2
    ssm_agent            = false
    extra_packages       = ["htop", "g++"]
    alarm_topic_arns     = ["arn:aws-cn:sns:cn-north-1:123456789012:pager"]
    gateway_endpoints    = { dynamodb = ["rtb-0a"] }
    backup_bucket        = "earlier"
    client_cidrs         = ["10.0.0.0/16"]
    clients_reach_agents = true
    program              = { url = "https://example.org/ec2cluster.jar", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
  }

  assert {
    condition     = strcontains(local.user_data, "replicas_expected='1'") && strcontains(local.user_data, "engine='redis'")
    error_message = "The user data must ask for Redis with one replica."
  }
  assert {
    condition     = length(aws_s3_bucket.backups) == 0 && strcontains(local.user_data, "bucket='earlier'")
    error_message = "The backups must go to the named bucket."
  }
  assert {
    condition     = output.cluster_config == "s3://earlier/_config/maindb" && yamldecode(output.operator_configuration).cluster-config == "s3://earlier/_config/maindb"
    error_message = "Nodes and operators must use the same store, in that bucket."
  }
  assert {
    condition     = !contains(keys(aws_iam_role_policy.node), "ssm-agent") && !strcontains(local.policies.node, "s3:GetObject")
    error_message = "The role must have neither the SSM agent's policy nor access to a program's bucket."
  }
  assert {
    condition     = strcontains(local.user_data, "packages='htop g++'") && one(aws_cloudwatch_metric_alarm.disk[0].alarm_actions) == var.alarm_topic_arns[0]
    error_message = "The nodes must install the packages, and the alarm must tell the topic."
  }
  assert {
    condition     = [for endpoint in aws_vpc_endpoint.gateway : endpoint.service_name] == ["com.amazonaws.cn-north-1.dynamodb"]
    error_message = "Only the named service must get an endpoint."
  }
  assert {
    condition     = { for rule in aws_security_group.nodes.ingress : rule.from_port => one(rule.cidr_blocks) } == { 6379 = "10.0.0.0/16", 7379 = tostring(null), 8008 = "10.0.0.0/16", 26379 = "10.0.0.0/16" }
    error_message = "Clients must reach Redis and the agents, and not the port of a former primary."
  }
}

run "alarms_growth_and_restore" {
  command = plan

  variables {
    alarm_topic_arns = ["arn:aws-cn:sns:cn-north-1:123456789012:pager"]
    max_volume_size  = 500
    restore_from     = "s3://earlier/olddb"
    restore_to       = "2026-01-31T12:00:00Z"
  }

  assert {
    condition = { for name, alarm in aws_cloudwatch_metric_alarm.health : name => "${alarm.metric_name} ${alarm.comparison_operator} ${alarm.threshold} ${alarm.treat_missing_data}" } == {
      no-primary   = "Writable LessThanThreshold 1 ignore"
      no-candidate = "NoCandidate GreaterThanThreshold 0 ignore"
      problem      = "Problems GreaterThanThreshold 0 ignore"
      silence      = "DiskUsed LessThanThreshold 1 breaching"
    }
    error_message = "The alarms must watch what the nodes report."
  }
  assert {
    condition     = [for tag in aws_autoscaling_group.nodes.tag : tag.value if !tag.propagate_at_launch] == [aws_autoscaling_notification.failed_launch[0].topic_arn, "500"]
    error_message = "The nodes must find the topic and the limit in the group's tags."
  }
  assert {
    condition     = alltrue([for text in [":::earlier\"", ":::earlier/olddb/*", ":pager"] : strcontains(local.policies.node, text)])
    error_message = "The nodes must be allowed to read those backups and to tell the topic."
  }
  assert {
    condition     = strcontains(local.user_data, "restore_to='2026-01-31T12:00:00Z'") && length(local.user_data) < 15000
    error_message = "The user data must restore to that time, and fit into EC2's 16 KB."
  }
}

run "standby" {
  command = plan

  variables {
    instance_count = 1
    standby        = { of = "s3://east/maindb", region = "eu-west-1" }
  }

  assert {
    condition     = [for one in jsondecode(local.policies.standby).Statement : one.Resource if one.Action == "s3:PutObject"] == ["arn:aws-cn:s3:::east/maindb/archive/*/ec2cluster.replaced"]
    error_message = "A standby must be allowed to write only its mark into the source's bucket."
  }
  assert {
    condition     = strcontains(local.user_data, "standby_of='s3://east/maindb'\nstandby_region='eu-west-1'")
    error_message = "The user data must name the source."
  }
}

run "load_balancer" {
  command = plan

  variables {
    load_balancer = true
    client_cidrs  = ["10.0.0.0/16"]
  }

  assert {
    condition     = aws_lb.this[0].internal && aws_lb.this[0].enable_cross_zone_load_balancing && aws_autoscaling_group.nodes.health_check_type == "EC2"
    error_message = "The load balancer must be internal and span the zones, and its checks must not terminate nodes."
  }
  assert {
    condition     = { for name, group in aws_lb_target_group.this : name => group.health_check[0].path } == { writers = "/primary", readers = "/replica" }
    error_message = "Writers must go to the primary, readers to the replicas."
  }
  assert {
    condition     = output.writer_endpoint == "nlb.example.org:5432" && output.reader_endpoint == "nlb.example.org:5433"
    error_message = "Readers use the port after that of the writers."
  }
  assert {
    condition     = alltrue([for rule in aws_security_group.nodes.ingress : length(rule.cidr_blocks) == 0 && length(rule.security_groups) == 1 if rule.from_port == 8008])
    error_message = "The load balancer must reach the agents, and clients must not."
  }
}

run "a_peer_reaches_both_ports" {
  command = plan

  variables {
    client_security_group_ids = ["sg-0a"]
    peer_security_group_ids   = ["sg-0b"]
  }

  assert {
    condition     = { for rule in aws_security_group.nodes.ingress : rule.from_port => join(" ", rule.security_groups) } == { 5432 = "sg-0a sg-0b", 6432 = "sg-0a", 8008 = "sg-0b" }
    error_message = "The other cluster must reach the server and the agents, and clients only the server and the pooler."
  }
}

run "wrong_values_are_refused" {
  command = plan

  variables {
    name                      = "Main_DB"
    engine                    = "mysql"
    vpc_id                    = "default"
    subnet_ids                = []
    hosted_zone               = { zone_id = "/hostedzone/Z1", name = "example.org" }
    program                   = { url = "s3://programs/it's.deb", sha256 = "0000000000000000000000000000000000000000000000000000000000000000" }
    client_cidrs              = ["10.0.0.1"]
    client_security_group_ids = ["web"]
    peer_security_group_ids   = ["newdb"]
    instance_count            = 2.5
    volume_size               = 4
    backup_bucket             = "s3://backups"
    failover                  = "on"
    handover_time             = 7201
    extra_packages            = ["htop; reboot"]
    alarm_topic_arns          = ["pager"]
    gateway_endpoints         = { route53 = ["rtb-0a"] }
  }

  expect_failures = [
    var.name, var.engine, var.vpc_id, var.subnet_ids, var.hosted_zone, var.program, var.client_cidrs,
    var.client_security_group_ids, var.instance_count, var.volume_size, var.backup_bucket, var.failover, var.handover_time,
    var.extra_packages, var.alarm_topic_arns, var.gateway_endpoints, var.peer_security_group_ids,
  ]
}

run "certificates_name_the_load_balancer" {
  command = plan

  variables {
    certificates  = true
    load_balancer = true
    client_cidrs  = ["10.0.0.0/8"]
  }

  assert {
    condition     = strcontains(local.user_data, "certificate_names='nlb.example.org'")
    error_message = "Clients of the load balancer must be able to verify the nodes."
  }
  assert {
    condition     = alltrue([for text in [local.user_data, local.policies.node, output.operator_configuration] : strcontains(text, aws_secretsmanager_secret.authority[0].arn)])
    error_message = "Nodes and operators must find the authority."
  }
}

run "wrong_combinations_are_refused" {
  command = plan

  variables {
    engine           = "redis"
    pooler           = true
    load_balancer    = true
    postgres_version = 13
    restore_to       = "2026-01-31T12:00:00Z"
  }

  expect_failures = [var.pooler, var.load_balancer, var.postgres_version, var.restore_to]
}

run "a_chosen_version_gets_its_image" {
  command = plan

  variables {
    postgres_version = 15
  }

  assert {
    condition     = strcontains(data.aws_ssm_parameter.debian[0].name, "/12/") && strcontains(local.user_data, "postgres_version='15'")
    error_message = "Postgres 15 must run on Debian 12."
  }
}

run "the_version_of_an_existing_cluster_is_not_guessed" {
  command = plan

  override_data {
    target = data.aws_autoscaling_groups.existing
    values = { names = ["maindb"] }
  }

  expect_failures = [terraform_data.first_debian]
}

run "redis_begins_with_certificates" {
  plan_options {
    target = [terraform_data.first_certificates]
  }

  variables {
    engine       = "redis"
    certificates = true
  }
}

run "redis_keeps_its_certificates" {
  command = plan

  variables {
    engine = "redis"
  }

  expect_failures = [terraform_data.first_certificates]
}
