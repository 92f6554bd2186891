data "aws_caller_identity" "current" {}
data "aws_partition" "current" {}
data "aws_region" "current" {}

data "aws_autoscaling_groups" "existing" {
  filter {
    name   = "tag:ec2cluster:group"
    values = [var.name]
  }
}

# A cluster stays on the release of Debian that it began with, whatever the default becomes. This is created before the
# group, so the release of a group that exists without it is not known.
resource "terraform_data" "first_debian" {
  input            = coalesce(local.chosen_debian, local.is_new ? 13 : 0)
  triggers_replace = var.name

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input != 0
      error_message = "The state does not say which release of Debian the nodes of ${var.name} have. Set postgres_version, also for Redis: 15 for Debian 12, or 17 for Debian 13."
    }
  }
}

locals {
  chosen_debian = var.postgres_version == null ? null : var.postgres_version == 15 ? 12 : 13
  debian        = coalesce(local.chosen_debian, terraform_data.first_debian.input)
}

data "aws_ssm_parameter" "debian" {
  count = var.image_id == null ? 1 : 0
  name  = "/aws/service/debian/release/${local.debian}/latest/amd64"
}

locals {
  region       = data.aws_region.current.region
  port         = var.engine == "postgres" ? 5432 : 6379
  pooler_ports = var.engine == "postgres" ? [6432] : []
  agent_port   = 8008
  zone         = trimsuffix(var.hosted_zone.name, ".")
  primary_name = "primary.${var.name}.${local.zone}"
  replica_name = "replica.${var.name}.${local.zone}"
  member_names = [for n in range(1, max(3, var.instance_count) + 1) : "node${n}.${var.name}.${local.zone}"]
  node_tags    = merge(var.tags, { Name = var.name, "ec2cluster:group" = var.name })

  sentinel_port = 26379

  # set-up.sh lists them. The validations of the variables admit no quote.
  parameters = {
    admin_secret       = aws_secretsmanager_secret.admin.name
    application_secret = aws_secretsmanager_secret.application.name
    authority          = join("", aws_secretsmanager_secret.authority[*].arn)
    bucket             = local.bucket
    certificate_names  = var.certificates ? join(", ", aws_lb.this[*].dns_name) : ""
    cluster            = var.name
    engine             = var.engine
    extra_packages     = join(" ", var.extra_packages)
    failover           = var.failover
    member_label       = "node"
    password_parameter = aws_ssm_parameter.members.name
    pooler             = var.pooler ? "yes" : "no"
    postgres_version   = coalesce(var.postgres_version, local.debian == 12 ? 15 : 17)
    program_checksum   = var.program.sha256
    program_url        = var.program.url
    replicas_expected  = var.instance_count - 1
    restore_from       = var.restore_from
    restore_to         = var.restore_to
    ssm_agent          = var.ssm_agent ? "install" : "none"
    stack              = ""
    standby_delay      = var.standby.delay
    standby_of         = var.standby.of
    standby_region     = var.standby.region
    standby_stream     = var.standby.stream
    table              = aws_dynamodb_table.heartbeats.name
    url_suffix         = data.aws_partition.current.dns_suffix
    zone               = local.zone
    zone_id            = var.hosted_zone.zone_id
  }
  user_data = join("\n", concat(
    ["#!/bin/bash", "export GROUP='${var.name}' AWS_DEFAULT_REGION='${local.region}'"],
    [for name, value in local.parameters : "${name}='${value}'"],
    [for name in ["install", "logs", "launch"] : replace(file("${path.module}/../${name}.sh"), "\r", "")],
  ))
}

