# Creates a cluster with a provisioned writer, a serverless reader and an endpoint for reports.
# The provider block matches conf/sixfold.yaml; see docs/how-to/rds-api.md.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "api_url" {
  description = "The address of rds_api.listen"
  default     = "http://127.0.0.1:8307"
}

variable "master_password" {
  description = "The password of the user admin, with 8 to 41 characters"
  type        = string
  sensitive   = true
}

# The keys come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true

  endpoints {
    rds = var.api_url
    sts = var.api_url
  }
}

resource "aws_rds_cluster_parameter_group" "shop" {
  name   = "shop"
  family = "aurora-mysql8.4"

  parameter {
    name  = "slow_query_log"
    value = "1"
  }
}

resource "aws_rds_cluster" "shop" {
  cluster_identifier              = "shop"
  engine                          = "aurora-mysql"
  database_name                   = "shop"
  master_username                 = "admin"
  master_password                 = var.master_password
  db_cluster_parameter_group_name = aws_rds_cluster_parameter_group.shop.name
  backup_retention_period         = 7
  backtrack_window                = 3600
  preferred_maintenance_window    = "sun:03:00-sun:04:00"
  enable_http_endpoint            = true
  skip_final_snapshot             = true

  serverlessv2_scaling_configuration {
    min_capacity = 0.5
    max_capacity = 4
  }
}

resource "aws_rds_cluster_instance" "writer" {
  identifier         = "shop-1"
  cluster_identifier = aws_rds_cluster.shop.id
  engine             = aws_rds_cluster.shop.engine
  instance_class     = "db.t4g.medium"
}

resource "aws_rds_cluster_instance" "reader" {
  identifier         = "shop-2"
  cluster_identifier = aws_rds_cluster.shop.id
  engine             = aws_rds_cluster.shop.engine
  instance_class     = "db.serverless"
  promotion_tier     = 2

  # The first instance of a cluster becomes its writer.
  depends_on = [aws_rds_cluster_instance.writer]
}

resource "aws_rds_cluster_endpoint" "reports" {
  cluster_identifier          = aws_rds_cluster.shop.id
  cluster_endpoint_identifier = "shop-reports"
  custom_endpoint_type        = "READER"
  static_members              = [aws_rds_cluster_instance.reader.identifier]
}

output "connect" {
  value = "mysql -h ${aws_rds_cluster.shop.endpoint} -P ${aws_rds_cluster.shop.port} -u admin -p shop"
}

output "reports_endpoint" {
  value = aws_rds_cluster_endpoint.reports.endpoint
}
