"""Tests that backups and snapshots hold the configuration of their cluster, without its secrets."""
import pathlib
import tempfile

import yaml

from lib.backups import FREQUENT_UPLOADS, one_instance
from lib.cluster import eventually
from lib.test_case import IntegrationTest


def spec_in(cluster, *options):
    return yaml.safe_load(cluster.ctl("config", "export", *options).stdout)["clusters"][0]


class BackupSpec(IntegrationTest):
    def test_another_deployment_reads_it(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        location, copies = str(directory / "backup"), str(directory / "copies")

        def configure(config):
            one_instance(config)
            config.update(backup={"url": location}, aws={"access_key": "key", "secret_key": "secret"},
                          event_subscriptions=[{"name": "hook", "url": "http://127.0.0.1:9/secret", "enabled": False}])
        with self.cluster(settings=FREQUENT_UPLOADS, change=configure) as lost:
            lost.ctl("tag", "set", "team=red")
            lost.ctl("snapshot", "create", "first")
            lost.ctl("tag", "set", "team=blue")
            lost.ctl("snapshot", "copy", "first", "copied", "--to", copies)
            eventually(lambda: spec_in(lost, "--from", location)["tags"] == {"team": "blue"}, what="the upload of the change")

        with self.cluster(change=one_instance) as new:
            latest = spec_in(new, "--from", location)
            self.assertEqual((latest["id"], latest["tags"], latest["instances"][0]["id"]), (lost.id, {"team": "blue"}, "db-1"))
            self.assertNotIn("secret", str(latest))
            self.assertEqual(spec_in(new, "--from", location, "--snapshot", "first"), {**latest, "tags": {"team": "red"}})

            # A spec is deleted with the last snapshot that needs it.
            new.ctl("snapshot", "copy", "copied", "again", "--from", copies, "--to", copies)
            new.ctl("snapshot", "delete", "copied", "--from", copies)
            self.assertEqual(spec_in(new, "--from", copies, "--snapshot", "again")["tags"], {"team": "red"})
            new.ctl("snapshot", "delete", "again", "--from", copies)
            self.assertEqual(list(directory.glob("copies/**/spec*")), [])

            for path in list(directory.glob("backup/**/spec*")):
                path.unlink()
            self.assertIn("the backup has no configuration", new.ctl("config", "export", "--from", location, check=False).stderr)
            new.ctl("snapshot", "copy", "first", "older", "--from", location, "--to", copies)
