"""Tests the RDS actions for parameter groups and subnet groups."""
from lib.aws import ACCOUNT, REGION, AwsCluster, AwsTest
from lib.backups import one_instance
from lib.runtime_clusters import ctl_json

FAMILY = "aurora-mysql8.4"
DEFAULT = "default." + FAMILY


def parameter(name, value, method="immediate"):
    return {"ParameterName": name, "ParameterValue": value, "ApplyMethod": method}


class GroupActions:
    """Calls the actions for one type of parameter group. `level` is "Cluster", or empty for instance parameter groups."""

    def __init__(self, rds, level):
        self.rds, self.shape = rds, f"DB{level}ParameterGroup"
        self.prefix = "db_cluster" if level else "db"

    def call(self, verb, name, **more):
        return getattr(self.rds, f"{verb}_{self.prefix}_parameter_group")(**{self.shape + "Name": name}, **more)

    def create(self, name, **more):
        return self.call("create", name, **{"DBParameterGroupFamily": FAMILY, "Description": "a <test>", **more})[self.shape]

    def copy(self, source, target):
        return getattr(self.rds, f"copy_{self.prefix}_parameter_group")(**{
            f"Source{self.shape}Identifier": source, f"Target{self.shape}Identifier": target, f"Target{self.shape}Description": "copy"})[self.shape]

    def pages(self, what, **more):
        return list(self.rds.get_paginator(f"describe_{self.prefix}_{what}").paginate(**more))

    def parameters(self, name, **more):
        return [entry for page in self.pages("parameters", **{self.shape + "Name": name}, **more) for entry in page["Parameters"]]

    def user_values(self, name):
        return [parameter(p["ParameterName"], p["ParameterValue"], p["ApplyMethod"]) for p in self.parameters(name, Source="user")]


