variable "name" {
  description = "Name of the cluster and of its Auto Scaling group. Clients connect to primary.NAME.ZONE and replica.NAME.ZONE."
  type        = string
  nullable    = false

  # A target group's name, NAME-writers, has 32 characters at most.
  validation {
    condition     = can(regex("^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$", var.name))
    error_message = "Expected up to 24 lower-case letters, digits and hyphens, starting with a letter and not ending with a hyphen."
  }
}

variable "engine" {
  description = "postgres or redis."
  type        = string
  nullable    = false

  validation {
    condition     = contains(["postgres", "redis"], var.engine)
    error_message = "Expected postgres or redis."
  }
}

variable "vpc_id" {
  description = "The VPC of the subnets."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^vpc-[0-9a-f]+$", var.vpc_id))
    error_message = "Expected the id of a VPC, such as vpc-0123abcd."
  }
}

variable "subnet_ids" {
  description = "Subnets that reach AWS's endpoints and Debian's archive, each in an Availability Zone of its own. Three are best."
  type        = list(string)
  nullable    = false

  validation {
    condition     = length(var.subnet_ids) > 0 && alltrue([for id in var.subnet_ids : can(regex("^subnet-[0-9a-f]+$", id))])
    error_message = "Expected at least one id of a subnet, such as subnet-0123abcd."
  }
}

variable "hosted_zone" {
  description = "The Route 53 zone of the cluster's names, preferably a private one. An aws_route53_zone can be passed as it is."
  type        = object({ zone_id = string, name = string })
  nullable    = false

  validation {
    condition     = can(regex("^Z[A-Z0-9]+$", var.hosted_zone.zone_id))
    error_message = "Expected a zone_id such as Z0123456789ABC."
  }

  validation {
    condition     = can(regex("^[a-z0-9-]+(\\.[a-z0-9-]+)+\\.?$", var.hosted_zone.name))
    error_message = "Expected a name in lower case, such as example.org."
  }
}

variable "program" {
  description = "The Debian package or ec2cluster.jar of this module's version, and its SHA-256. Keep it there: every new node downloads it."
  type        = object({ url = string, sha256 = string })
  nullable    = false

  validation {
    condition     = can(regex("^(https|s3)://[A-Za-z0-9.-]+/[A-Za-z0-9./_~+-]+$", var.program.url))
    error_message = "Expected a url like https://HOST/PATH or s3://BUCKET/KEY, of letters, digits and . / _ ~ + - only."
  }

  validation {
    condition     = can(regex("^[0-9a-f]{64}$", var.program.sha256))
    error_message = "Expected a sha256 of 64 lower-case hexadecimal digits, as sha256sum prints it."
  }
}

variable "client_cidrs" {
  description = "IPv4 ranges from which clients may connect."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for cidr in var.client_cidrs : can(cidrnetmask(cidr))])
    error_message = "Expected IPv4 ranges, such as 10.0.0.0/16."
  }
}

variable "client_security_group_ids" {
  description = "Security groups whose instances may connect."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for id in var.client_security_group_ids : can(regex("^sg-[0-9a-f]+$", id))])
    error_message = "Expected ids of security groups, such as sg-0123abcd."
  }
}

variable "clients_reach_agents" {
  description = "Whether clients also reach port 8008, where the agents name the primary and serve metrics, and with Redis port 26379, where they answer as Sentinels. Neither has a password."
  type        = bool
  default     = false
  nullable    = false
}

variable "peer_security_group_ids" {
  description = "The security_group_id of a cluster that data moves to or from, which then reaches the engine's port and the agents."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for id in var.peer_security_group_ids : can(regex("^sg-[0-9a-f]+$", id))])
    error_message = "Expected ids of security groups, such as sg-0123abcd."
  }
}

variable "extra_security_group_ids" {
  description = "Further security groups of the nodes, for rules of your own such as ssh or Prometheus."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for id in var.extra_security_group_ids : can(regex("^sg-[0-9a-f]+$", id))])
    error_message = "Expected ids of security groups, such as sg-0123abcd."
  }
}

variable "load_balancer" {
  description = "Whether to create an internal Network Load Balancer: writers on the engine's port, readers on the next one."
  type        = bool
  default     = false
  nullable    = false

  validation {
    condition     = !var.load_balancer || length(concat(var.client_cidrs, var.client_security_group_ids)) > 0
    error_message = "No client could reach the load balancer: set client_cidrs or client_security_group_ids."
  }
}

variable "instance_count" {
  description = "Number of nodes. Before you reduce it, remove the scale-in protection of the replicas that are to go."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = contains(range(1, 8), var.instance_count)
    error_message = "Expected a whole number from 1 to 7."
  }
}

