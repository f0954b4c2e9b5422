# The RDS resources that the module terraform-aws-modules/rds-aurora creates for a typical production cluster, and an event
# subscription. Only the provider block knows of Sixfold. The variable `changed` selects the second version.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "api_url" {}

variable "changed" {
  type = bool
}

provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true

  endpoints {
    rds = var.api_url
    sts = var.api_url
  }
}

data "aws_caller_identity" "current" {}

data "aws_rds_certificate" "ca" {
  latest_valid_till = true
}

locals {
  roles  = "arn:aws:iam::${data.aws_caller_identity.current.account_id}:role"
  window = "sun:05:00-sun:06:00"
  tags   = { Environment = var.changed ? "production" : "staging" }

  instances = {
    one = { class = "db.r6g.large", zone = "us-east-1a", tier = 0 }
    two = { class = var.changed ? "db.r6g.xlarge" : "db.r6g.large", zone = "us-east-1c", tier = var.changed ? 15 : 1 }
  }

  cluster_parameters = merge({
    "aurora_parallel_query"           = "OFF"
    "aws_default_s3_role"             = "${local.roles}/s3"
    "binlog_format"                   = "ROW"
    "character_set_server"            = "utf8mb4"
    "enforce_gtid_consistency"        = "ON"
    "gtid-mode"                       = "ON"
    "innodb_lock_wait_timeout"        = var.changed ? "120" : "300"
    "log_bin_trust_function_creators" = "1"
    "tls_version"                     = "TLSv1.2"
  }, var.changed ? {} : { "server_audit_logs_upload" = "1" })
}

resource "aws_db_subnet_group" "this" {
  name        = "orders"
  description = "Subnets of the cluster orders"
  subnet_ids  = ["subnet-0a", "subnet-0c", "subnet-0d"]
  tags        = local.tags
}

resource "aws_rds_cluster_parameter_group" "this" {
  name_prefix = "orders-"
  family      = "aurora-mysql8.0"
  tags        = local.tags

  dynamic "parameter" {
    for_each = local.cluster_parameters
    content {
      name         = parameter.key
      value        = parameter.value
      apply_method = "pending-reboot"
    }
  }
}

resource "aws_db_parameter_group" "this" {
  name_prefix = "orders-"
  family      = "aurora-mysql8.0"
  tags        = local.tags

  parameter {
    name  = "long_query_time"
    value = "5"
  }
  parameter {
    name         = "innodb_buffer_pool_size"
    value        = "{DBInstanceClassMemory*3/4}"
    apply_method = "pending-reboot"
  }
}

resource "aws_rds_cluster" "this" {
  cluster_identifier                  = "orders"
  engine                              = "aurora-mysql"
  engine_mode                         = "provisioned"
  engine_version                      = "8.0"
  allow_major_version_upgrade         = false
  apply_immediately                   = true
  availability_zones                  = ["us-east-1a", "us-east-1c", "us-east-1d"]
  backup_retention_period             = var.changed ? 14 : 7
  copy_tags_to_snapshot               = true
  database_name                       = "orders"
  db_cluster_parameter_group_name     = aws_rds_cluster_parameter_group.this.id
  db_subnet_group_name                = aws_db_subnet_group.this.name
  deletion_protection                 = !var.changed
  enabled_cloudwatch_logs_exports     = var.changed ? ["error", "slowquery"] : ["audit", "error"]
  final_snapshot_identifier           = "orders-final"
  iam_database_authentication_enabled = var.changed
  manage_master_user_password         = true
  master_username                     = "root"
  network_type                        = "IPV4"
  port                                = 3306
  preferred_backup_window             = "02:00-03:00"
  preferred_maintenance_window        = local.window
  storage_encrypted                   = true
  storage_type                        = "aurora-iopt1"
  vpc_security_group_ids              = var.changed ? ["sg-01", "sg-02"] : ["sg-01"]
  tags                                = local.tags
}

resource "aws_rds_cluster_instance" "this" {
  for_each = local.instances

  identifier                            = "orders-${each.key}"
  cluster_identifier                    = aws_rds_cluster.this.id
  engine                                = "aurora-mysql"
  engine_version                        = "8.0"
  apply_immediately                     = true
  auto_minor_version_upgrade            = true
  availability_zone                     = each.value.zone
  ca_cert_identifier                    = data.aws_rds_certificate.ca.id
  copy_tags_to_snapshot                 = true
  db_parameter_group_name               = aws_db_parameter_group.this.id
  db_subnet_group_name                  = aws_db_subnet_group.this.name
  instance_class                        = each.value.class
  monitoring_interval                   = var.changed ? 10 : 60
  monitoring_role_arn                   = "${local.roles}/monitoring"
  performance_insights_enabled          = true
  performance_insights_retention_period = 731
  preferred_maintenance_window          = local.window
  promotion_tier                        = each.value.tier
  publicly_accessible                   = false
  tags                                  = local.tags
}

resource "aws_rds_cluster_endpoint" "this" {
  cluster_endpoint_identifier = "orders-reports"
  cluster_identifier          = aws_rds_cluster.this.id
  custom_endpoint_type        = "ANY"
  static_members              = [aws_rds_cluster_instance.this["two"].id]
  tags                        = local.tags
}

resource "aws_rds_cluster_role_association" "this" {
  db_cluster_identifier = aws_rds_cluster.this.id
  feature_name          = "s3Import"
  role_arn              = "${local.roles}/s3"
}

resource "aws_db_event_subscription" "this" {
  name             = "orders"
  sns_topic        = "arn:aws:sns:us-east-1:${data.aws_caller_identity.current.account_id}:alerts"
  source_type      = "db-cluster"
  source_ids       = [aws_rds_cluster.this.id]
  event_categories = var.changed ? ["failover", "failure"] : ["failover"]
  tags             = local.tags
}

output "secret_arn" {
  value = aws_rds_cluster.this.master_user_secret[0].secret_arn
}
