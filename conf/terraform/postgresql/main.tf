# Creates a PostgreSQL cluster with a writer, a reader and an endpoint for reports.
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
  family = "aurora-postgresql15"

  parameter {
    name  = "log_min_duration_statement"
    value = "500"
  }

  parameter {
    name  = "rds.force_ssl"
    value = "1"
  }
}

resource "aws_rds_cluster" "shop" {
  cluster_identifier              = "shop"
  engine                          = "aurora-postgresql"
  engine_version                  = "15"
  database_name                   = "shop"
  master_username                 = "admin"
  master_password                 = var.master_password
  db_cluster_parameter_group_name = aws_rds_cluster_parameter_group.shop.name
  backup_retention_period         = 7
  preferred_maintenance_window    = "sun:03:00-sun:04:00"
  skip_final_snapshot             = true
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
  instance_class     = "db.t4g.medium"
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
  value = "psql -h ${aws_rds_cluster.shop.endpoint} -p ${aws_rds_cluster.shop.port} -U admin shop"
}

output "reports_endpoint" {
  value = aws_rds_cluster_endpoint.reports.endpoint
}