variable "instance_type" {
  description = "Instance type, of the image's architecture."
  type        = string
  default     = "t3.small"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z0-9-]+\\.[a-z0-9-]+$", var.instance_type))
    error_message = "Expected an instance type, such as t3.small."
  }
}

variable "image_id" {
  description = "An image of Debian 12 or 13. By default the latest for amd64 of the release that the cluster began with; 13 for a new one."
  type        = string
  default     = null

  validation {
    condition     = var.image_id == null || can(regex("^ami-[0-9a-f]+$", var.image_id))
    error_message = "Expected the id of an image, such as ami-0123abcd."
  }
}

variable "postgres_version" {
  description = "15 on Debian 12, or 16 to 18 on Debian 13; by default 17 for a new cluster. An image_id that lacks 15 or 17 gets its own. Keep it as it is: upgrade-major changes the version later."
  type        = number
  default     = null

  validation {
    condition     = contains([15, 16, 17, 18], coalesce(var.postgres_version, 17))
    error_message = "Expected 15, 16, 17 or 18."
  }
}

variable "volume_size" {
  description = "GiB of each node's data volume, which is encrypted and outlives its instance."
  type        = number
  default     = 50
  nullable    = false

  validation {
    condition     = var.volume_size >= 8 && floor(var.volume_size) == var.volume_size
    error_message = "Expected a whole number of GiB, at least 8."
  }
}

variable "max_volume_size" {
  description = "GiB up to which a data volume grows by itself when it fills up; 0 for no growth."
  type        = number
  default     = 0
  nullable    = false

  validation {
    condition     = can(regex("^[0-9]{1,5}$", var.max_volume_size))
    error_message = "Expected a whole number of GiB, or 0."
  }
}

variable "volume_type" {
  description = "gp3 or io2, for the data volumes of new nodes."
  type        = string
  default     = "gp3"
  nullable    = false

  validation {
    condition     = contains(["gp3", "io2"], var.volume_type)
    error_message = "Expected gp3 or io2."
  }
}

variable "volume_iops" {
  description = "IOPS of the data volumes of new nodes."
  type        = number
  default     = 3000
  nullable    = false

  validation {
    condition     = var.volume_iops >= 3000 && var.volume_iops <= var.volume_size * (var.volume_type == "gp3" ? 500 : 1000)
    error_message = "Expected at least 3000, and for each GiB of volume_size at most 500 with gp3, or 1000 with io2."
  }
}

variable "volume_throughput" {
  description = "MiB/s of the data volumes of new nodes, with gp3."
  type        = number
  default     = 125
  nullable    = false

  validation {
    condition     = var.volume_throughput >= 125 && var.volume_throughput <= var.volume_iops / 4
    error_message = "Expected at least 125, and at most a quarter of volume_iops."
  }
}

variable "volume_key" {
  description = "The ARN of a KMS key for all new volumes, which Auto Scaling may use. By default the account's default key for EBS."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = can(regex("^(arn:[a-z-]+:kms:.+)?$", var.volume_key))
    error_message = "Expected the ARN of a KMS key."
  }
}

variable "check_account" {
  description = "Whether the plan of a new cluster checks the vCPU quota, the default key for EBS and the VPC's DNS. docs/operate/terraform.md lists the permissions."
  type        = bool
  default     = true
  nullable    = false
}

variable "key_name" {
  description = "A key pair for ssh. No port is opened for it."
  type        = string
  default     = null
}

variable "ssm_agent" {
  description = "Whether to install the agent of AWS Systems Manager, for commands and shells on the nodes."
  type        = bool
  default     = true
  nullable    = false
}

variable "extra_packages" {
  description = "Further packages of Debian for every new node, such as postgresql-17-pgvector."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for name in var.extra_packages : can(regex("^[a-z0-9][a-z0-9.+-]*[a-z0-9+]$", name))])
    error_message = "Expected names of Debian packages, such as postgresql-17-pgvector."
  }
}

variable "disk_alarm" {
  description = "Whether a CloudWatch alarm watches the disks. The nodes report the metric DiskUsed in any case."
  type        = bool
  default     = true
  nullable    = false
}

variable "health_alarms" {
  description = "Whether CloudWatch alarms watch the cluster's health. By default the same as disk_alarm."
  type        = bool
  default     = null
}

variable "alarm_topic_arns" {
  description = "SNS topics for alarms and messages. Without any, the alarms only show in CloudWatch."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = alltrue([for arn in var.alarm_topic_arns : can(regex("^arn:[a-z-]+:sns:", arn))])
    error_message = "Expected ARNs of SNS topics."
  }
}

