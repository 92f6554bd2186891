# Every node reports to the same metrics, by ec2cluster-disks.timer.
resource "aws_cloudwatch_metric_alarm" "disk" {
  count               = var.disk_alarm ? 1 : 0
  alarm_name          = "ec2cluster-${var.name}-disk"
  alarm_description   = "A disk of a node of ${var.name} is 80 % full. See 'Grow a volume' in ec2cluster's docs/operate/aws.md."
  namespace           = "ec2cluster"
  metric_name         = "DiskUsed"
  dimensions          = { AutoScalingGroupName = var.name }
  statistic           = "Maximum"
  period              = 300
  evaluation_periods  = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = 80
  alarm_actions       = var.alarm_topic_arns
  tags                = var.tags
}

locals {
  health_alarms = {
    no-primary   = { metric = "Writable", low = true, text = "${var.name} has no primary. Run 'ec2cluster status'." }
    no-candidate = { metric = "NoCandidate", low = false, text = "No replica of ${var.name} would take over. Run 'ec2cluster failover'." }
    problem      = { metric = "Problems", low = false, text = "A health check of ${var.name} fails. Run 'ec2cluster status'." }
    silence      = { metric = "DiskUsed", low = true, text = "No node of ${var.name} reports to CloudWatch." }
  }
}

resource "aws_cloudwatch_metric_alarm" "health" {
  for_each = {
    for name, alarm in local.health_alarms : name => alarm
    if coalesce(var.health_alarms, var.disk_alarm) && (name != "no-candidate" || var.instance_count > 1)
  }
  alarm_name          = "ec2cluster-${var.name}-${each.key}"
  alarm_description   = each.value.text
  namespace           = "ec2cluster"
  metric_name         = each.value.metric
  dimensions          = { AutoScalingGroupName = aws_autoscaling_group.nodes.name }
  statistic           = each.key == "silence" ? "SampleCount" : "Maximum"
  period              = 300
  evaluation_periods  = 1
  comparison_operator = each.value.low ? "LessThanThreshold" : "GreaterThanThreshold"
  threshold           = each.value.low ? 1 : 0
  treat_missing_data  = each.key == "silence" ? "breaching" : "ignore"
  alarm_actions       = var.alarm_topic_arns
  ok_actions          = var.alarm_topic_arns
  tags                = var.tags
}

resource "aws_autoscaling_notification" "failed_launch" {
  count         = length(var.alarm_topic_arns)
  group_names   = [aws_autoscaling_group.nodes.name]
  notifications = ["autoscaling:EC2_INSTANCE_LAUNCH_ERROR"]
  topic_arn     = var.alarm_topic_arns[count.index]
}

check "alarms_reach_somebody" {
  assert {
    condition     = length(var.alarm_topic_arns) > 0
    error_message = "The cluster's alarms tell nobody: name an SNS topic in alarm_topic_arns."
  }
}
