"""Installs the Helm chart on a real API server, and runs the pods that it describes with Podman instead of a kubelet."""
import base64
import json
import pathlib
import subprocess

import yaml

from lib.cluster import ROOT, eventually
from lib.hosts.containers import IMAGE, ContainerTest, output_of, query
from lib.http_client import http_request
from lib.services.conda_programs import KUBERNETES

CHART = (ROOT / "packaging/helm/sixfold", "--set", f"image={IMAGE},database=shop")


class StatefulSet:
    """Does the work of the kubelet and of the cluster's DNS. `objects` maps a kind and a name to the rendered object."""

    def __init__(self, engine, objects):
        self.engine = engine
        self.spec = objects["StatefulSet", "db"]["spec"]
        self.pod = self.spec["template"]["spec"]
        self.container, = self.pod["containers"]
        self.secret = {name: base64.b64decode(value) for name, value in objects["Secret", "db"]["data"].items()}
        self.ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        self.claims, self.pods = {}, {}

    def dns_name(self, index):
        return f"db-{index}.{self.spec['serviceName']}.default.svc.cluster.local"

    def mount_option(self, mount, index):
        volume = next((volume for volume in self.pod["volumes"] if volume["name"] == mount["name"]), None)
        if volume is None:
            source = self.claims.setdefault(index, self.engine.directory(mode=0o2775, group=self.pod["securityContext"]["fsGroup"]))
        elif "secret" in volume:
            source = self.engine.directory(self.secret)
        else:
            return f"--tmpfs={mount['mountPath']}:mode=1777"
        return f"--volume={source}:{mount['mountPath']}"

    def start(self, *indexes):
        security = self.pod["securityContext"]
        for index in indexes:
            self.pods[index] = self.engine.run(
                f"--hostname={self.dns_name(index)}", f"--network-alias={self.dns_name(index)}", f"--user={security['runAsUser']}:{security['runAsGroup']}",
                "--cap-drop=all", "--read-only", "--read-only-tmpfs=false", *(self.mount_option(mount, index) for mount in self.container["volumeMounts"]),
                **{variable["name"]: variable["value"] for variable in self.container["env"]})

    def get(self, index, port, path):
        return http_request(f"http://{self.pods[index].address()}:{self.ports[port]}", path)

    def await_readiness(self):
        for index in self.pods:
            eventually(lambda: self.get(index, **self.container["readinessProbe"]["httpGet"])[0] == 200, 180, f"the readiness of pod {index}")

    def run_stop_hook(self, index):
        self.pods[index].exec(*self.container["lifecycle"]["preStop"]["exec"]["command"])

    def query(self, index, sql, port="writer"):
        return query(sql, self.pods[index].address(), self.ports[port], password=self.secret["root-password"])


