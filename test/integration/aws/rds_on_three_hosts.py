"""Tests the parts of the RDS API that every host of a cluster runs: the delivery of events, maintenance windows and concurrent changes."""
import concurrent.futures
import json
import unittest

import boto3
import botocore.config
import yaml

from lib.aws import ACCOUNT, REGION, AwsTest, key_of
from lib.cluster import eventually
from lib.rds_clusters import TIMEOUT_S, DbCluster, window
from lib.services.scripted_service import ScriptedService
from lib.test_case import slow
from lib.three_hosts_cluster import Switch, ThreeHosts, three_hosts_skip_reason


@slow
class RdsOnThreeHosts(AwsTest):
    @classmethod
    def setUpClass(cls):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)
        Switch.create()
        cls.webhook = cls.enterClassContext(ScriptedService(lambda request: (202, ""), host="10.77.0.254"))  # The bridge between the hosts.
        aws = {"function_urls": {"sns/alerts": cls.webhook.endpoint}}
        hosts = ThreeHosts(cls.build, settings={"hang_after_ms": 20_000, "writer_silence_ms": 10_000}, change=lambda cluster: cluster.update(aws=aws))
        key = key_of("admin")
        api = {"listen": "0.0.0.0:8307", "tls": {"cert": "./tls/host.pem", "key": "./tls/host.key"}, "credentials": [key]}
        hosts.config_path.write_text(yaml.safe_dump({**yaml.safe_load(hosts.config_path.read_text()), "rds_api": api}))
        cls.hosts = cls.enterClassContext(hosts)
        cls.clients = [boto3.client("rds", endpoint_url=f"https://{host.address}:8307", region_name=REGION, aws_access_key_id=key["access_key"],
                                    aws_secret_access_key=key["secret_key"], verify=str(hosts.directory / "certificates/ca.pem"),
                                    config=botocore.config.Config(proxies={})) for host in hosts.hosts.values()]
        cls.main = DbCluster(cls.clients[0], hosts.id)

    def test_a_subscription_delivers_the_events_of_every_host(self):
        self.main.rds.create_event_subscription(SubscriptionName="all", SnsTopicArn=f"arn:aws:sns:{REGION}:{ACCOUNT}:alerts", SourceType="db-parameter-group")
        for name, rds in zip(self.hosts.hosts, self.clients):
            rds.create_db_parameter_group(DBParameterGroupName=name, DBParameterGroupFamily="aurora-mysql8.4", Description="test")
        eventually(lambda: len(self.webhook.requests) >= 3, TIMEOUT_S, "three events")
        self.assertCountEqual([json.loads(request.body)["Source ID"] for request in self.webhook.requests], list(self.hosts.hosts))

    def test_concurrent_roles_are_all_associated(self):
        roles = [f"arn:aws:iam::{ACCOUNT}:role/{name}" for name in "abc"]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda rds, role: rds.add_role_to_db_cluster(**self.main.key, RoleArn=role), self.clients, roles))
        self.assertCountEqual([role["RoleArn"] for role in self.main.describe()["AssociatedRoles"]], roles)

    def test_only_the_leader_applies_pending_modifications(self):
        self.main.rds.modify_db_cluster(**self.main.key, EnableIAMDatabaseAuthentication=False, PreferredMaintenanceWindow=window(-1))

        def appliers():
            return [name for name, host in self.hosts.hosts.items() if any("applied the pending" in log.read_text() for log in host.logs())]
        self.assertEqual(eventually(appliers, TIMEOUT_S, "the maintenance window"), [self.hosts.hosts["host-a"].leader()])
        self.assertFalse(self.main.describe()["IAMDatabaseAuthenticationEnabled"])
