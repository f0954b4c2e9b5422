"""Tests from which AZs the instances of a single host read."""
from lib.cluster import eventually
from lib.test_case import IntegrationTest


class ReadAzs(IntegrationTest):
    def test_instances_share_the_first_az_but_one_does_not_depend_on_it(self):
        with self.cluster() as cluster:
            for instance, az in (("db-2", "az-b"), ("db-3", "az-a")):
                log, = cluster.directory.glob(f"var/log/*{instance}.log")
                with cluster.stalled(az):
                    eventually(lambda: "switching reads to" in log.read_text(), 20, f"{instance} to leave {az}")
                eventually(lambda: f"switching reads back to {az}" in log.read_text(), 20, f"{instance} to return to {az}")