class HelmChart(ContainerTest):
    def program(self, name):
        return pathlib.Path(KUBERNETES.require()).with_name(name)

    def call(self, name, *arguments, **options):
        return output_of(self.program(name), *arguments, env={"HOME": self.engine.root}, **options)

    def render(self, *options):
        return {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(self.call("helm", "template", "db", *CHART, *options))}

    def start_api_server(self):
        directory = self.engine.directory({"tokens": "secret,admin,1,system:masters\n", "key": output_of("openssl", "genrsa")})
        for command in (["etcd"], [self.program("kube-apiserver"), "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=.", "--token-auth-file=tokens",
                                   "--service-account-issuer=test", "--service-account-key-file=key", "--service-account-signing-key-file=key",
                                   "--advertise-address=10.77.0.254", "--disable-admission-plugins=ServiceAccount"]):
            self.addCleanup(self.enterContext(subprocess.Popen(command, cwd=directory, stderr=subprocess.DEVNULL)).kill)
        for setting in ("set-cluster test --server=https://127.0.0.1:6443 --insecure-skip-tls-verify", "set-credentials test --token=secret",
                        "set-context test --cluster=test --user=test", "use-context test"):
            self.call("kubectl", "config", *setting.split())
        eventually(lambda: self.call("kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted"), 180, "the API server")

    def test_an_api_server_accepts_the_chart_and_keeps_its_secret(self):
        self.call("helm", "lint", "--strict", *CHART)
        self.start_api_server()
        secrets = set()
        for command in (("install", "db", *CHART), ("upgrade", "db", *CHART, "--set", "topologyKey="), ("uninstall", "db"), ("install", "db", *CHART)):
            self.call("helm", *command)
            secrets.add(self.call("kubectl", "get", "secret", "db", "--output=jsonpath={.data}"))
        self.assertEqual(len(secrets), 1)
        self.assertEqual(self.call("kubectl", "get", "sts,svc,pdb", "--selector=app.kubernetes.io/instance=db", "--output=name").split(),
                         ["statefulset.apps/db", "service/db", "service/db-hosts", "service/db-ro", "poddisruptionbudget.policy/db"])
        pod = self.render()["StatefulSet", "db"]["spec"]["template"]["spec"]
        pod["volumes"].append({"name": "data", "persistentVolumeClaim": {"claimName": "data-db-0"}})
        self.call("kubectl", "create", "--filename=-", input=json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "db-0"}, "spec": pod}))

    def start_pods(self):
        self.objects = self.render("--api-versions=monitoring.coreos.com/v1")
        pods = StatefulSet(self.engine, self.objects)
        pods.start(2, 0, 1)
        pods.await_readiness()
        pods.query(1, "CREATE TABLE shop.t AS SELECT 6 AS n")
        pods.run_stop_hook(0)
        return pods

    def assert_serves(self, pods):
        pods.await_readiness()
        for index in pods.pods:
            pods.run_stop_hook(index)
            for service, read_only in (("db", 0), ("db-ro", 1)):
                port = self.objects["Service", service]["spec"]["ports"][0]["targetPort"]
                eventually(lambda: pods.query(index, "SELECT n, @@innodb_read_only FROM shop.t", port) == ((6, read_only),), 30, f"{service} on pod {index}")

    def test_pods_restart_with_new_addresses(self):
        pods = self.start_pods()
        self.assertIn("sixfold_", str(pods.get(0, self.objects["ServiceMonitor", "db"]["spec"]["endpoints"][0]["port"], "/metrics")))
        addresses = set()
        for index in (2, 1, 0):
            addresses.add(pods.pods[index].address())
            self.assertEqual(pods.pods[index].stop(), 0)
            pods.pods[index].remove()
            eventually(lambda: pods.query((index + 1) % 3, f"CREATE DATABASE IF NOT EXISTS d{index}") == (), 60, "a commit")
            pods.start(index)
            self.assert_serves(pods)
        for pod in pods.pods.values():
            addresses.add(pod.address())
            pod.remove()
        pods.start(0, 1, 2)
        self.assert_serves(pods)
        self.assertEqual(len(addresses | {pod.address() for pod in pods.pods.values()}), 9)
        self.assertEqual(len(pods.query(0, "SHOW DATABASES LIKE 'd_'")), 3)

    def test_a_first_pod_that_has_lost_its_volume_creates_no_second_cluster(self):
        pods = self.start_pods()
        pods.pods[0].remove()
        del pods.claims[0]
        pods.start(0)
        eventually(lambda: "no cluster was created" in pods.pods[0].log(), 120, "the refusal")
        token = json.loads(pods.pods[1].exec("sixfoldctl", "host", "add", "db-0", "--address", pods.dns_name(0), "--json"))["token"]
        pods.pods[0].exec("tee", "/var/lib/mysql/sixfold/join.token", input=token)
        pods.await_readiness()
        for disk in ("disk1", "disk2"):
            pods.pods[0].exec("sixfoldctl", "copy", "replace", "az-a", f"/var/lib/mysql/sixfold/{disk}")
        self.assert_serves(pods)
