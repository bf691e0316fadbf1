# SPDX-License-Identifier: Apache-2.0
"""The allowed differences between kvorumctl and etcdctl 3.7.1, each with a name and the reason."""

import re

from exceptions import Dropped, Replaced, Sorted, Unasked


class OwnErrors:
    """Errors and warnings of the client itself. Only their exit codes are compared, not their texts."""

    name, reason = "own-errors", "kvorumctl has its own sentences; errors of servers are the same"
    start = re.compile(
        r"! (Error: (?!etcdserver: |rpc error: |context )|Warning: |Invalid command"
        r"|.*(conflicting environment variable|are mutually exclusive))"
    )

    def apply(self, lines):
        kept, own = [], False
        for line in lines:
            own = line.startswith("! ") and (own or bool(self.start.match(line)))
            if not own:
                kept.append(line)
        return kept


EXCEPTIONS = [
    OwnErrors(),
    Replaced("name", "each client has its own name", r"\bkvorumctl\b", "etcdctl"),
    Dropped("own-version", "kvorumctl also prints the version of Kvorum", r"^Kvorum version: "),
    Replaced("caller", "lines of other sources", r'"caller":"[^"]*"', '"caller":CALLER'),
    Replaced("target", "a memory address, different in every run", r'"target":"etcd-endpoints://POINTER/', '"target":"etcd-endpoints:///'),
    Replaced("size", "the size differs between runs", r"\b[1-3][0-9] kB\b", "SIZE"),
    Unasked("health-table", "the column width depends on the duration", r"endpoint health -w table"),
    Unasked("api", "kvorumctl accepts ETCDCTL_API=3 without a warning, as etcdctl before 3.6", r"^\$ ETCDCTL_API=3"),
    Unasked("panic", "etcdctl panics", r'^\$ txn <<< (lease|mod\("a"\) ~)'),
    Replaced("stack", "a Go stack trace", r',"stacktrace":"[^"]*"', ""),
    Replaced("logger", "a different name with the same meaning", r'"logger":"client"(?=.*retrying)', '"logger":"etcd-client"'),
    Replaced("peer", "kvorumctl's client does not report it", r'"peer":"[^"]*",', ""),
    Replaced("no-connection", "kvorumctl adds the reason", r"(?<=context deadline exceeded): \S+: dial tcp \S+ connect: connection refused( \(see --endpoints\))?", ""),
    Sorted("attached-keys", "a lease's keys are a set", words=r"(?<=attached keys\(\[)[^]]+"),
    Dropped("interrupted", "a warning at the end of the client, printed only if there is time", r'"level":"warn".* = context canceled"'),
]
