"""Tests that the endpoints of a cluster on several hosts share one port if the pool of addresses is routed."""
import ipaddress

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.runtime_clusters import address_of, listed, query_at
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import run, three_hosts_skip_reason

POOL = "10.88.0.0/24"


class AddressPool(IntegrationTest):
    @slow
    def test_an_endpoint_works_through_every_host(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        pool = {"address_pool": POOL, "port": 3406}
        with ManyHosts(self.build, change=lambda cluster: cluster.update(runtime_clusters=pool), compute_hosts=0) as first:
            a, b, _ = hosts = list(first.hosts.values())
            for host in hosts:
                host.ip("route", "add", "local", POOL, "dev", "lo")
            shop = first.id + "-shop"
            a.ctl("cluster", "create", shop, timeout_s=180)
            addresses = [endpoint["address"].split(":") for endpoint in listed(b)[shop]["endpoints"]]
            self.assertEqual({port for _, port in addresses}, {"3406"})
            in_pool = {host for host, _ in addresses if ipaddress.ip_address(host) in ipaddress.ip_network(POOL)}
            self.assertEqual(len(in_pool), len(addresses))
            writer = address_of(a, shop)
            for number, host in enumerate(hosts):
                run("ip", "route", "replace", POOL, "via", host.address)
                eventually(lambda: query_at(writer, f"CREATE DATABASE IF NOT EXISTS d{number}", password=first.password) == ())
