# Adds to conf/terraform/main.tf the other resources that docs/reference/aws-actions.md lists as supported.
# Each resource depends on the previous one, so that the order of the requests is always the same.
resource "aws_db_subnet_group" "shop" {
  name       = "shop"
  subnet_ids = ["subnet-1", "subnet-2"]
  depends_on = [aws_rds_cluster_endpoint.reports]
}

resource "aws_db_parameter_group" "reports" {
  name       = "reports"
  family     = "aurora-mysql8.4"
  depends_on = [aws_db_subnet_group.shop]

  parameter {
    name  = "max_execution_time"
    value = "60000"
  }
}

resource "aws_db_cluster_snapshot" "shop" {
  db_cluster_identifier          = aws_rds_cluster.shop.id
  db_cluster_snapshot_identifier = "shop-snapshot"
  depends_on                     = [aws_db_parameter_group.reports]
}

resource "aws_rds_cluster" "restored" {
  cluster_identifier   = "shop-restored"
  engine               = "aurora-mysql"
  snapshot_identifier  = aws_db_cluster_snapshot.shop.id
  db_subnet_group_name = aws_db_subnet_group.shop.name
  skip_final_snapshot  = true
}

resource "aws_rds_cluster" "clone" {
  cluster_identifier  = "shop-clone"
  engine              = "aurora-mysql"
  skip_final_snapshot = true
  depends_on          = [aws_rds_cluster.restored]

  restore_to_point_in_time {
    source_cluster_identifier  = aws_rds_cluster.shop.id
    restore_type               = "copy-on-write"
    use_latest_restorable_time = true
  }

  serverlessv2_scaling_configuration {
    min_capacity = 0.5
    max_capacity = 8
  }
}
