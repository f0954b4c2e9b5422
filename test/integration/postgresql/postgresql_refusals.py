"""Tests that a PostgreSQL cluster refuses the features that it lacks by name, and that a volume keeps its engine."""
import copy
import subprocess

import yaml

from lib.backups import one_instance
from lib.cluster import Cluster, eventually
from lib.postgresql.clusters import PostgresqlCluster, PostgresqlTest, installed_versions

REFUSED_KEYS = {"cannot be backtracked": {"settings": {"backtrack_window_s": 60}},
                "cannot be serverless": {"serverless": {"min_acu": 0, "max_acu": 2}},
                "several writers": {"engine_mode": "multimaster"},
                "no write forwarding": {"local_write_forwarding": True},
                "is for aurora-mysql": {"parameter_group": "default.aurora-mysql8.4"},
                "no authentication plugins": {"master_auth_plugin": "caching_sha2_password"},
                "no IAM authentication": {"iam_authentication": True},
                "no Data API": {"data_api": True},
                "cannot export its logs": {"cloudwatch": {"logs": ["error"]}, "aws": {"region": "us-east-1", "access_key": "k", "secret_key": "s"}},
                "handoff: false": {"endpoints": [{"name": "c", "type": "cluster", "listen": "127.0.0.1:0", "handoff": False}]},
                "15 or later": {"engine_version": "8.4"},
                "aurora-mysql or aurora-postgresql": {"engine": "postgres"},
                "engine and major version cannot be changed": {"engine_version": 98}}
REFUSED_COMMANDS = {"cannot be backtracked": "backtrack start --to 2026-01-01T00:00:00Z --yes",
                    "member of a global database": "global create world",
                    "blue/green deployment": "blue-green create change",
                    "no Performance Insights": "load show",
                    "cannot list the tables": "table list",
                    "single table": "table restore app.t --snapshot s",
                    "cannot be exported": "snapshot export s --to s3://bucket/export",
                    "does not work with a PostgreSQL": "migration check --from mysql://root@127.0.0.1:1"}


class Refusals(PostgresqlTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = cls.enterClassContext(PostgresqlCluster(cls.build, instances=1))
        eventually(lambda: cls.server.status()["engine_version"])

    def apply(self, keys):
        config, path = copy.deepcopy(self.server.config), self.server.directory / "edited.yaml"
        config["clusters"][0].update(keys)
        path.write_text(yaml.safe_dump(config))
        return self.server.ctl("apply", str(path), check=False)

    def test_keys(self):
        for message, keys in {**REFUSED_KEYS, "has data of PostgreSQL": {"engine": "aurora-mysql"}}.items():
            with self.subTest(message):
                done = self.apply(keys)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(message, done.stderr)
        self.assert_succeeds(self.apply({"engine_version": installed_versions()[-1]}))

    def test_commands(self):
        for message, command in REFUSED_COMMANDS.items():
            with self.subTest(command):
                done = self.server.ctl(*command.split(), check=False)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(message, done.stderr)
        status, reply = self.server.api("POST", "/v1/query", {"user": "admin", "password": "secret", "sql": "SELECT 1"})
        self.assertEqual((status, "no query editor" in reply["error"]), (409, True))

    def run_instance(self, cluster, program, **keys):
        """Starts a second process of an instance with another configuration, and returns its output."""
        config, path = copy.deepcopy(cluster.config), cluster.directory / "other.yaml"
        entry = config["clusters"][0]
        entry.update(keys, instances=[{"id": "other", "az": "az-a"}], endpoints=entry["endpoints"][:1])
        config["clusters"] = [{key: value for key, value in entry.items() if value is not None}]
        path.write_text(yaml.safe_dump(config))
        done = subprocess.run([cluster.programs / program, "--config", path, "--instance", "other"], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 2, done.stderr)
        return done.stderr

    def test_an_instance_refuses_the_volume_of_another_engine_or_version(self):
        self.assertIn("data of the engine aurora-postgresql", self.run_instance(self.server, "sixfold-compute", engine=None))
        self.assertIn("but engine_version is 98", self.run_instance(self.server, "sixfold-postgres", engine_version=98))
        with Cluster(self.build, change=one_instance) as mysql:
            self.assertIn("data of the engine aurora-mysql",
                          self.run_instance(mysql, "sixfold-postgres", engine="aurora-postgresql", master_auth_plugin=None, engine_version=None))
