# SPDX-License-Identifier: Apache-2.0
"""Runs the selected cases. The script run starts it in new namespaces, in a directory with the built adapters."""

import re
import signal
import sys
import time
import traceback
from functools import partial
from pathlib import Path

import libraries
import programs
from cluster import Cluster, Processes

# The heap in a container of 512 MiB. Some thresholds depend on the memory budget.
SMALL_HEAP = {"java_options": "-Xmx322m"}
# TLS, client certificates, and JWT instead of simple tokens
SECURE = {"secure": True}

restart_single = partial(libraries.restart, single=True)

# the function, its clients, and the options of the cluster
SCENARIOS = {
    "lease": (libraries.lease, libraries.ADAPTERS, {}),
    "lock": (libraries.lock, libraries.ADAPTERS, {}),
    "sizes": (libraries.sizes, libraries.ADAPTERS, {}),
    "burst": (libraries.burst, libraries.ADAPTERS, {}),
    "resume": (libraries.resume, libraries.ADAPTERS, {}),
    "deletion": (libraries.deletion, libraries.ADAPTERS, {}),
    "deletion-512m": (libraries.deletion, libraries.ADAPTERS, SMALL_HEAP),
    "neighbour-512m": (libraries.neighbour, libraries.ADAPTERS, SMALL_HEAP),
    "restart": (libraries.restart, libraries.ADAPTERS, {}),
    "restart-single": (restart_single, libraries.BALANCING, {}),
    "restart-single-password": (libraries.with_password(restart_single), libraries.LOGGING_IN_AGAIN, {}),
    "restart-password": (libraries.with_password(libraries.restart), libraries.WITH_PASSWORD, SECURE),
    "restart-certificate": (libraries.with_certificate(libraries.restart), libraries.ADAPTERS, SECURE),
    "faults": (programs.faults, programs.PROGRAMS, {}),
}


class Case(Processes):
    def __init__(self, logs, cluster, scenario, client):
        super().__init__(logs / scenario / client)
        self.cluster, self.client, self.prefix = cluster, client, f"/{scenario}/{client}/"
        self.credentials = {}  # the variables for the adapters


def run(cases, program, logs):
    """Returns the results. Cases share a cluster until one fails or needs other options."""
    results, cluster, reusable_with = {}, None, None
    for scenario, client in cases:
        function, _, options = SCENARIOS[scenario]
        begun = time.monotonic()
        if options != reusable_with:
            if cluster:
                cluster.close()
            cluster = Cluster(logs, program, **options)
        with Case(logs, cluster, scenario, client) as case:
            try:
                if not cluster.members:
                    cluster.start(0, 1, 2)
                note = function(case) or ""
                cluster.await_health()
                result, reusable_with = "passed", options
            except Exception as error:
                (case.logs / "failure.log").write_text(f"{time.asctime()}\n{traceback.format_exc()}")
                result, reusable_with, note = "FAILED", None, " ".join(str(error).split())[:300]
        results[scenario, client] = result
        seconds = time.monotonic() - begun
        print(f"[{len(results)}/{len(cases)}] {result} {seconds:4.0f} s  {scenario}/{client}  {note}".rstrip())
    cluster.close()
    return results


def print_table(results):
    scenarios, clients = (list(dict.fromkeys(names)) for names in zip(*results))
    rows = [[scenario, *(results.get((scenario, client), "-") for client in clients)] for scenario in scenarios]
    widths = [max(map(len, scenarios)), *(max(len(client), 6) for client in clients)]
    for row in [], ["", *clients], *rows, []:
        print("  ".join(map(str.ljust, row, widths)).rstrip())


def main(program, logs, pattern, only_list):
    cases = [(scenario, client) for scenario, (_, clients, _) in SCENARIOS.items() for client in clients]
    try:
        cases = [case for case in cases if re.search(pattern, "/".join(case))]
    except re.error as error:
        sys.exit(f"applications: '{pattern}' is not a regular expression: {error}")
    if not cases:
        sys.exit(f"applications: no case matches '{pattern}'; see --list")
    if only_list:
        print(*map("/".join, cases), sep="\n")
        return
    print(f"Testing {program}; the logs are in {logs}")
    begun = time.monotonic()
    results = run(cases, program, Path(logs))
    print_table(results)
    failed = list(results.values()).count("FAILED")
    print(f"{len(cases)} cases, {failed} failed, in {time.monotonic() - begun:.0f} s")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # the other processes end with the namespaces
    main(*sys.argv[1:])
