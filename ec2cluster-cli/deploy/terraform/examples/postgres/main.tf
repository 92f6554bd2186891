module "maindb" {
  source       = "../.."
  name         = "maindb"
  engine       = "postgres"
  certificates = true
  vpc_id       = "vpc-0123abcd"
  subnet_ids   = ["subnet-0a", "subnet-0b", "subnet-0c"]
  client_cidrs = ["10.0.0.0/16"]
  hosted_zone  = { zone_id = "Z0123456789ABC", name = "example.org" }
  program      = { url = "s3://my-bucket/ec2cluster.deb", sha256 = var.sha256 }
}
