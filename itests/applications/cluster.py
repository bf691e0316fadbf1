# SPDX-License-Identifier: Apache-2.0
"""Processes, waits, and the three members. The ports are fixed, because a run has its own network namespace."""

import base64
import os
import subprocess
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import psutil
import requests

# the seconds that anything may take without progress
TIMEOUT = 60
URLS = [f"http://127.0.0.1:{2379 + 10 * member}" for member in range(3)]
PEERS = [f"http://127.0.0.1:{2380 + 10 * member}" for member in range(3)]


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


class Cluster(Processes):
    def __init__(self, logs, program, java_options):
        super().__init__(logs)
        self.program, self.members = program, {}
        self.environment = os.environ | {"KVORUM_JAVA_OPTS": f"{os.getenv('KVORUM_JAVA_OPTS', '')} {java_options}"}

    def start(self, *members):
        for member in members:
            command = [
                self.program,
                f"--name=m{member}",
                f"--data-dir={self.data}/m{member}",
                f"--listen-client-urls={URLS[member]}",
                f"--advertise-client-urls={URLS[member]}",
                f"--listen-peer-urls={PEERS[member]}",
                f"--initial-advertise-peer-urls={PEERS[member]}",
                "--initial-cluster=" + ",".join(f"m{index}={url}" for index, url in enumerate(PEERS)),
                "--election-timeout=2000",  # for a busy machine
            ]
            self.members[member] = self.spawn(f"m{member}", command, env=self.environment)
        self.await_health()

    def await_health(self):
        def healthy():
            return all(http("GET", URLS[member] + "/health") for member in self.members)

        def exited():
            return [f"m{member}" for member, process in self.members.items() if process.poll() is not None]

        until("healthy members", lambda: exited() or healthy(), 5 * TIMEOUT)
        assert not exited(), f"members have exited: {exited()}"

    def stop(self, member):
        self.members[member].terminate()
        self.members.pop(member).wait(TIMEOUT)

    def kill_leader(self):
        def leads(member):
            status = http("POST", URLS[member] + "/v3/maintenance/status", {}).json()
            return status["leader"] == status["header"]["member_id"]

        leader = until("a leader", lambda: list(filter(leads, self.members)))[0]
        kill(self.members.pop(leader))
        return leader

    def call(self, path, **request):
        return http("POST", f"{URLS[min(self.members)]}/v3/{path}", request).json()

    def put(self, pairs):
        """Puts the pairs in one transaction, and returns its revision."""
        puts = [{"request_put": {"key": encode(key), "value": encode(value)}} for key, value in pairs]
        return int(self.call("kv/txn", success=puts)["header"]["revision"])

    def get(self, prefix):
        pairs = self.call("kv/range", key=encode(prefix), range_end=encode(prefix + "~")).get("kvs", [])
        return {base64.b64decode(pair["key"]).decode(): pair for pair in pairs}
