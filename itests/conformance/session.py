# SPDX-License-Identifier: Apache-2.0
"""One server, its client, and the transcript."""

import http.client
import json
import os
import re
import shlex
import signal
import subprocess
import time
import urllib.request

LEASE_IN_TEXT = re.compile(r"lease ([0-9a-f]{15,16})\b")
LEASE_IN_KEY = re.compile(r"(?<=[a-z0-9]/)([0-9a-f]{10,16})\b")
ALWAYS = [
    (re.compile(r'"ts":"[^"]*"'), '"ts":TIME'),
    (re.compile(r"etcd-endpoints://0x[0-9a-f]+"), "etcd-endpoints://POINTER"),
    (re.compile(r"\b0x[0-9a-f]{9,12}\b"), "POINTER"),
    (re.compile(r"LocalAddr: '127.0.0.1:[0-9]+'"), "LocalAddr: LOCAL"),
    (re.compile(r'(took[:=" ]+|│ +|[Tt]ook" : )"?[0-9.]+(ns|µs|ms|s)"?(?=\W|$)'), r"\1TIME"),
]
IGNORED_HEADERS = {"date", "content-length", "transfer-encoding"}
REMAINING_TTL = [
    re.compile(r"(?P<before>TTL\((?P<granted>\d+)s\), remaining\()(?P<left>\d+)"),
    re.compile(r'(?P<before>"ttl"[ :"]+)(?P<left>\d+)(?=[",\s]+granted-?ttl"[ :"]+(?P<granted>\d+))', re.I),
]
TIMEOUT_SECONDS = 60