resource "aws_security_group" "nodes" {
  name_prefix = "${var.name}-nodes-"
  description = "ec2cluster: nodes"
  vpc_id      = var.vpc_id
  tags        = merge(var.tags, { Name = var.name })

  ingress {
    description     = "replication and clients"
    protocol        = "tcp"
    from_port       = local.port
    to_port         = local.port
    self            = true
    cidr_blocks     = var.client_cidrs
    security_groups = concat(var.client_security_group_ids, var.peer_security_group_ids, aws_security_group.load_balancer[*].id)
  }

  # Also without var.pooler, because the stored configuration may turn the pooler on.
  dynamic "ingress" {
    for_each = local.pooler_ports
    content {
      description     = "pooler"
      protocol        = "tcp"
      from_port       = ingress.value
      to_port         = ingress.value
      self            = true
      cidr_blocks     = var.client_cidrs
      security_groups = var.client_security_group_ids
    }
  }

  dynamic "ingress" {
    for_each = var.engine == "redis" ? [local.port + 1000] : []
    content {
      description = "a former primary, while it is closed to clients"
      protocol    = "tcp"
      from_port   = ingress.value
      to_port     = ingress.value
      self        = true
      cidr_blocks = []
    }
  }

  ingress {
    description     = "agents"
    protocol        = "tcp"
    from_port       = local.agent_port
    to_port         = local.agent_port
    self            = true
    cidr_blocks     = var.clients_reach_agents ? var.client_cidrs : []
    security_groups = concat(var.clients_reach_agents ? var.client_security_group_ids : [], var.peer_security_group_ids, aws_security_group.load_balancer[*].id)
  }

  dynamic "ingress" {
    for_each = var.engine == "redis" && var.clients_reach_agents ? [local.sentinel_port] : []
    content {
      description     = "clients of Sentinel"
      protocol        = "tcp"
      from_port       = ingress.value
      to_port         = ingress.value
      cidr_blocks     = var.client_cidrs
      security_groups = var.client_security_group_ids
    }
  }

  egress {
    description = "AWS, packages and other nodes"
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

# With them the table and the buckets are reached without a NAT gateway, and so also when its zone fails.
resource "aws_vpc_endpoint" "gateway" {
  for_each          = var.gateway_endpoints
  vpc_id            = var.vpc_id
  vpc_endpoint_type = "Gateway"
  service_name      = "com.amazonaws.${local.region}.${each.key}"
  route_table_ids   = each.value
  tags              = var.tags
}

resource "aws_launch_template" "node" {
  name_prefix            = "${var.name}-"
  image_id               = var.image_id == null ? data.aws_ssm_parameter.debian[0].insecure_value : var.image_id
  instance_type          = var.instance_type
  key_name               = var.key_name
  vpc_security_group_ids = concat([aws_security_group.nodes.id], var.extra_security_group_ids)
  user_data              = base64encode(local.user_data)
  tags                   = var.tags
  # No node gets the user data before it may read what that names.
  depends_on = [aws_iam_role_policy.node, aws_secretsmanager_secret_version.admin, aws_secretsmanager_secret_version.application, terraform_data.first_certificates]

  iam_instance_profile {
    arn = aws_iam_instance_profile.node.arn
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  block_device_mappings {
    device_name = "/dev/xvda"
    ebs {
      encrypted             = true
      kms_key_id            = var.volume_key == "" ? null : var.volume_key
      volume_type           = "gp3"
      volume_size           = 10
      delete_on_termination = true
    }
  }

  # The data outlives its instance, which the group also terminates when it is stopped: any copy may be the last.
  block_device_mappings {
    device_name = "/dev/sdf"
    ebs {
      encrypted             = true
      kms_key_id            = var.volume_key == "" ? null : var.volume_key
      volume_type           = var.volume_type
      volume_size           = var.volume_size
      iops                  = var.volume_iops
      throughput            = var.volume_type == "gp3" ? var.volume_throughput : null
      delete_on_termination = false
    }
  }

  tag_specifications {
    resource_type = "volume"
    tags          = local.node_tags
  }
}

# No instance refresh, and protection from scale-in: only its own failure or a person terminates an instance, which may
# be the primary. A changed launch template applies to the instances that are launched later.
resource "aws_autoscaling_group" "nodes" {
  name                      = var.name
  vpc_zone_identifier       = var.subnet_ids
  min_size                  = var.instance_count
  desired_capacity          = var.instance_count
  max_size                  = var.instance_count
  protect_from_scale_in     = true
  wait_for_capacity_timeout = "30m"
  # The group repeats a failed launch. Failing here would taint it, and the next apply would terminate every node.
  ignore_failed_scaling_activities = true
  # Never ELB: every node fails the check of one of the two target groups.
  health_check_type = "EC2"

  launch_template {
    id      = aws_launch_template.node.id
    version = aws_launch_template.node.latest_version
  }

  # Completed by the user data. Only an initial hook applies to the first instances.
  initial_lifecycle_hook {
    name                 = "${var.name}-arrival"
    lifecycle_transition = "autoscaling:EC2_INSTANCE_LAUNCHING"
    heartbeat_timeout    = 1800
    default_result       = "ABANDON"
  }

  dynamic "tag" {
    for_each = local.node_tags
    content {
      key                 = tag.key
      value               = tag.value
      propagate_at_launch = true
    }
  }

  # Unlike user data, a changed tag reaches the running nodes.
  dynamic "tag" {
    for_each = merge({ max-volume-size = var.max_volume_size }, { for index, arn in var.alarm_topic_arns : "alarm-topic-${index}" => arn })
    content {
      key                 = "ec2cluster:${tag.key}"
      value               = tag.value
      propagate_at_launch = false
    }
  }

  lifecycle {
    # An operator suspends processes to stop instances; an apply must not make the group replace them meanwhile.
    ignore_changes = [suspended_processes]
  }

  depends_on = [aws_s3_bucket_public_access_block.backups, aws_vpc_endpoint.gateway, data.aws_kms_key.default, data.aws_servicequotas_service_quota.vcpus, data.aws_vpc.nodes]
}

# Completed by ec2cluster-departure.service. A resource of its own, so that handover_time changes without replacing the
# group, and a destroy does not wait for a handover.
resource "aws_autoscaling_lifecycle_hook" "departure" {
  name                   = "${var.name}-departure"
  autoscaling_group_name = aws_autoscaling_group.nodes.name
  lifecycle_transition   = "autoscaling:EC2_INSTANCE_TERMINATING"
  heartbeat_timeout      = var.handover_time
  default_result         = "CONTINUE"
}

# The provider removes the scale-in protection when it destroys or replaces a group, and prevent_destroy takes no
# variable. This depends on everything else, so it is destroyed first, and its failure stops the rest.
resource "terraform_data" "deletion_protection" {
  input            = var.deletion_protection
  triggers_replace = [aws_autoscaling_group.nodes.id, var.engine, var.vpc_id, var.hosted_zone.zone_id, local.zone, local.bucket]

  provisioner "local-exec" {
    when    = destroy
    command = self.input ? "echo This would destroy the cluster. To allow it, first apply only deletion_protection = false. && exit 1" : "exit 0"
  }

  depends_on = [
    aws_autoscaling_attachment.nodes,
    aws_autoscaling_lifecycle_hook.departure,
    aws_autoscaling_notification.failed_launch,
    aws_cloudwatch_metric_alarm.disk,
    aws_cloudwatch_metric_alarm.health,
    aws_s3_bucket_lifecycle_configuration.backups,
    aws_s3_bucket_server_side_encryption_configuration.backups,
    aws_s3_bucket_versioning.backups,
    aws_vpc_security_group_egress_rule.load_balancer,
  ]
}
