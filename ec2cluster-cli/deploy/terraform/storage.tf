# The role and the heartbeats of automatic failover; as 'ec2cluster coordination create' makes it.
resource "aws_dynamodb_table" "heartbeats" {
  name         = "ec2cluster-${var.name}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "key"
  tags         = var.tags

  attribute {
    name = "key"
    type = "S"
  }
}

locals {
  bucket = var.backup_bucket == false ? aws_s3_bucket.backups[0].bucket : var.backup_bucket
  # Outside the backups' prefix, where the nodes write.
  store = "_config/${var.name}"
}

# S3 refuses to delete it while it holds backups.
resource "aws_s3_bucket" "backups" {
  count         = var.backup_bucket == false ? 1 : 0
  bucket_prefix = "${var.name}-backups-"
  force_destroy = false
  tags          = var.tags
}

resource "aws_s3_bucket_public_access_block" "backups" {
  count                   = length(aws_s3_bucket.backups)
  bucket                  = local.bucket
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
  # The bucket stays private when it outlives the cluster.
  skip_destroy = true
}

resource "aws_s3_bucket_server_side_encryption_configuration" "backups" {
  count  = length(aws_s3_bucket.backups)
  bucket = local.bucket

  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = "AES256"
    }
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "backups" {
  count  = length(aws_s3_bucket.backups)
  bucket = local.bucket

  rule {
    id     = "abort-incomplete-uploads"
    status = "Enabled"
    filter {}

    abort_incomplete_multipart_upload {
      days_after_initiation = 2
    }
  }

  rule {
    id     = "expire-deleted-backups"
    status = "Enabled"
    filter {}

    noncurrent_version_expiration {
      noncurrent_days = 14
    }

    expiration {
      expired_object_delete_marker = true
    }
  }
}

# The nodes cannot delete a version, so what they delete or overwrite stays for a while.
resource "aws_s3_bucket_versioning" "backups" {
  count  = length(aws_s3_bucket.backups)
  bucket = local.bucket

  versioning_configuration {
    status = "Enabled"
  }
}

# The passwords are written once, and are in neither the plan nor the state.
ephemeral "aws_secretsmanager_random_password" "new" {
  for_each            = toset(["members", "application", "admin"])
  password_length     = 40
  exclude_punctuation = true
  # Keeps it out of a first plan, and so out of plans with a mock provider, on which OpenTofu 1.11 would crash.
  depends_on = [aws_secretsmanager_secret.application]
}

resource "aws_ssm_parameter" "members" {
  name             = "/ec2cluster/${var.name}/password"
  description      = "The password that the nodes of the cluster share"
  type             = "SecureString"
  value_wo         = ephemeral.aws_secretsmanager_random_password.new["members"].random_password
  value_wo_version = 1
  tags             = var.tags
}

resource "aws_secretsmanager_secret" "application" {
  # A deleted secret keeps its name for as long as it can be recovered.
  name_prefix = "${var.name}/app-"
  description = "The password of the user app"
  tags        = var.tags
}

resource "aws_secretsmanager_secret_version" "application" {
  secret_id                = aws_secretsmanager_secret.application.arn
  secret_string_wo         = ephemeral.aws_secretsmanager_random_password.new["application"].random_password
  secret_string_wo_version = 1
}

resource "aws_secretsmanager_secret" "admin" {
  name_prefix = "ec2cluster/${var.name}/users/admin-"
  description = "The password of the user admin"
  tags        = var.tags
}

resource "aws_secretsmanager_secret_version" "admin" {
  secret_id                = aws_secretsmanager_secret.admin.arn
  secret_string_wo         = ephemeral.aws_secretsmanager_random_password.new["admin"].random_password
  secret_string_wo_version = 1
}

resource "terraform_data" "first_certificates" {
  input            = var.certificates
  triggers_replace = [var.name, var.engine]

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = var.engine != "redis" || self.input == var.certificates
      error_message = "This Redis cluster was created with certificates = ${self.input}, and nodes with and without TLS cannot talk. Set it back, or restore a backup into a new cluster."
    }
  }
}

locals {
  places = { zone = local.zone, zone_id = var.hosted_zone.zone_id, bucket = local.bucket }
}

# Running nodes keep their configuration, so a new zone or bucket would only take their permissions away.
resource "terraform_data" "first_places" {
  input            = local.places
  triggers_replace = [var.name, var.engine]

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input == local.places
      error_message = "This cluster was created with the zone ${self.input.zone} (${self.input.zone_id}) and the bucket ${self.input.bucket}, and its nodes cannot follow a change. Set that back, or restore a backup into a new cluster."
    }
  }
}

# The key of the cluster's certificate authority. The first node fills it, so it is never in the state.
resource "aws_secretsmanager_secret" "authority" {
  count       = var.certificates ? 1 : 0
  name_prefix = "ec2cluster/${var.name}/authority-"
  description = "The cluster's certificate authority"
  tags        = var.tags
}
