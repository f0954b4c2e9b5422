"""Runs the commands of the guide to three hosts, and tests what it promises about etcd, certificates and the preflight checks."""
import base64
import concurrent.futures
import json
import os
import pty
import re
import shutil
import socket
import ssl

from documentation.documented_commands import code_lines
from lib.cluster import ROOT, eventually
from lib.hosts.packaged_hosts import PackagedHosts, tokens_in
from lib.shifted_clock import ShiftedClock
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import run

INIT, JOIN, WAIT, INVITE, *REPLACE = (line for line in code_lines("docs/how-to/three-hosts.md") if line.startswith("sixfoldctl "))
[CREATE_ETCD] = (line for line in code_lines("docs/reference/hosts.md") if line.startswith("touch "))


def etcd_metrics(host):
    text = host.shell("curl -sf http://127.0.0.1:9306/metrics").stdout
    return {re.sub(r'cluster="main",?', "", name): float(value) for name, value in re.findall(r"^sixfold_etcd_(\S+) (\S+)$", text, re.MULTILINE)}


def served_certificate(host, port):
    context = ssl.create_default_context(cafile=host.data_dir / "tls/ca.pem")
    context.load_cert_chain(host.data_dir / "tls/host.pem", host.data_dir / "tls/host.key")
    with socket.create_connection((host.address, port), 10) as plain, context.wrap_socket(plain, server_hostname=host.address) as tls:
        return ssl.DER_cert_to_PEM_cert(tls.getpeercert(binary_form=True))


