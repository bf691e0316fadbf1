# SPDX-License-Identifier: Apache-2.0
"""The adapters for etcd3 and etcd3gw, which have similar APIs. libraries.py describes the commands."""

import base64
import importlib
import os
import sys
import threading
import time
from urllib.parse import urlsplit

name, url = sys.argv[1], urlsplit(sys.argv[2])
library = importlib.import_module(name)
settings = {"protocol": url.scheme} if name == "etcd3gw" else {}
if password := os.getenv("PASSWORD"):
    settings |= {"user": "root", "password": password}
if own := os.getenv("CERTIFICATE"):
    settings |= {"ca_cert": os.environ["CA"], "cert_cert": own + ".crt", "cert_key": own + ".key"}
    os.environ["REQUESTS_CA_BUNDLE"] = settings["ca_cert"]  # if set, it overrides ca_cert
client = library.client(url.hostname, url.port, **settings)
output = threading.Lock()


def say(*words):
    line = " ".join(word.decode() if isinstance(word, bytes) else str(word) for word in words)
    with output:
        print(line.replace("\n", " "), flush=True)


def watch_etcd3(prefix, **options):
    def report(response):
        if isinstance(response, Exception):
            say("interrupted", response)
            return
        for event in response.events:
            kind = "PUT" if isinstance(event, library.events.PutEvent) else "DELETE"
            say("event", event.mod_revision, kind, event.key, event.value, event.prev_value)

    client.add_watch_prefix_callback(prefix, report, **options)


def watch_etcd3gw(prefix, **options):
    def report():
        for event in events:
            pair, old = event["kv"], base64.b64decode(event.get("prev_kv", {}).get("value", ""))
            say("event", pair["mod_revision"], event.get("type", "PUT"), pair["key"], pair.get("value", ""), old)

    events, _ = client.watch_prefix(prefix, **options)
    threading.Thread(target=report).start()


def keep_alive(lease):
    while True:
        time.sleep(1)
        lease.refresh()


for line in sys.stdin:
    try:
        values = []
        match line[:-1].split(" "):
            case "put", key, value:
                client.put(key, value)
            case "get", prefix:
                values = [value for value, _ in client.get_prefix(prefix)]
            case "delete", prefix:
                client.delete_prefix(prefix)
            case "watch", prefix, revision, previous:
                watch = watch_etcd3 if name == "etcd3" else watch_etcd3gw
                watch(prefix, start_revision=int(revision), prev_kv=previous == "1")
            case "lease", key, ttl:
                lease = client.lease(int(ttl))
                client.put(key, key, lease=lease)
                threading.Thread(target=keep_alive, args=[lease]).start()
            case "revoke", _:
                lease.revoke()
            case "lock", key:
                lock = client.lock(key)
                while not lock.acquire():
                    time.sleep(0.2)
            case "unlock", _:
                assert lock.release(), "the lock was lost"
            case _:
                raise ValueError(f"unknown command {line}")
        say("ok", *values)
    except Exception as error:
        say("error", repr(error))
