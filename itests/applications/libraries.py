# SPDX-License-Identifier: Apache-2.0
"""The scenarios for all client libraries.

An adapter gets the URLs of members as arguments. It reads one command per line, and responds with "ok [VALUE...]" or
"error TEXT":

    put KEY VALUE, get PREFIX, delete PREFIX
    lease KEY TTL, revoke KEY         puts the key as its own value, with a lease that the client keeps alive
    lock NAME, unlock NAME
    watch PREFIX REVISION PREVIOUS    responds when the watch is created; PREVIOUS is 1 for previous values
    connect -                         only Go: later commands use a new connection

A watch prints "event REVISION PUT|DELETE KEY VALUE PREVIOUS", and "interrupted TEXT" for an error.

With the variable PASSWORD, an adapter logs in as root. With CERTIFICATE, it uses TLS with the files CERTIFICATE.crt and
CERTIFICATE.key, and trusts the file CA.
"""

import os
import random
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from itertools import batched
from queue import Empty, Queue
from subprocess import PIPE
from threading import Thread

from cluster import PASSWORD, TIMEOUT, URLS, encode, kill, until

ADAPTERS = {
    "go": ["go/adapter"],
    "jetcd": ["java", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", "java:java/*", "Adapter"],
    "python-etcd3": ["python3", "python/adapter.py", "etcd3"],
    "etcd3gw": ["python3", "python/adapter.py", "etcd3gw"],
    "node-etcd3": ["node", "node/adapter.js"],
}
# These use all members, and resume watches and keep-alives. The others use only the first member.
BALANCING = ["go", "jetcd", "node-etcd3"]
# These can log in. python-etcd3 needs TLS for that.
WITH_PASSWORD = [*BALANCING, "python-etcd3"]
# These log in again for a watch, so they can use simple tokens, which end with their member.
LOGGING_IN_AGAIN = ["go", "jetcd"]
# The others refuse a message of more than 4 MiB, also from etcd.
UNLIMITED = {"go", "etcd3gw"}

# The sizes at which a member handles a message differently, in KiB. The scenarios name the larger ones.
THRESHOLDS = [
    2,  # SocketReads
    4,  # GatheringOutput, GatewayCall, OutputPool
    16,  # HTTP/2 frames, StreamCall, LargeDelivery
    32,  # ConnectionMemory, Http2Stream
    64,  # HTTP/2 windows, WatchRpcService, JsonStream, PacedMessage, MvccStoreFactory
    128,  # LoopBuffers
    192,  # FrameWriter
    256,  # StreamCall, ResponseBuffers, RowPairs
    512,  # UnaryCall
    1024,  # UnaryCall, Http2Connection
]


class Client:
    """The process of an adapter."""

    def __init__(self, case, library=None, urls=None):
        library, self.cluster = library or case.client, case.cluster
        command, variables = ADAPTERS[library] + (urls or case.cluster.urls), os.environ | case.credentials
        self.process = case.spawn(library, command, stdin=PIPE, stdout=PIPE, text=True, env=variables)
        self.responses, self.events = Queue(), Queue()
        self.seconds_per_event = 0
        self.revision = 0
        Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            kind, _, text = line[:-1].partition(" ")
            (self.events if kind in ("event", "interrupted") else self.responses).put((kind, text))
            if self.seconds_per_event:
                time.sleep(self.seconds_per_event)  # the full pipe blocks the listener in the adapter
        for queue in self.responses, self.events:
            queue.put(("exited", "see the log of the adapter"))

    def send(self, *words):
        print(*words, file=self.process.stdin, flush=True)

    def response(self, what):
        kind, text = take(self.responses, f"response to {what}")
        assert kind == "ok", f"{what}: {kind}: {text}"
        return text

    def __call__(self, command, key, *arguments):
        self.send(command, key, *arguments)
        return self.response(f"{command} {key}")

    def watch(self, prefix, revision=0, previous=False):
        # A linearizable read through each member, so that none of them sends earlier writes as events.
        for member in range(3):
            self.cluster.call("kv/range", member, key=encode(prefix))
        self("watch", prefix, revision, int(previous))
        return self

    def event(self, what, may_reconnect=False):
        kind, text, deadline = None, "", time.monotonic() + TIMEOUT
        while kind is None or (kind == "interrupted" and may_reconnect and time.monotonic() < deadline):
            kind, text = take(self.events, f"event {what}" + (text and f' after "{text}"'))
        assert kind == "event", f"the watch failed before {what}: {kind}: {text}"
        revision, *event = text.split(" ")
        assert int(revision) >= self.revision, f"revision {revision} came after {self.revision}"
        self.revision = int(revision)
        return event

    def expect(self, kind, key, value="", previous=""):
        expected = [kind, key, value, previous]
        event = self.event(describe(*expected))
        assert event == expected, f"expected {describe(*expected)}, but got {describe(*event)}"

    def expect_puts(self, pairs):
        for key, value in pairs:
            self.expect("PUT", key, value)


def take(queue, what):
    try:
        return queue.get(timeout=TIMEOUT)
    except Empty:
        raise AssertionError(f"no {what} in {TIMEOUT} s") from None


def describe(kind, key, value, previous):
    return f"{kind} {key} ({len(value)} bytes, previously {len(previous)})"


def text(size):
    return random.randbytes(size // 2 + 1).hex()[:size]


def generate(prefix, count, size):
    return [(f"{prefix}{count}x{size}/{index:05}", text(size)) for index in range(count)]


def put_concurrently(cluster, pairs):
    """Returns the pairs in the order of their revisions."""
    with ThreadPoolExecutor(4) as pool:
        return [pair for _, pair in sorted(pool.map(lambda pair: (cluster.put([pair]), pair), pairs))]


def lease(case):
    """The lease of a killed client expires. An older one, which is kept alive, lasts until it is revoked."""
    kept, lost = case.prefix + "kept", case.prefix + "lost"
    survivor, victim = Client(case).watch(case.prefix), Client(case)
    for client, key, ttl in (survivor, kept, 9), (victim, lost, 10):
        client("lease", key, ttl)
        survivor.expect("PUT", key, key)
    kill(victim.process)
    survivor.expect("DELETE", lost)
    assert survivor("get", case.prefix) == kept, "the lease expired despite its keep-alives"
    survivor("revoke", kept)
    survivor.expect("DELETE", kept)


def lock(case):
    """Two clients pass a lock back and forth."""
    holder, waiter = Client(case), Client(case, urls=URLS[::-1])
    waiter("get", case.prefix)  # waits for its startup
    holder("lock", case.prefix)
    for _ in range(2):
        waiter.send("lock", case.prefix)
        time.sleep(1)
        assert waiter.responses.empty(), f"a client did not wait for the lock: {waiter.responses.get()}"
        holder("unlock", case.prefix)
        waiter.response("lock")
        holder, waiter = waiter, holder


def sizes(case):
    """Puts, reads and watches values on both sides of each threshold, also in Base64, and up to the request limit."""
    client, second = Client(case).watch(case.prefix), Client(case).watch(case.prefix, previous=True)
    edges = {kib * unit + offset for kib in THRESHOLDS for unit in (768, 1024) for offset in (-400, 1)}
    key, previous = case.prefix + "key", ""
    for size in [1, *sorted(edges), 1_570_000, 1_570_000, 1]:
        value = text(size)
        client("put", key, value)
        assert client("get", key) == value, f"a value of {size} bytes has changed"
        client.expect("PUT", key, value)
        second.expect("PUT", key, value, previous)
        previous = value


def burst(case):
    """Bursts reach a slow and a paused watcher. etcd merges revisions only for a watcher that is over 128 behind."""
    slow, paused = Client(case).watch(case.prefix), Client(case).watch(case.prefix)
    for count, size, seconds in (20, 1_000_000, 0.2), (100, 100_000, 0.01), (300, 100, 0):
        slow.seconds_per_event = seconds
        paused.process.suspend()
        pairs = put_concurrently(case.cluster, generate(case.prefix, count, size))
        paused.process.resume()
        slow.expect_puts(pairs)
        paused.expect_puts(pairs)


def resume(case):
    """Watches start in the past, on both sides of the 1,000 events and 2 MiB of CatchUp, and become live."""
    client = Client(case)
    backlogs = [(3, 100), (1100, 100), (6, 300_000), (12, 300_000)] + [(10, 1_000_000)] * (case.client in UNLIMITED)
    for count, size in backlogs:
        prefix = f"{case.prefix}{count}/"
        revision = case.cluster.put([(prefix, "seen")])
        pairs = put_concurrently(case.cluster, generate(prefix, count, size))
        client.watch(prefix, revision + 1)
        client("put", prefix, "live")
        client.expect_puts([*pairs, (prefix, "live")])


def deletion(case):
    """Reads many keys, and deletes them in one revision: around the 1,000 events, 4 MiB and 8 MiB of LoopWatchHub."""
    client, second = Client(case).watch(case.prefix), Client(case).watch(case.prefix, previous=True)
    shapes = [(100, 10), (1000, 10), (10_000, 100), (350, 10_000)] + [(1001, 10_000)] * (case.client in UNLIMITED)
    for count, size in shapes:
        pairs = generate(case.prefix, count, size)
        for batch in batched(pairs, 128):
            case.cluster.put(batch)
            client.expect_puts(batch)
            second.expect_puts(batch)
        assert client("get", case.prefix).split() == [value for _, value in pairs], f"wrong range of {count} keys"
        client("delete", case.prefix)
        for key, value in pairs:
            client.expect("DELETE", key)
            second.expect("DELETE", key, previous=value)


def neighbour(case):
    """A client is not delayed by 500 frozen connections to its member, each with an unread event of 300 kB."""
    own, other = case.prefix + "own", case.prefix + "other"
    client, frozen = Client(case, urls=URLS[:1]).watch(own), Client(case, "go", URLS[:1])
    for _ in range(500):
        frozen("connect", "-")
        frozen("watch", other, 0, 0)
    frozen.process.suspend()
    case.cluster.put([(other, text(300_000))])
    longest = 0
    for key, value in generate(own, 10, 100):
        time.sleep(0.2)
        begun = time.monotonic()
        client("put", key, value)
        client.expect("PUT", key, value)
        longest = max(longest, time.monotonic() - begun)
    note = f"a put and its event took up to {longest:.1f} s"
    # On an overloaded machine, etcd also needs more than 8 s.
    assert longest < max(8, 2 * os.getloadavg()[0] / os.cpu_count()), note
    return note


def with_password(scenario):
    def run(case):
        case.credentials = {"PASSWORD": PASSWORD} | case.cluster.certificate("anonymous")
        with case.cluster.authentication():
            return scenario(case)

    return run


def with_certificate(scenario):
    """The certificate names the user. The gateway, which etcd3gw uses, does not support that."""

    def run(case):
        case.credentials = case.cluster.certificate("root")
        with nullcontext() if case.client == "etcd3gw" else case.cluster.authentication():
            return scenario(case)

    return run


def restart(case, single=False):
    """During a rolling restart, a put may fail. No acknowledged put is lost, and the watcher gets each event once.

    With single, the clients know only the first member, which restarts three times.
    """
    cluster, prefix, leased = case.cluster, case.prefix + "keys/", case.prefix + "leased"
    balancing = case.client in BALANCING
    urls = cluster.urls[:1] if single else cluster.urls
    writer, watcher = Client(case, urls=urls), Client(case, urls=urls).watch(prefix)
    acknowledged, errors, seen = [], [], Counter()

    def put():
        key = f"{prefix}{len(acknowledged) + len(errors)}"
        writer.send("put", key, "value")
        kind, error = take(writer.responses, f"response to put {key}")
        if kind == "ok":
            acknowledged.append(key)
        else:
            errors.append(error)
        time.sleep(0.05)
        return kind == "ok"

    def put_during(action, member):
        with ThreadPoolExecutor() as pool:
            future = pool.submit(action, member)
            while not future.done():
                put()
            future.result()

    def settle():
        deadline = time.monotonic() + TIMEOUT
        while not all(put() for _ in range(5)):
            assert time.monotonic() < deadline, f"puts still fail after {TIMEOUT} s: {errors[-1]}"
        while acknowledged[-1] not in seen:
            seen[watcher.event(f"PUT {acknowledged[-1]}", may_reconnect=True)[1]] += 1

    def stop_and_start(member):
        cluster.stop(member)
        cluster.start(member)

    settle()
    if balancing:
        writer("lease", leased, 60 if single else 30)
    for member in range(3):
        if single:
            put_during(stop_and_start, 0)  # a put may wait until the member is back
            settle()
            continue
        disconnected = member == 0 and not balancing
        put_during(cluster.stop, member)
        if disconnected:
            kill(watcher.process)
        else:
            settle()
        put_during(cluster.start, member)
        if disconnected:
            watcher = Client(case).watch(prefix, watcher.revision + 1)
        settle()

    # A library may repeat a put, and a put that fails may be applied.
    stored = Counter({key: int(pair["version"]) for key, pair in cluster.get(prefix).items()})
    assert set(acknowledged) <= set(stored), f"lost puts: {set(acknowledged) - set(stored)}"
    assert seen == stored, f"missing events: {list(stored - seen)}; extra events: {list(seen - stored)}"
    if balancing:
        await_keep_alive(cluster, leased)
    return f"{len(errors)} of {len(acknowledged) + len(errors)} puts failed"


def await_keep_alive(cluster, key):
    pair, ttls = cluster.get(key).get(key), []
    assert pair, "the lease has expired"

    def renewed():
        ttls.append(int(cluster.call("lease/timetolive", ID=pair["lease"])["TTL"]))
        return ttls[-1] > min(ttls)

    until("a keep-alive", renewed, TIMEOUT)
