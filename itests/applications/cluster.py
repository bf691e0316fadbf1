# SPDX-License-Identifier: Apache-2.0
"""Processes, waits, and the three members. The ports are fixed, because a run has its own network namespace."""

import base64
import os
import subprocess
import tempfile
import time
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import psutil
import requests

# the seconds that anything may take without progress
TIMEOUT = 60
URLS = [f"http://127.0.0.1:{2379 + 10 * member}" for member in range(3)]
PEERS = [f"http://127.0.0.1:{2380 + 10 * member}" for member in range(3)]
PASSWORD = "secret"


def until(what, condition, timeout=2 * TIMEOUT):
    """Returns the first true result of the condition. An exception counts as false, and is the cause of a timeout."""
    deadline, cause = time.monotonic() + timeout, None
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except Exception as error:
            cause = error
        time.sleep(0.2)
    raise AssertionError(f"waited {timeout} s for {what}; last error: {cause}") from cause


def http(method, url, body=None, **options):
    response = requests.request(method, url, json=body, timeout=TIMEOUT, **options)
    assert response.ok, f"{method} {url}: {response.status_code} {response.text[:200]}"
    return response


def encode(text):
    return base64.b64encode(text.encode()).decode()


class Processes(ExitStack):
    """Processes with a directory for their data and one for their logs. Only the logs remain after closing."""

    def __init__(self, logs):
        super().__init__()
        logs.mkdir(parents=True, exist_ok=True)
        self.logs = logs
        self.data = Path(self.enter_context(tempfile.TemporaryDirectory(dir=Path.cwd())))

    def spawn(self, name, command, **options):
        with open(self.logs / f"{name}.log", "a") as log:
            process = psutil.Popen(command, **{"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log} | options)
        self.callback(kill, process)
        return process


def kill(process):
    family = [process, *process.children(recursive=True)] if process.is_running() else []
    for each in family:
        with suppress(psutil.NoSuchProcess):
            each.kill()
    psutil.wait_procs(family)


def issue_certificates(directory):
    """etcd's gateway rejects a client certificate with a common name, so "anonymous" has none."""
    signed = ["-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE"]
    for name, subject, options in (
        ("ca", "/CN=ca", ["-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=keyCertSign"]),
        ("member", "/CN=member", [*signed, "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"]),
        ("root", "/CN=root", signed),
        ("anonymous", "/O=test", signed),
    ):
        command = ["openssl", "req", "-config", os.devnull, "-x509", "-newkey", "rsa:2048", "-noenc", "-subj", subject]
        files = ["-keyout", f"{name}.key", "-out", f"{name}.crt"]
        subprocess.run(command + files + options, cwd=directory, check=True, capture_output=True)


class Cluster(Processes):
    def __init__(self, logs, program, java_options="", secure=False):
        super().__init__(logs)
        self.program, self.members, self.has_users = program, {}, False
        self.urls, self.flags, self.tls = URLS, [], {}
        if secure:
            issue_certificates(self.data)
            self.urls = [url.replace("http:", "https:") for url in URLS]
            files = {"trusted-ca-file": "ca.crt", "cert-file": "member.crt", "key-file": "member.key"}
            self.flags = ["--client-cert-auth", *(f"--{flag}={self.data}/{file}" for flag, file in files.items())]
            # An etcd member may reject a simple token that another one has just issued, which ends a watch.
            self.flags.append(f"--auth-token=jwt,sign-method=RS256,priv-key={self.data}/member.key,ttl=1h")
            own = f"{self.data}/anonymous"
            self.tls = {"verify": f"{self.data}/ca.crt", "cert": (f"{own}.crt", f"{own}.key")}
        self.environment = os.environ | {"KVORUM_JAVA_OPTS": f"{os.getenv('KVORUM_JAVA_OPTS', '')} {java_options}"}

    def certificate(self, name):
        """Returns the variables for an adapter; none without TLS."""
        return {"CA": f"{self.data}/ca.crt", "CERTIFICATE": f"{self.data}/{name}"} if self.tls else {}

    def start(self, *members):
        for member in members:
            command = [
                self.program,
                f"--name=m{member}",
                f"--data-dir={self.data}/m{member}",
                f"--listen-client-urls={self.urls[member]}",
                f"--advertise-client-urls={self.urls[member]}",
                f"--listen-peer-urls={PEERS[member]}",
                f"--initial-advertise-peer-urls={PEERS[member]}",
                "--initial-cluster=" + ",".join(f"m{index}={url}" for index, url in enumerate(PEERS)),
                "--election-timeout=2000",  # for a busy machine
                *self.flags,
            ]
            self.members[member] = self.spawn(f"m{member}", command, env=self.environment)
        self.await_health()

    def await_health(self):
        def healthy():
            return all(http("GET", self.urls[member] + "/health", **self.tls) for member in self.members)

        def exited():
            return [f"m{member}" for member, process in self.members.items() if process.poll() is not None]

        until("healthy members", lambda: exited() or healthy(), 5 * TIMEOUT)
        assert not exited(), f"members have exited: {exited()}"

    def stop(self, member):
        self.members[member].terminate()
        self.members.pop(member).wait(TIMEOUT)

    def kill_leader(self):
        def leads(member):
            status = self.call("maintenance/status", member)
            return status["leader"] == status["header"]["member_id"]

        leader = until("a leader", lambda: list(filter(leads, self.members)))[0]
        kill(self.members.pop(leader))
        return leader

    def call(self, path, member=None, **request):
        url, headers = self.urls[min(self.members) if member is None else member] + "/v3/", {}
        if self.has_users:
            login = http("POST", url + "auth/authenticate", {"name": "root", "password": PASSWORD}, **self.tls)
            headers["Authorization"] = login.json()["token"]
        return http("POST", url + path, request, headers=headers, **self.tls).json()

    @contextmanager
    def authentication(self):
        """Enables authentication, with the user root. After a failure, the cluster is not used again."""
        self.call("auth/user/add", name="root", password=PASSWORD)
        self.call("auth/user/grant", user="root", role="root")
        self.call("auth/enable")
        self.has_users = True
        yield
        self.call("auth/disable")
        self.has_users = False
        self.call("auth/user/delete", name="root")

    def put(self, pairs):
        """Puts the pairs in one transaction, and returns its revision."""
        puts = [{"request_put": {"key": encode(key), "value": encode(value)}} for key, value in pairs]
        return int(self.call("kv/txn", success=puts)["header"]["revision"])

    def get(self, prefix):
        pairs = self.call("kv/range", key=encode(prefix), range_end=encode(prefix + "~")).get("kvs", [])
        return {base64.b64decode(pair["key"]).decode(): pair for pair in pairs}