variable "gateway_endpoints" {
  description = "For dynamodb and for s3, the route tables that get a gateway endpoint. They must not have one for that service yet."
  type        = map(list(string))
  default     = {}
  nullable    = false

  validation {
    condition = alltrue([
      for service, ids in var.gateway_endpoints :
      contains(["dynamodb", "s3"], service) && alltrue([for id in ids : can(regex("^rtb-[0-9a-f]+$", id))])
    ])
    error_message = "Expected the keys dynamodb or s3, each with ids of route tables, such as { dynamodb = [\"rtb-0123abcd\"] }."
  }
}

# The name of a bucket that the same apply creates is unknown to the plan, and could be null. That a string is not false is known.
variable "backup_bucket" {
  description = "An existing versioned bucket of this region for the backups, such as that of an earlier cluster. By default a new one."
  type        = any
  default     = false
  nullable    = false

  validation {
    condition     = var.backup_bucket == false || can(regex("^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$", var.backup_bucket))
    error_message = "Expected the name of a bucket, without s3:// or a path."
  }
}

variable "restore_from" {
  description = "Backups in this region from which a new cluster starts, as s3://BUCKET/NAME. By default it starts empty."
  type        = string
  default     = ""
  nullable    = false

  validation {
    condition     = can(regex("^(s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+@-]+)+)?$", var.restore_from))
    error_message = "Expected s3://BUCKET/NAME, without a slash at the end."
  }
}

variable "restore_to" {
  description = "With restore_from, latest or a time such as 2026-01-31T12:00:00Z."
  type        = string
  default     = "latest"
  nullable    = false

  validation {
    condition     = var.restore_to == "latest" || (var.restore_from != "" && can(timeadd(var.restore_to, "0s")))
    error_message = "Expected latest, or with restore_from a time such as 2026-01-31T12:00:00Z."
  }
}

variable "standby" {
  description = "Postgres: the backups that a new cluster of one node follows, as s3://BUCKET/NAME; their region; the primary name to stream from; and how long a commit waits."
  type = object({
    of     = optional(string, "")
    region = optional(string, "")
    stream = optional(string, "")
    delay  = optional(string, "0s")
  })
  default  = {}
  nullable = false

  validation {
    condition     = can(regex("^(s3://[a-z0-9.-]+(/[A-Za-z0-9_.=+@-]+)+)?$", var.standby.of)) && (var.standby.of == "" || var.engine == "postgres")
    error_message = "Expected of = s3://BUCKET/NAME, without a slash at the end, and the engine postgres."
  }

  validation {
    condition     = can(regex("^[a-z0-9-]* [a-z0-9.-]* [0-9]+[smhd]$", "${var.standby.region} ${var.standby.stream} ${var.standby.delay}"))
    error_message = "Expected a region such as eu-west-1, a host name as stream, and a delay such as 4h."
  }
}

variable "certificates" {
  description = "Whether each node gets a certificate of the cluster's own authority. Read 'Certificates' in docs/operate/security.md before you change it."
  type        = bool
  nullable    = false
}

variable "pooler" {
  description = "Whether Postgres gets a PgBouncer on port 6432, for applications that need no session. Later, use 'config apply'."
  type        = bool
  default     = false
  nullable    = false

  validation {
    condition     = !var.pooler || var.engine == "postgres"
    error_message = "Only Postgres has a pooler."
  }
}

variable "failover" {
  description = "automatic: a replica takes over from a dead primary. observe: the agents only log which one would. Or off. Later, use 'config apply'."
  type        = string
  default     = "automatic"
  nullable    = false

  validation {
    condition     = contains(["automatic", "observe", "off"], var.failover)
    error_message = "Expected automatic, observe or off."
  }
}

variable "handover_time" {
  description = "Seconds for which a terminating node is held. One that the cluster needs prolongs that up to 100 times, or 48 hours."
  type        = number
  default     = 3600
  nullable    = false

  validation {
    condition     = var.handover_time >= 60 && var.handover_time <= 7200 && floor(var.handover_time) == var.handover_time
    error_message = "Expected a whole number of seconds from 60 to 7200."
  }
}

variable "deletion_protection" {
  description = "Whether destroying or replacing the cluster fails. Apply false first to allow it."
  type        = bool
  default     = true
  nullable    = false
}

variable "tags" {
  description = "Tags for all resources, the instances and their volumes."
  type        = map(string)
  default     = {}
  nullable    = false
}
