"""Runs a cluster on more than three simulated hosts, which can also join and leave.

The configuration is conf/nine-hosts.yaml, without the hosts that a test does not need. Unlike in ThreeHosts, each host
has a configuration file of its own, and all hosts reach the three etcd members over HTTPS. The first host has the key
of the certificate authority.
"""
import json
import shutil

import yaml

from lib.three_hosts_cluster import Host, ThreeHosts


class ManyHosts(ThreeHosts):
    """A cluster on three to nine simulated hosts, for use as a context manager.

    The hosts host-a, host-b and host-c store one AZ each and run etcd. If `second_nodes` is true, host-a2, host-b2 and
    host-c2 store the second node of each AZ. The first `compute_hosts` of the instances db-1 to db-3 run on the hosts
    compute-1 to compute-3, which have no storage. The others run on the host of their AZ.
    """

    sample = "conf/nine-hosts.yaml"

    def __init__(self, build, settings=None, change=lambda cluster: None, compute_hosts=3, second_nodes=False):
        def select_hosts(cluster):
            unused = {instance.pop("host") for instance in cluster["instances"][compute_hosts:]}
            if not second_nodes:
                unused |= {node["host"] for az in cluster["azs"] for node in az.pop("nodes")}
            cluster["hosts"] = [host for host in cluster["hosts"] if host["name"] not in unused]
            change(cluster)

        super().__init__(build, settings, select_hosts)
        self.former_hosts = []
        for host in self.hosts.values():
            host.config_path = shutil.copy(self.config_path, host.directory / "sixfold.yaml")
        self.config_path = self.hosts["host-a"].config_path
        shutil.copy2(self.directory / "certificates/ca.key", self.hosts["host-a"].directory / "tls")

    def rewrite(self, change, host=None):
        """Edits the configuration file of `host`, or of host-a, without applying it. Comments are lost."""
        path = (host or self.hosts["host-a"]).config_path
        config = yaml.safe_load(path.read_text())
        change(config["clusters"][0])
        path.write_text(yaml.safe_dump(config))

    def with_shared_backup(self):
        """Gives all hosts one directory for the backup, before they start. Returns this object."""
        for host in self.hosts.values():
            self.rewrite(lambda config: config.update(backup={"url": str(self.directory / "backup")}), host)
        return self

    def new_host(self, name):
        """Returns a host that is connected to the network and has neither a certificate nor a configuration file."""
        number = len(self.hosts) + len(self.former_hosts) + 1
        host = self.hosts[name] = Host(self, number, name, f"10.77.0.{100 + number}")
        host.config_path = host.directory / "sixfold.yaml"
        return host

    def invite(self, host, through, *options):
        """Runs `host add` on the host `through`, and returns the token."""
        return json.loads(through.ctl("host", "add", host.name, "--address", host.address, "--az", "az-a", "--json", *options).stdout)["token"]

    def join(self, host, through, *options):
        """Adds `host` to the cluster, lets it join with `options`, and starts it. Returns `host`."""
        host.ctl("join", "--no-start", self.invite(host, through), *options)
        host.start()
        self.wait()
        return host

    def forget_host(self, host):
        """Stops waiting for a host that has left the cluster. It keeps its namespace until the end of the test."""
        self.former_hosts.append(self.hosts.pop(host.name))

    def clean_up(self):
        self.hosts.update({f"former {number}": host for number, host in enumerate(self.former_hosts)})
        super().clean_up()
