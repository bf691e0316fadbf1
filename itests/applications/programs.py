# SPDX-License-Identifier: Apache-2.0
"""The scenario for programs. Each has a method work, which passes new data through the cluster, and a final check."""

import json
from contextlib import closing

import dns.message
import dns.query
import psycopg2
from cluster import TIMEOUT, URLS, http, until


def faults(case):
    """A program works while each member is restarted, and after the leader is killed. It is never restarted itself."""
    cluster, program, steps = case.cluster, PROGRAMS[case.client](case), []

    def work(when, timeout=TIMEOUT):
        steps.append(len(steps) + 1)
        until(f"{case.client} to work {when}", lambda: program.work(steps[-1]), timeout)

    work("at first", 3 * TIMEOUT)
    for member in range(3):
        cluster.stop(member)
        work(f"without m{member}")
        cluster.start(member)
    leader = cluster.kill_leader()
    work("without the leader")
    cluster.start(leader)
    work("at the end")
    program.check(steps)


class Patroni:
    """A primary and a replica. The faults must not demote the primary; afterwards, a switchover works."""

    def __init__(self, case):
        for node, role in enumerate(["primary", "replica"]):
            api, address = f"127.0.0.1:{8008 + node}", f"127.0.0.1:{5432 + node}"
            settings = {
                "scope": "test",
                "name": f"p{node}",
                "etcd3": {"hosts": [url.removeprefix("http://") for url in URLS]},
                "restapi": {"listen": api, "connect_address": api},
                "bootstrap": {"dcs": {}, "initdb": ["no-sync"]},
                "postgresql": {
                    "listen": address,
                    "connect_address": address,
                    "data_dir": f"{case.data}/p{node}",
                    "pgpass": f"{case.data}/p{node}.pgpass",
                    "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replica"}},
                    "basebackup": ["no-sync", {"checkpoint": "fast"}],
                    # A killed server leaves nothing outside of its directory.
                    "parameters": {"unix_socket_directories": "", "dynamic_shared_memory_type": "mmap"},
                },
            }
            file = case.data / f"p{node}.yml"
            file.write_text(json.dumps(settings))
            # PostgreSQL refuses to run as root.
            case.spawn(f"p{node}", ["unshare", "--map-user=nobody", "python3", "-m", "patroni", file])
            until(f"the {role}", lambda: self.api(node, "GET", role))
        self.sql(0, "create table steps (step int primary key)")
        self.started = self.sql(0, "select pg_postmaster_start_time()")

    def api(self, node, method, path, body=None):
        return http(method, f"http://127.0.0.1:{8008 + node}/{path}", body)

    def sql(self, node, statement):
        with closing(psycopg2.connect(host="127.0.0.1", port=5432 + node, user="postgres")) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(statement)
            return cursor.description and [row[0] for row in cursor]

    def work(self, step):
        self.sql(0, f"insert into steps values ({step}) on conflict do nothing")
        # Both nodes get this setting from their watches.
        self.api(0, "PATCH", "config", {"postgresql": {"parameters": {"work_mem": f"{step}MB"}}})
        return all(self.sql(node, "show work_mem") == [f"{step}MB"] for node in range(2))

    def check(self, steps):
        assert self.sql(0, "select pg_postmaster_start_time()") == self.started, "the primary was demoted"
        self.api(0, "POST", "switchover", {"leader": "p0", "candidate": "p1"})
        until("the new primary", lambda: self.api(1, "GET", "primary"))
        assert self.sql(1, "select step from steps order by step") == steps, "the new primary lacks rows"


class Vault:
    """An active node, which must keep its lock, and a standby, which takes over at the end and reads all secrets."""

    def __init__(self, case):
        self.token, self.nodes = None, []
        for node in range(2):
            address = f"127.0.0.1:{8200 + 10 * node}"
            settings = {
                "storage": {"etcd": {"address": ",".join(URLS), "ha_enabled": "true"}},
                "listener": {"tcp": {"address": address, "tls_disable": True}},
                "api_addr": f"http://{address}",
                "disable_mlock": True,
            }
            file = case.data / f"v{node}.json"
            file.write_text(json.dumps(settings))
            self.nodes.append(case.spawn(f"v{node}", ["vault", "server", f"-config={file}"]))
            until("Vault to start", lambda: self.api(node, "GET", "sys/seal-status"))
            if node == 0:
                secrets = self.api(0, "PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1}).json()
                self.token = secrets["root_token"]
            self.api(node, "PUT", "sys/unseal", {"key": secrets["keys"][0]})
            until("an active node", lambda: self.api(0, "GET", "sys/health"))
        self.api(0, "POST", "sys/mounts/secret", {"type": "kv"})
        self.since = self.active_since()

    def api(self, node, method, path, body=None):
        url = f"http://127.0.0.1:{8200 + 10 * node}/v1/{path}"
        return http(method, url, body, headers={"X-Vault-Token": self.token})

    def active_since(self):
        return self.api(0, "GET", "sys/leader").json()["active_time"]

    def work(self, step):
        return self.api(0, "PUT", f"secret/{step}", {"step": step})

    def check(self, steps):
        assert self.active_since() == self.since, "the active node lost its lock"
        self.nodes[0].terminate()
        until("the standby to take over", lambda: self.api(1, "GET", "sys/health"))
        for step in steps:
            assert self.api(1, "GET", f"secret/{step}").json()["data"] == {"step": step}, f"secret {step} has changed"


class CoreDns:
    """A and SRV records, without a cache."""

    def __init__(self, case):
        self.cluster = case.cluster
        file = case.data / "Corefile"
        file.write_text(f"test:5353 {{\n errors\n etcd {{\n  endpoint {' '.join(URLS)}\n }}\n}}\n")
        case.spawn("coredns", ["coredns", "-conf", file])

    def resolve(self, name, kind):
        response = dns.query.tcp(dns.message.make_query(name, kind), "127.0.0.1", TIMEOUT, 5353)
        return [record for records in response.answer for record in records]

    def work(self, step):
        address = f"192.0.2.{step}"
        self.cluster.put([(f"/skydns/test/web/h{step}", json.dumps({"host": address, "port": step}))])
        return [record.address for record in self.resolve(f"h{step}.web.test", "A")] == [address]

    def check(self, steps):
        ports = sorted(record.port for record in self.resolve("web.test", "SRV"))
        assert ports == steps, f"the SRV records have the ports {ports}"


PROGRAMS = {"patroni": Patroni, "vault": Vault, "coredns": CoreDns}
