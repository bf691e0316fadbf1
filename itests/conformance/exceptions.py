# SPDX-License-Identifier: Apache-2.0
"""The allowed differences, each with a name and the reason. The etcd for this comparison has version 3.7."""

import re
from itertools import groupby


class Replaced:
    """A text that is replaced in every line of both transcripts."""

    def __init__(self, name, reason, pattern, replacement):
        self.name, self.reason = name, reason
        self.pattern, self.replacement = re.compile(pattern), replacement

    def apply(self, lines):
        return [self.pattern.sub(self.replacement, line) for line in lines]


class Dropped:
    """A line that is omitted from both transcripts."""

    def __init__(self, name, reason, pattern):
        self.name, self.reason, self.pattern = name, reason, re.compile(pattern)

    def apply(self, lines):
        return [line for line in lines if not self.pattern.search(line)]


class Unasked:
    """A request whose responses are not compared."""

    def __init__(self, name, reason, request):
        self.name, self.reason, self.request = name, reason, re.compile(request)

    def apply(self, lines):
        kept, asked = [], True
        for line in lines:
            if line.startswith("$ "):
                asked = not self.request.search(line)
            if asked:
                kept.append(line)
        return kept


class Sorted:
    """Words or consecutive lines without a defined order."""

    def __init__(self, name, reason, words=None, lines=None):
        self.name, self.reason = name, reason
        self.words, self.lines = words and re.compile(words), lines and re.compile(lines)

    def apply(self, lines):
        if self.words:
            return [self.words.sub(lambda found: " ".join(sorted(found.group().split(" "))), line) for line in lines]
        runs = groupby(lines, key=lambda line: bool(self.lines.search(line)))
        return [line for matched, run in runs for line in (sorted(run) if matched else run)]


NO_PASSWORD = "auth: authentication failed, password was given for no password user"
WRONG_PASSWORD = "etcdserver: authentication failed, invalid user ID or password"

EXCEPTIONS = [
    Replaced("size", "engines store differently", r'("?[dD][bB]_?[sS]ize(_?[iI]n_?[uU]se)?"?\s?: ?)"?\d+"?', r"\1SIZE"),
    Replaced("size-in-words", "engines store differently", r"\b\d+(\.\d+)? [kMG]?B\b", "SIZE"),
    Replaced("size-not-in-use", "engines store differently", r"\b\d+%", "SHARE"),
    Replaced("table-width", "the replaced texts had a different width", r"(?<=[│├┌└┬┼┴┤]) +| +(?=│)|─+", ""),
    Replaced("alarm-text", "Go's protobuf prints one or two spaces, by chance", r" +(?=alarm:NOSPACE)", " "),
    Replaced(
        "no-password",
        "etcd's error reveals that a user exists; Kvorum gives that of a wrong password",
        r"(?<=Error: )rpc error: code = Unknown desc = " + NO_PASSWORD,
        WRONG_PASSWORD,
    ),
    Replaced("no-password-warning", "the same", "Unknown desc = " + NO_PASSWORD, "InvalidArgument desc = " + WRONG_PASSWORD),
    Sorted("attached-keys", "a lease's keys are a set", words=r"(?<=attached keys\(\[)[^]]+"),
    Sorted("checks", "health checks are a set", lines=r"^\[[+-]\]"),
    Replaced("index-of-users", "etcd also sends reads of users and roles through its log", r"(?<=true, false, 2, )\d{2,}, \d{2,}(?=, , , false$)", "INDEX"),
    Dropped("runtime-series", "metrics of the Go runtime and the JVM", r"^(# )?(go|jvm)_"),
    Dropped("own-series", "additional metrics of Kvorum", r"^(# )?kvorum_"),
    Dropped("own-version", "/version also has the version and the commit of Kvorum", r'^ "kvorum(Commit)?": '),
    Dropped("interrupted", "a warning at the end of the client, printed only if there is time", r'"level":"warn".* = context canceled"'),
]
