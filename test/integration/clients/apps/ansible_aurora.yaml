# Manages a cluster, an instance and snapshots with the collection amazon.aws. Only the environment knows of Sixfold.
# The variable `step` is create, modify, rename or destroy.
- hosts: localhost
  connection: local
  gather_facts: false
  vars:
    modified: "{{ step != 'create' }}"
    labels: {team: "{{ 'blue' if modified else 'red' }}"}
  tasks:
    - when: step in ['create', 'modify']
      block:
        - name: The cluster exists
          amazon.aws.rds_cluster:
            cluster_id: billing
            engine: aurora-mysql
            username: admin
            password: first-password
            database_name: billing
            availability_zones: [us-east-1a, us-east-1b, us-east-1c]
            backup_retention_period: "{{ 14 if modified else 7 }}"
            preferred_backup_window: "02:00-03:00"
            preferred_maintenance_window: "sun:05:00-sun:06:00"
            copy_tags_to_snapshot: true
            enable_cloudwatch_logs_exports: [error]
            vpc_security_group_ids: [sg-01]
            purge_security_groups: false
            apply_immediately: true
            tags: "{{ labels }}"

        - name: The instance exists
          amazon.aws.rds_instance:
            id: billing-1
            cluster_id: billing
            engine: aurora-mysql
            instance_type: "{{ 'db.r6g.large' if modified else 'db.t4g.medium' }}"
            availability_zone: us-east-1b
            ca_certificate_identifier: rds-ca-rsa2048-g1
            monitoring_interval: 60
            monitoring_role_arn: "arn:aws:iam::000000000000:role/monitoring"
            enable_performance_insights: true
            publicly_accessible: false
            apply_immediately: true
            tags: "{{ labels }}"

        - name: The snapshot exists
          amazon.aws.rds_cluster_snapshot:
            db_cluster_identifier: billing
            db_cluster_snapshot_identifier: billing-nightly
            tags: "{{ labels }}"

        - name: The snapshot has a copy
          amazon.aws.rds_cluster_snapshot:
            source_db_cluster_snapshot_identifier: billing-nightly
            db_cluster_snapshot_identifier: billing-copy

        - name: List the snapshots
          amazon.aws.rds_snapshot_info:
          register: listing
          failed_when: listing.cluster_snapshots | length != 2 or listing.snapshots | length != 0

    - name: The instance is renamed
      when: step == 'rename'
      amazon.aws.rds_instance:
        id: billing-1
        new_id: billing-writer
        apply_immediately: true

    - when: step == 'destroy'
      block:
        - name: The snapshots are deleted
          amazon.aws.rds_cluster_snapshot:
            db_cluster_snapshot_identifier: "{{ item }}"
            state: absent
          loop: [billing-nightly, billing-copy]

        - name: The instance is deleted
          amazon.aws.rds_instance:
            id: billing-writer
            skip_final_snapshot: true
            state: absent

        - name: The cluster is deleted
          amazon.aws.rds_cluster:
            cluster_id: billing
            skip_final_snapshot: true
            state: absent