@slow
class ThreeHostsGuide(IntegrationTest):
    def set_up(self, cluster, init=INIT):
        a, *others = cluster.hosts.values()
        done = a.shell(init)
        for host, token in zip(others, tokens_in(done), strict=True):
            host.shell(JOIN.replace("TOKEN", token))
        a.shell(WAIT)
        cluster.wait_until_healthy()
        cluster.query("CREATE DATABASE d")
        cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY) SELECT 7 AS id")
        return done.stdout

    def check_cluster(self, cluster):
        cluster.wait_until_healthy()
        for host in cluster.hosts.values():
            self.assertEqual(cluster.query("SELECT id FROM d.t", host), ((7,),))
        members = json.loads(cluster.hosts["host-a"].etcdctl("member list -w json").stdout)["members"]
        self.assertEqual(sorted((member["name"], member.get("isLearner")) for member in members), [("host-a", None), ("host-b", None), ("host-c", None)])

    def test_setup_reboot_and_replacement(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            for host in (a, b):
                host.start()
                host.ctl("wait")
            output = self.set_up(cluster)
            for warning in ("has no backup", "on the same disk", "its files are kept in /var/lib/sixfold/former-cluster-"):
                self.assertIn(warning, output)
            self.assertEqual(len(list(b.data_dir.glob("former-cluster-*/az-?/disk?/sixfold-main"))), 6)
            self.assertTrue(list(b.data_dir.glob("former-cluster-*/log_dir/proxy.log")))  # The logs are on another mount.
            self.assertIn("may hold data", a.refusal(INIT))
            self.assertIn("the files of an earlier cluster", a.refusal(INIT + " --force"))
            b.shell("sixfoldd --check")
            b.shell("sed s/host.key/absent.key/ /etc/sixfold/sixfold.yaml >/etc/sixfold/broken.yaml")
            self.assertIn("cannot load tls.key", b.shell("sixfoldd --check --config /etc/sixfold/broken.yaml", check=False).stdout)
            for port in (6306, 6307):
                b.shell(f"curl -sf http://{c.address}:{port}/")
            b.shell("sixfoldctl cluster clone staging")

            for host in (a, b, c):
                host.kill()
            for host in (a, b, c):
                host.start()
            self.check_cluster(cluster)

            cluster.allow_error(r"mount \S+ is empty")
            # The host that has created the CA and etcd is as replaceable as any other.
            for lost, names in ((c, {}), (a, {"host-c": "host-a", "az-c": "az-a", c.address: a.address})):
                def adapted(command):
                    return " ".join(names.get(word, word) for word in command.split())

                cluster.erase(lost)
                eventually(lambda: f"etcd at https://{lost.address}" in str(b.status()["health"]["reasons"]), 30, "the lost member to be reported")
                (names["TOKEN"],) = tokens_in(b.shell(adapted(INVITE)))
                for command in REPLACE:
                    lost.shell(adapted(command))
                self.check_cluster(cluster)
                lost.shell("sixfoldctl --cluster staging wait --healthy")

    def test_a_member_refuses_the_file_of_a_reinstalled_package(self):
        with PackagedHosts(self.build) as cluster:
            self.set_up(cluster)
            host = cluster.hosts["host-c"]
            host.kill()
            host.shell(f"cd /etc/sixfold && cp -p sixfold.yaml kept.yaml && cat {ROOT}/packaging/sixfold.yaml >sixfold.yaml")
            self.assertIn("belongs to a cluster on several hosts", host.refusal("setpriv --reuid=sixfold --regid=sixfold --init-groups timeout 60 sixfoldd"))
            host.shell("cd /etc/sixfold && mv kept.yaml sixfold.yaml")
            host.start()
            self.check_cluster(cluster)

    def test_etcd_accidents(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            for host in (a, b, c):
                host.environment["ETCD_QUOTA_BACKEND_BYTES"] = str(8 << 20)
            (a.directory / "more.yaml").write_text('metrics: "127.0.0.1:9306"')
            self.set_up(cluster, INIT + " --with more.yaml")
            self.assertRegex(a.ctl("status").stdout, r"https://10.77.0.2:7408 +up +[\d.]+ [KM]iB")
            self.assertEqual(etcd_metrics(a)["quorum{}"], 1)
            self.assertNotEqual(a.shell(f"curl -k https://{b.address}:7408/version", check=False).returncode, 0)

            def fill():
                a.etcdctl("put filler < filler", check=False)
                return "alarm NOSPACE" in str(a.status()["health"]["reasons"]) and etcd_metrics(a).get('alarm{alarm="NOSPACE"}')

            (a.directory / "filler").write_text("x" * 500_000)
            eventually(fill, 90, "the alarm")
            cluster.wait_until_healthy()
            self.assertLess(min(member["bytes"] for member in a.status()["etcd"]["members"]), 4 << 20)
            a.ctl("parameter", "set", "net_read_timeout=77")

            # A member can be removed while its alarm is raised.
            tls, alarm = "/var/lib/sixfold/tls", '{"action": "ACTIVATE", "memberID": "12345", "alarm": "NOSPACE"}'
            raised = a.shell(f"curl -sS --cacert {tls}/ca.pem --cert {tls}/host.pem --key {tls}/host.key -d '{alarm}' "
                             f"https://{a.address}:7408/v3/maintenance/alarm")
            self.assertIn("12345", raised.stdout)
            eventually(lambda: "NOSPACE" not in a.etcdctl("alarm list").stdout, 90, "the end of the alarm", interval_s=0.5)
            cluster.wait_until_healthy()

            for host in (a, c):
                host.kill()
            eventually(lambda: "no quorum of etcd" in str(b.status()["health"]["reasons"]), 30, "the loss of the quorum")
            self.assertEqual(etcd_metrics(b)["quorum{}"], 0)
            shutil.rmtree(a.data_dir / "control/etcd")
            b.shell(CREATE_ETCD)
            b.kill()
            b.start()
            eventually(lambda: not (b.data_dir / "create-etcd").exists(), 60, "a new etcd cluster")
            for host in (a, c):  # One has no data, and the other has that of the former cluster.
                host.start()
            self.check_cluster(cluster)

            for host in (a, b, c):
                host.kill()
                shutil.rmtree(host.data_dir / "control/etcd")
            c.shell(CREATE_ETCD)
            for host in (a, b, c):
                host.start()
            self.check_cluster(cluster)
            self.assertEqual(cluster.query("SELECT @@net_read_timeout"), ((77,),))
            self.assertIn(a.status()["volume"]["id"], a.etcdctl("get /sixfold/main/volume").stdout)

    def test_keys_and_certificates(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            a.require_encryption()
            init = INIT + " --key-file /etc/sixfold/keys/master.key"
            self.assertIn("/dev/shm/disk1", a.refusal(init.replace("/mnt", "/dev/shm")))
            prepare = "echo 10.77.0.3 c.example.com >> /etc/hosts"
            for host in (a, b, c):
                host.shell(prepare)
            self.set_up(cluster, init.replace(c.address, "c.example.com"))
            new = cluster.new_host("compute-1")
            new.shell(prepare)
            new.shell(JOIN.replace("TOKEN", *tokens_in(c.shell(f"sixfoldctl host add {new.name} --address {new.address} --az az-a"))))
            self.assertEqual([host.status()["encryption"]["enabled"] for host in (a, b, c, new)], [True] * 4)
            self.assertEqual([(host.data_dir / "tls/ca.key").exists() for host in (a, b, c, new)], [True, True, True, False])

            for host, ports in ((b, (7400, 7402, 7408, 7409)), (new, (7400,))):
                path = host.data_dir / "tls/host.pem"
                request = run("openssl", "x509", "-x509toreq", "-copy_extensions", "copy", "-in", str(path), "-key", str(path.with_suffix(".key"))).stdout
                (a.directory / "request").write_text(request)
                ca = "-CA /var/lib/sixfold/tls/ca.pem -CAkey /var/lib/sixfold/tls/ca.key"
                path.write_text(a.shell(f"openssl x509 -req -in request -copy_extensions copy {ca} -days 30").stdout)
                eventually(lambda: run("openssl", "x509", "-in", path, "-checkend", str(800 * 86400), check=False).returncode == 0, 60, "the renewal")
                for port in ports:
                    self.assertEqual(served_certificate(host, port), path.read_text(), port)
            self.check_cluster(cluster)
            self.check_rotation(cluster)

    def check_rotation(self, cluster):
        a, b, c, _ = cluster.hosts.values()
        key = json.loads(b.shell("sixfoldctl --json encryption generate-key --add /etc/sixfold/keys/master.key").stdout)["master_key_id"]
        cluster.allow_error("the rotation is incomplete")
        c.shell("chmod 500 /etc/sixfold/keys")
        self.assertRegex(b.refusal("sixfoldctl encryption rotate --all"), "keep the previous master key.*host-c.*Copy the key file")
        c.shell("chmod 700 /etc/sixfold/keys")
        b.shell("sixfoldctl encryption rotate --all")
        for host in cluster.hosts.values():
            self.assertEqual(host.status()["encryption"]["master_key_id"], key)
            self.assertEqual(host.shell("grep -c file: /etc/sixfold/keys/master.key").stdout, "2\n")
        a.kill()
        a.shell("sed -i 3,4d /etc/sixfold/keys/master.key")
        a.start()
        self.check_cluster(cluster)

    def test_reboot_without_a_disk(self):
        for encrypted in (False, True):
            with self.subTest(encrypted=encrypted), PackagedHosts(self.build) as cluster:
                a = cluster.hosts["host-a"]
                if encrypted:
                    a.require_encryption()
                self.set_up(cluster, INIT + " --key-file /etc/sixfold/keys/master.key" * encrypted)
                a.shell("sixfoldctl cluster clone staging")
                cluster.allow_error("/mnt/disk2")
                a.kill()
                a.shell("mount -t tmpfs -o mode=755 bare /mnt/disk2")
                a.start()
                for name in ("main", "staging"):
                    eventually(lambda: [copy["state"] for copy in json.loads(a.ctl("--cluster", name, "status", "--json").stdout)["copies"]].count("ok") == 5,
                               60, f"five copies of {name}")
                self.assertEqual(cluster.query("SELECT id FROM d.t", a), ((7,),))
                a.kill()
                a.shell("umount /mnt/disk2")
                a.start()
                self.check_cluster(cluster)

    def test_swapped_disks(self):
        with PackagedHosts(self.build) as cluster:
            a = cluster.hosts["host-a"]
            self.set_up(cluster)
            copies = [copy["id"] for copy in a.status()["copies"]]

            def swap():
                a.kill()
                a.shell("cd /mnt; mv disk1 disk0; mv disk2 disk1; mv disk0 disk2")
                a.start()

            cluster.allow_error("seem to be swapped")
            swap()
            eventually(lambda: "seem to be swapped" in (a.directory / "log/sixfold/storage-az-a.log").read_text(), 60, "the refusal")
            swap()
            self.check_cluster(cluster)
            self.assertEqual([copy["id"] for copy in a.status()["copies"]], copies)

    def test_lost_system_disk(self):
        with PackagedHosts(self.build) as cluster:
            a, _, c = cluster.hosts.values()
            self.set_up(cluster)
            a.shell("sixfoldctl cluster clone staging")
            copies = [copy["id"] for copy in a.status()["copies"]]
            cluster.erase(c, disks=False)
            c.start()
            c.ctl("wait")
            c.shell(JOIN.replace("TOKEN", *tokens_in(a.shell(INVITE))))
            self.check_cluster(cluster)
            self.assertEqual([copy["id"] for copy in a.status()["copies"]], copies)
            c.shell("sixfoldctl --cluster staging wait --healthy")

    def test_dns_outage(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            add_name, remove_name = "echo 10.77.0.3 c.example.com >> /etc/hosts", "sed -i /c.example.com/d /etc/hosts"
            for host in (a, b, c):
                host.shell(add_name)
            self.set_up(cluster, INIT.replace(c.address, "c.example.com"))
            b.ctl("failover", "--to", "db-3")
            self.check_cluster(cluster)
            a.shell(remove_name)
            self.assertEqual(cluster.query("SELECT @@aurora_server_id", a), (("db-3",),))

            a.ctl("instance", "reboot", "db-1")
            eventually(lambda: "cannot resolve c.example.com" in (a.directory / "log/sixfold/compute-db-1.log").read_text(), 60, "the lookup to fail")
            a.shell(add_name)
            cluster.wait_until_healthy()
            b.ctl("failover", "--to", "db-1")
            eventually(lambda: cluster.query("SELECT @@aurora_server_id", c) == (("db-1",),), 30, "the instance to accept the host")

    def test_another_host_ca(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = hosts = cluster.others()
            for host in hosts:
                host.shell("echo 10.77.0.3 c.example.com >> /etc/hosts")
            self.set_up(cluster, INIT.replace(c.address, "c.example.com"))
            new = cluster.directory / "new"
            issue = ("sh", str(ROOT / "packaging/make_certificates.sh"), str(new))
            run(*issue, *(f"{host.name}={host.address}" for host in hosts))

            def install_certificate(host):
                for source, target in ((f"{host.name}.pem", "host.pem"), (f"{host.name}.key", "host.key"), ("ca.key", "ca.key")):
                    host.shell(f"install -o sixfold -m 600 {new / source} /var/lib/sixfold/tls/{target}")

            def trust(authorities):
                for host in hosts:
                    (host.data_dir / "tls/ca.pem").write_text(authorities)
                    host.kill()
                    host.start()
                    self.check_cluster(cluster)

            trust((a.data_dir / "tls/ca.pem").read_text() + (new / "ca.pem").read_text())
            for host in hosts:
                install_certificate(host)
            eventually(lambda: "does not name the host's address c.example.com" in c.ctl("status").stdout, 60, "the error to be reported")
            run(*issue, "host-c=c.example.com")
            install_certificate(c)
            trust((new / "ca.pem").read_text())
            c.ctl("failover")

    def test_removed_host(self):
        with PackagedHosts(self.build) as cluster:
            members = a, b, _ = list(cluster.hosts.values())
            self.set_up(cluster)
            new = cluster.new_host("compute-1")
            invite = f"sixfoldctl host add {new.name} --address {new.address} --az az-a"
            join = JOIN.replace("TOKEN", *tokens_in(a.shell(invite)))
            prefix = "/sixfold-store/main/values/"

            def entries():
                pairs = json.loads(a.etcdctl(f"get --prefix {prefix} -w json").stdout)["kvs"]
                return {base64.b64decode(pair["key"]).decode().removeprefix(prefix): base64.b64decode(pair["value"]) for pair in pairs}

            def accepting_ports():
                curl = "cd /var/lib/sixfold/tls; curl -sf -m 10 --http1.1 --cacert ca.pem --cert host.pem --key host.key"
                return sum(new.shell(f"{curl} https://{host.address}:{port}/version", check=False).returncode == 0 for host in members for port in (7408, 7409))

            new.shell(join)
            self.assertEqual(accepting_ports(), 6)
            known_keys = {sealed.split()[1] for sealed in entries().values()}
            b.ctl("host", "remove", new.name)
            eventually(lambda: accepting_ports() == 0, 30, "etcd to refuse the host")
            self.assertNotEqual(new.etcdctl("put key value", check=False, member=a).returncode, 0)
            eventually(lambda: "key_round" in entries(), 30, "the retirement of the deployment key")
            self.assertEqual([key for key, sealed in entries().items() if sealed.split()[1] in known_keys], ["removed/compute-1"])
            eventually(lambda: not new.processes(), 60, "the host to shut down")

            join = JOIN.replace("TOKEN", *tokens_in(a.shell(invite)))
            self.assertEqual(accepting_ports(), 0)
            new.shell(join + " --force")
            self.check_cluster(cluster)

    def test_prepared_tokens_and_external_etcd(self):
        with PackagedHosts(self.build) as cluster, concurrent.futures.ThreadPoolExecutor() as threads:
            a, b, c = cluster.hosts.values()
            c.shell(f"{INIT} --prepare secrets")
            self.assertEqual(list(c.data_dir.iterdir()), [])
            for host in (a, b):
                shutil.copytree(c.directory / "secrets", host.directory / "secrets")
            self.assertIn("was not prepared for", a.refusal(f"{INIT.replace('host-a', 'other')} --prepared secrets"))
            joins = [threads.submit(host.shell, f"sixfoldctl join --wait 60 - < secrets/{host.name}.token") for host in (b, c)]

            url = f"https://{c.address}:2379"
            run("sh", str(ROOT / "packaging/make_certificates.sh"), str(c.directory / "secrets"), f"etcd={c.address}")
            c.etcd = c.spawn("etcd", "etcd", "--listen-client-urls", url, "--advertise-client-urls", url, "--client-cert-auth",
                             "--trusted-ca-file", "secrets/ca.pem", "--cert-file", "secrets/etcd.pem", "--key-file", "secrets/etcd.key")
            (a.directory / "more.yaml").write_text(f'etcd: {{endpoints: ["{url}"]}}')
            self.assertNotIn("sixfold-join", a.shell(f"{INIT} --prepared secrets --with more.yaml").stdout)
            for join in joins:
                join.result()
            cluster.wait_until_healthy()
            self.assertEqual([member["endpoint"] for member in b.status()["etcd"]["members"]], [url])
            self.assertFalse((a.data_dir / "control/etcd").exists() or (b.data_dir / "tls/ca.key").exists())
            b.ctl("failover")
            cluster.query("CREATE DATABASE d", b)
            self.assertIn("was used", b.refusal("sixfoldctl join --force - < secrets/host-b.token"))

    def test_preflight_checks(self):
        with PackagedHosts(self.build) as cluster:
            a, b, c = cluster.hosts.values()
            self.assertIn("must have the address 10.77.0.1", b.refusal(INIT))
            self.assertIn("expected three hosts", a.refusal(INIT.replace(",host-c=10.77.0.3", "")))
            self.assertIn("expected NAME=ADDRESS", a.refusal(INIT.replace("host-c=", "")))
            self.assertIn("etcd-server", a.refusal("PATH=/usr/local/bin " + INIT))
            a.shell("ip address add 10.77.0.9/24 dev eth0; echo 127.0.1.1 a.example.com >> /etc/hosts")
            self.assertIn("from the address 10.77.0.1 instead of 10.77.0.9", a.refusal(INIT.replace(a.address, "10.77.0.9")))
            self.assertIn("resolves to 127.0.1.1", a.refusal(INIT.replace(a.address, "a.example.com")))
            self.assertIn("cannot write to the backup location", a.refusal(INIT + " --backup /mnt/backup"))
            a.shell("install -d -o sixfold /mnt/backup")
            c.cut_off()
            keyboard, terminal = (self.enterContext(os.fdopen(end, "wb", 0)) for end in pty.openpty())
            keyboard.write(b"/mnt/backup\n")
            done = a.shell(INIT, stdin=terminal)
            c.heal()
            self.assertIn("Backup location", done.stderr)
            self.assertIn("url: /mnt/backup", a.ctl("config", "export").stdout)
            self.assertIn("warning: host host-a cannot connect to these TCP ports of host host-c", done.stdout)

            join = JOIN.replace("TOKEN", tokens_in(done)[0])
            for host, rule, expected in ((b, "{7402, 7409} reject", "host-b: 7402, 7409."), (a, "7401 drop", "host-a: 7401.")):
                host.shell(f"nft 'table ip firewall {{ chain input {{ type filter hook input priority 0; tcp dport {rule}; }}; }}'")
                self.assertIn("these TCP ports of host " + expected, b.refusal(join))
                host.shell("nft delete table ip firewall")
            clock = ShiftedClock(self.build, b)
            for error_s, expected in ((60, "s ahead of that of host host-a"), (-60, "s behind that of host host-a")):
                clock.set_error(error_s)
                self.assertIn(expected, b.refusal(join))
            b.environment.clear()
            self.assertEqual(list(b.data_dir.iterdir()), [])
            self.assertIn("warning: sixfoldd cannot write to the backup location", b.shell(join).stdout)