class Groups(AwsTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(AwsCluster(cls.build, change=one_instance))
        cls.rds = cls.server.client()
        cls.clusters, cls.instances = GroupActions(cls.rds, "Cluster"), GroupActions(cls.rds, "")

    def test_parameters_are_set_copied_and_reset(self):
        values = [parameter("back_log", "77", "pending-reboot"), parameter("long_query_time", "0.2", "pending-reboot"), parameter("wait_timeout", "12")]
        for groups, arn_type in ((self.clusters, "cluster-pg"), (self.instances, "pg")):
            arn = groups.create("Life")[groups.shape + "Arn"]
            self.assertEqual(arn, f"arn:aws:rds:{REGION}:{ACCOUNT}:{arn_type}:life")
            groups.call("modify", "LIFE", Parameters=values)
            self.assertEqual(groups.copy(arn, "life-2")["Description"], "copy")
            groups.call("reset", "life", Parameters=[{"ParameterName": "back_log", "ApplyMethod": "pending-reboot"}])
            self.assertEqual((groups.user_values("life"), groups.user_values("life-2")), (values[1:], values))
            self.assertEqual(groups.parameters("life", Source="system"), [])
            groups.call("reset", "life", ResetAllParameters=True)
            self.assertEqual(groups.user_values("life"), [])
            groups.call("delete", "life")
            with self.assertAwsError("DBParameterGroupNotFound"):
                groups.pages("parameter_groups", **{groups.shape + "Name": "life"})

    def test_a_cluster_follows_its_group_which_then_cannot_be_deleted(self):
        self.clusters.create("followed")
        self.server.ctl("parameter-group", "assign", "followed")
        self.clusters.call("modify", "followed", Parameters=[parameter("wait_timeout", "1234")])
        self.assertEqual(self.server.query("SELECT @@global.wait_timeout"), ((1234,),))
        with self.assertAwsError("InvalidDBParameterGroupState", self.server.id):
            self.clusters.call("delete", "followed")

    def test_the_parameters_of_aurora_are_mapped_and_read_back_as_written(self):
        groups = self.clusters
        values = [parameter("aws_default_s3_role", "arn:aws:iam::000000000000:role/s3"), parameter("gtid-mode", "ON", "pending-reboot"),
                  parameter("log_slow_slave_statements", "1"), parameter("max_connections", "LEAST({DBInstanceClassMemory/9531392},5000)"),
                  parameter("skip-character-set-client-handshake", "1", "pending-reboot")]
        arn = groups.create("aurora", Tags=[{"Key": "team", "Value": "red"}])["DBClusterParameterGroupArn"]
        groups.call("modify", "aurora", Parameters=[parameter("max_connections", "50")])
        groups.call("modify", "aurora", Parameters=values)
        self.rds.remove_tags_from_resource(ResourceName=arn, TagKeys=["team"])
        groups.copy("aurora", "aurora-2")
        self.assertEqual((groups.user_values("aurora"), groups.user_values("aurora-2")), (values, values))
        self.assertEqual(self.rds.list_tags_for_resource(ResourceName=arn)["TagList"], [])
        self.assertEqual(self.server.api("GET", "/v1/parameter_groups/aurora")[1]["group"]["parameters"],
                         {"gtid_mode": "ON", "log_slow_replica_statements": "1"})
        groups.call("reset", "aurora", Parameters=[{"ParameterName": value["ParameterName"], "ApplyMethod": "pending-reboot"} for value in values[:2]])
        groups.call("modify", "aurora", Parameters=[parameter("max_connections", "60")])
        self.assertEqual(groups.user_values("aurora"), [values[2], parameter("max_connections", "60"), values[4]])
        groups.call("reset", "aurora-2", ResetAllParameters=True)
        self.assertEqual(groups.user_values("aurora-2"), [])
        for name, value in (("gtid-mode", "maybe"), ("aurora_no_such_parameter", "1"), ("tls_version", "TLSv1.3"), ("ssl_cipher", "AES256-SHA"),
                            ("offline_mode", "1"), ("innodb_redo_log_encrypt", "ON"), ("read_only", "1")):
            with self.subTest(name), self.assertAwsError("InvalidParameterValue"):
                groups.call("modify", "aurora-2", Parameters=[values[0], parameter(name, value, "pending-reboot")])
        self.assertEqual(groups.user_values("aurora-2"), [])

    def test_a_rule_for_passwords_turns_their_validation_on_unless_the_group_decides(self):
        def check(verb, values, written, switch):
            self.clusters.call(verb, "passwords", Parameters=values)
            variables = self.server.api("GET", "/v1/parameter_groups/passwords")[1]["group"]["parameters"]
            self.assertEqual((self.clusters.user_values("passwords"), variables.get("sixfold_validate_password")), (written, switch))
        self.clusters.create("passwords")
        rule, writable = parameter("validate_password_policy", "LOW"), parameter("read_only", "0")
        off, forced = parameter("aurora_enable_validate_password_component", "0"), parameter("validate-password", "FORCE_PLUS_PERMANENT")
        check("modify", [rule], [rule], "ON")
        check("modify", [off], [off, rule], "0")
        check("reset", [off], [rule], "ON")
        check("reset", [rule], [], None)
        check("modify", [writable, forced, rule], [writable, forced, rule], "ON")
        check("reset", [rule, writable], [forced], "ON")

    def test_bad_requests_are_refused(self):
        groups = self.clusters
        groups.create("strict")
        for code, name, values in (("InvalidParameterValue", "strict", [parameter("wait_timeout", "5"), parameter("no_such_variable", "1")]),
                                   ("InvalidParameterValue", "strict", [parameter("wait_timeout", "soon")]),
                                   ("InvalidParameterValue", "strict", [parameter("wait_timeout", "5", "later")]),
                                   ("InvalidParameterCombination", "strict", [parameter("back_log", "5")]),
                                   ("InvalidParameterValue", DEFAULT, [parameter("wait_timeout", "5")]),
                                   ("DBParameterGroupNotFound", "../status", [parameter("wait_timeout", "5")])):
            with self.assertAwsError(code):
                groups.call("modify", name, Parameters=values)
        self.assertEqual(groups.user_values("strict"), [])
        with self.assertAwsError("DBParameterGroupAlreadyExists"):
            groups.create("strict")
        with self.assertAwsError("InvalidParameterValue", FAMILY):
            groups.create("other", DBParameterGroupFamily="postgres15")
        with self.assertAwsError("AccessDenied"):
            GroupActions(self.server.client(role="operator"), "Cluster").create("other")

    def test_groups_and_defaults_come_in_pages(self):
        names = [f"page-{n:02}" for n in range(21)]
        for name in names:
            self.instances.create(name)
        pages = self.instances.pages("parameter_groups", PaginationConfig={"PageSize": 20})
        listed = [group["DBParameterGroupName"] for page in pages for group in page["DBParameterGroups"]]
        self.assertEqual((len(pages), listed[:2], [name for name in listed if name in names]), (2, ["default.aurora-mysql8.0", DEFAULT], names))

        first = self.rds.describe_engine_default_cluster_parameters(DBParameterGroupFamily=FAMILY)["EngineDefaults"]
        second = self.rds.describe_engine_default_parameters(DBParameterGroupFamily=FAMILY, Marker=first["Marker"])["EngineDefaults"]
        self.assertLess(first["Parameters"][-1]["ParameterName"], second["Parameters"][0]["ParameterName"])
        found = self.clusters.parameters(DEFAULT, Filters=[{"Name": "parameter-name", "Values": ["wait_timeout"]}])
        self.assertEqual([(p["ParameterValue"], p["Source"], p["ApplyType"], p["DataType"]) for p in found],
                         [("28800", "engine-default", "dynamic", "integer")])

    def test_annotations_cannot_fill_the_store_that_records_revoked_keys(self):
        annotation = {"name": "large", "value": {"text": "x" * 200_000}}
        self.assertEqual(self.server.api("PUT", "/v1/annotations/first", annotation)[0], 200)
        status, body = self.server.api("PUT", "/v1/annotations/second", annotation)
        self.assertEqual(status, 409, body)
        self.assertIn("all annotations together", body["error"])
        self.assertEqual(self.server.api("DELETE", "/v1/annotations/first?name=large")[0], 200)

    def test_subnet_groups_are_stored_and_returned(self):
        name = {"DBSubnetGroupName": "my net"}
        self.rds.create_db_subnet_group(**name, DBSubnetGroupDescription="first", SubnetIds=["subnet-a", "subnet-b"])
        with self.assertAwsError("DBSubnetGroupAlreadyExists"):
            self.rds.create_db_subnet_group(**name, DBSubnetGroupDescription="again", SubnetIds=["subnet-a"])
        self.rds.modify_db_subnet_group(**name, SubnetIds=["subnet-c"])
        default, group = self.rds.describe_db_subnet_groups()["DBSubnetGroups"]
        self.assertEqual((default["DBSubnetGroupName"], group["DBSubnetGroupDescription"], group["Subnets"]),
                         ("default", "first",
                          [{"SubnetIdentifier": "subnet-c", "SubnetStatus": "Active", "SubnetAvailabilityZone": {}, "SubnetOutpost": {}}]))
        self.assertIn("subnet-c", self.server.ctl("subnet-group", "list").stdout)
        self.assertEqual(ctl_json(self.server, "subnet-group", "show", "my net")["subnets"], ["subnet-c"])

        annotate = f"/v1/clusters/{self.server.id}"
        self.assertEqual(self.server.api("PUT", annotate, {"config": {"annotations": name}})[0], 200)
        with self.assertAwsError("InvalidDBSubnetGroupStateFault", self.server.id):
            self.rds.delete_db_subnet_group(**name)
        self.server.api("PUT", annotate, {"config": {"annotations": {"DBSubnetGroupName": None}}})
        self.rds.delete_db_subnet_group(**name)
        with self.assertAwsError("DBSubnetGroupNotFoundFault"):
            self.rds.describe_db_subnet_groups(**name)