def wait_for(condition, describe):
    """Polls a condition. A timeout ends the run: in a transcript, it would be equal if it happened on both sides."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if deadline < time.monotonic():
            raise TimeoutError(f"waited {TIMEOUT_SECONDS} s for {describe()}")
        time.sleep(0.05)


class Group:
    """Cases that run one after the other on a new server."""

    def __init__(self, name, *cases, flags=()):
        self.name = name
        self.cases = cases
        self.flags = list(flags)


class Background:
    """A client command that runs in the background."""

    def __init__(self, session, shown, argv, stdin):
        self.session = session
        self.shown = shown
        self.path = os.path.join(session.directory, f"out{session.next_file()}")
        self.output = open(self.path, "wb")
        self.process = subprocess.Popen(
            argv,
            stdin=subprocess.PIPE,
            stdout=self.output,
            stderr=subprocess.STDOUT,
            env=session.environment,
            # A build in the background of a script ignores SIGINT, and the client would inherit that.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        session.backgrounds.append(self.process)
        self.say(stdin)

    def say(self, text):
        if text:
            self.process.stdin.write(text.encode())
            self.process.stdin.flush()

    def text(self):
        with open(self.path, "rb") as file:
            return file.read().decode("utf-8", "replace")

    def wait_for(self, condition, what):
        wait_for(condition, lambda: f"{what} of {self.process.args} on {self.session.binary}; output:\n{self.text()}")

    def until(self, pattern):
        """Waits until the output matches."""
        self.wait_for(lambda: re.search(pattern, self.text(), re.S), f"the output {pattern!r}")

    def finish(self, how=signal.SIGINT):
        """Stops the command (how=None: waits until it ends) and shows its output."""
        if how is not None and self.process.poll() is None:
            self.process.send_signal(how)
        self.wait_for(lambda: self.process.poll() is not None, "the exit")
        self.output.close()
        self.process.stdin.close()
        self.session.show(self.shown, self.text(), self.process.returncode if how is None else 0)


class Session:
    def __init__(self, binary, etcdctl, port, directory, flags, observer=None):
        """The observer is a client for commands that are not shown; by default the same one."""
        self.binary = os.path.realpath(binary)
        self.etcdctl = os.path.realpath(etcdctl)
        self.observer = os.path.realpath(observer or etcdctl)
        self.port = port
        self.directory = directory
        self.work = os.path.join(directory, "work")
        os.mkdir(self.work)
        self.environment = {k: v for k, v in os.environ.items() if not k.startswith("ETCD")}
        self.flags = [self.spelled(flag) for flag in flags]
        self.transcript = []
        self.lines = None
        self.leases = {}
        self.files = 0
        self.backgrounds = []
        self.endpoint = f"127.0.0.1:{port}"
        self.client_flags = []
        self.observer_flags = []

    # --- the server

    def spelled(self, flag):
        """Returns the name of a flag for this server: some flags of 3.7 are experimental in 3.5."""
        name = flag.lstrip("-").split("=")[0]
        known = subprocess.run([self.binary, "--help"], capture_output=True, env=self.environment).stdout.decode()
        return f"--experimental-{flag[2:]}" if f"experimental-{name}" in known else flag

    def __enter__(self):
        client, peer = f"http://{self.endpoint}", f"http://127.0.0.1:{self.port + 1}"
        self.argv = [self.binary, "--name", "m1", "--data-dir", os.path.join(self.directory, "data")]
        self.argv += ["--listen-client-urls", client, "--advertise-client-urls", client]
        self.argv += ["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer]
        self.argv += ["--initial-cluster", f"m1={peer}", "--initial-cluster-token", "conformance"]
        self.argv += ["--cors", "*"]  # the default of etcd, but not of Kvorum
        self.argv += ["--initial-cluster-state", "new", *self.flags]
        self.start()
        return self

    def start(self):
        self.log = open(os.path.join(self.directory, "log"), "ab")
        self.server = subprocess.Popen(
            self.argv, stdin=subprocess.DEVNULL, stdout=self.log, stderr=subprocess.STDOUT, env=self.environment
        )
        deadline = time.monotonic() + 300
        while time.monotonic() < deadline:
            status = self.observe(["endpoint", "status", "-w", "json"])
            if status.returncode == 0 and self.settled(json.loads(status.stdout)[0]["Status"]):
                return
            if self.server.poll() is not None:
                break
            time.sleep(0.1)
        self.stop()
        with open(self.log.name, errors="replace") as log:
            raise SystemExit(f"{self.binary} did not start:\n{log.read()[-2000:]}")

    @staticmethod
    def settled(status):
        """A new server writes the cluster version last, at index 4. After it has applied that, it updates its store."""
        major_minor = status["version"].rsplit(".", 1)[0]
        updated = status.get("storageVersion") == f"{major_minor}.0"
        return status.get("leader") and status.get("raftIndex", 0) >= 4 and updated

    def stop(self):
        self.server.terminate()
        try:
            self.server.wait(TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            self.server.kill()
            self.server.wait()
        self.log.close()

    def restart(self):
        self.stop()
        self.start()

    def __exit__(self, *_):
        for process in self.backgrounds:
            process.kill()
        self.stop()

    # --- the transcript

    def begin(self, case):
        self.began = time.monotonic()
        self.lines = []
        self.transcript.append((case, self.lines))

    def end(self):
        self.lines[:] = [self.symbolic(line) for line in self.lines]

    def show(self, command, text, status=0):
        self.lines.append("$ " + command)
        for found in LEASE_IN_TEXT.findall(text) + LEASE_IN_KEY.findall(text):
            self.lease_named(int(found, 16))
        self.lines += self.without_remaining_ttl(text).splitlines()
        if status:
            self.lines.append(f"exit {status}")

    def without_remaining_ttl(self, text):
        """Replaces each remaining TTL that is possible for a lease of this case. The server rounds it down."""

        def replace(found):
            used = int(found["granted"]) - int(found["left"])
            return found["before"] + "REMAINING" if 1 <= used <= 1 + time.monotonic() - self.began else found[0]

        for pattern in REMAINING_TTL:
            text = pattern.sub(replace, text)
        return text

    def lease_named(self, number):
        return self.leases.setdefault(number, f"LEASE{len(self.leases) + 1}")

    def symbolic(self, line):
        for number, name in self.leases.items():
            if number > 1 << 32:
                line = re.sub(rf"\b{number:016x}\b|\b{number:x}\b|\b{number}\b", name, line)
        for pattern, replacement in ALWAYS:
            line = pattern.sub(replacement, line)
        return line

    # --- the client

    def next_file(self):
        self.files += 1
        return self.files

    def client(self, words):
        return [self.etcdctl, "--endpoints", self.endpoint, *self.client_flags, *words]

    def run(self, words, stdin=b"", seconds=30):
        return subprocess.run(
            self.client(words),
            input=stdin,
            capture_output=True,
            env=self.environment,
            cwd=self.work,
            timeout=seconds,
        )

    def observe(self, words):
        return subprocess.run(
            [self.observer, "--endpoints", self.endpoint, *self.client_flags, *self.observer_flags, *words],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            env=self.environment,
            timeout=30,
        )

    def ctl(self, line, stdin="", binary=False):
        """Runs etcdctl and shows standard output, standard error and the exit status. Returns the output."""
        words = shlex.split(line) if isinstance(line, str) else line
        shown = line if isinstance(line, str) else " ".join(w if len(w) < 100 else f"<{len(w)} bytes>" for w in line)
        first = next((typed for typed in stdin.splitlines() if typed), "")
        shown += f" <<< {first}" if first and len(first) < 60 else ""
        try:
            done = self.run(words, stdin.encode())
        except subprocess.TimeoutExpired:
            self.show(shown, "no answer within 30 s", "none")
            return ""
        out = done.stdout.hex() if binary else done.stdout.decode("utf-8", "backslashreplace")
        err = done.stderr.decode("utf-8", "replace")
        self.show(shown, out + "".join("! " + line + "\n" for line in err.splitlines()), done.returncode)
        return out

    def run_shell(self, line, shown=None):
        """Runs a shell command in the session's folder and shows its output."""
        done = subprocess.run(line, shell=True, capture_output=True, env=self.environment, cwd=self.work, timeout=30)
        err = done.stderr.decode("utf-8", "replace")
        out = done.stdout.decode("utf-8", "backslashreplace")
        self.show(shown or line, out + "".join("! " + line + "\n" for line in err.splitlines()), done.returncode)

    def all(self, lines):
        for line in lines.strip().splitlines():
            self.ctl(line.strip())

    def background(self, line, stdin="", until=None):
        background = Background(self, line, self.client(shlex.split(line)), stdin)
        if until:
            background.until(until)
        return background

    def watching(self, *lines, stdin=""):
        """Starts commands that create one watcher each, and waits for these. No other watch may be running."""
        self.until_watchers(0)
        commands = [self.background(line, stdin) for line in lines]
        self.until_watchers(len(lines))
        return commands

    def until_watchers(self, count):
        """Waits until the server has this number of watchers, and all are synced."""
        lines = {f"etcd_debugging_mvcc_watcher_total {count}", "etcd_debugging_mvcc_slow_watcher_total 0"}
        wait_for(lambda: lines <= set(self.page("/metrics").splitlines()), lambda: f"{lines} on {self.binary}")

    def revision(self):
        return json.loads(self.observe(["get", "none", "-w", "json"]).stdout)["header"]["revision"]

    def lease(self, ttl):
        """Grants a lease and returns its id in hex, as the command line needs it."""
        return self.granted(f"lease grant {ttl}")

    def lease_of(self, user):
        """Grants a lease to a user, given as a flag."""
        return self.granted(f"{user} lease grant 500")

    def granted(self, line):
        found = LEASE_IN_TEXT.search(self.ctl(line))
        return found.group(1) if found else "0"

    # --- HTTP

    def http(self, method, path, body=None, headers=(), silent=None):
        """Sends one request and shows status, headers and body without the silent field. Returns the parsed body."""
        data = body if body is None or isinstance(body, str) else json.dumps(body)
        self.lines.append(f"$ curl -X {method} {path}" + (f" -d {data if len(data) < 300 else len(data)}" if data else ""))
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)
        try:
            connection.request(method, path, data, dict(headers))
            answer = connection.getresponse()
            text = answer.read().decode("utf-8", "replace")
            self.head(answer)
            return self.body(text, silent)
        except OSError as failure:
            self.lines.append(f"failed: {failure}")
            return {}
        except http.client.HTTPException as failure:
            self.lines.append(f"not HTTP: {failure!r}")
            return {}
        finally:
            connection.close()

    def head(self, answer):
        self.lines.append(f"{answer.status} {answer.reason}")
        for name, value in sorted((k.lower(), v) for k, v in answer.getheaders()):
            if name not in IGNORED_HEADERS:
                self.lines.append(f"{name}: {value}")

    def body(self, text, silent=None):
        try:
            parsed = json.loads(text)
        except ValueError:
            self.lines += text.splitlines()
            return text
        if silent and isinstance(parsed, dict):
            parsed[silent] = "" if silent in parsed else "missing"
        if isinstance(parsed, dict) and str(parsed.get("ID", "")).isdigit() and "TTL" in parsed:
            self.lease_named(int(parsed["ID"]))
        self.lines += self.without_remaining_ttl(json.dumps(parsed, indent=1, sort_keys=True)).splitlines()
        return parsed

    def stream(self, path, body, lines, meanwhile=None):
        """Posts to a stream and shows its first lines. Calls meanwhile after the first line."""
        self.lines.append(f"$ curl -N {path} -d {body}")
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)
        try:
            connection.request("POST", path, body)
            answer = connection.getresponse()
            self.head(answer)
            for number in range(lines):
                self.body(answer.readline().decode())
                if number == 0 and meanwhile:
                    meanwhile()
        except OSError as failure:
            self.lines.append(f"failed: {failure}")
        finally:
            connection.close()

    def page(self, path):
        with urllib.request.urlopen(f"http://{self.endpoint}{path}", timeout=TIMEOUT_SECONDS) as answer:
            return answer.read().decode()
