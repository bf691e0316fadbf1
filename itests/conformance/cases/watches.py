# SPDX-License-Identifier: Apache-2.0
import base64
import re

from session import Group


def printed(value):
    """Returns a pattern for the end of an event with this value, in the formats simple, fields and json."""
    encoded = re.escape(base64.b64encode(value.encode()).decode())
    return f'\n{value}\n|"{value}"\n"Lease" : 0\n|"{encoded}"[^\n]*\n'


def finish(s, watches, keys, marker):
    """Writes a marker and stops each watch after it. Events are ordered, so no unexpected one is still on its way."""
    s.ctl("txn", stdin="\n" + "".join(f"put {key} {marker}\n" for key in keys) + "\n\n")
    for watch in watches:
        watch.until(printed(marker))
        watch.finish()


def live(s):
    *watches, everything = s.watching(
        "watch a", "watch p/ --prefix -w json", "watch a --prev-kv", "watch b d -w fields", "watch '' --prefix"
    )
    s.all("""
        put a 1
        put a 2
        put p/1 x
        put p/2 y
        put b 1
        put c 1
        put d 1
        del a
        del p/ --prefix
        put a 3
        """)
    s.ctl("txn", stdin="\nput a 4\nput p/1 q\nput p/3 r\ndel c\n\n\n")
    finish(s, [everything], ["zz"], "last")
    finish(s, watches, ["a", "b", "p/1"], "live")


def old(s):
    *watches, everything = s.watching(
        "watch a --rev=1",
        "watch a --rev=2 --prev-kv",
        "watch p/ --prefix --rev=2 -w json",
        "watch b d --rev=4 -w fields",
        "watch a --rev=8 --prev-kv -w json",
        "watch '' --prefix --rev=5",
    )
    for watch in (*watches, everything):
        watch.until(printed("live"))
    finish(s, [everything], ["zz"], "again")
    finish(s, watches, ["a", "b", "p/1"], "old")


def future(s):
    [watch] = s.watching(f"watch f --rev={s.revision() + 3}")
    for number in range(4):
        s.ctl(f"put f {number}")
    watch.until("f\n3\n")
    watch.finish()


def of_a_range_that_is_empty(s):
    s.background("watch z a").finish(None)
    s.background("watch z z").finish(None)


def interactive(s):
    [watch] = s.watching("watch -i", stdin="watch i\n")
    s.ctl("put i 1")
    watch.until("i\n1\n")
    watch.say("watch j --prefix --prev-kv\n")
    s.until_watchers(2)
    s.all("""
        put j1 1
        put j1 2
        """)
    watch.until("j1\n2\n")
    watch.say("progress\n")
    watch.until(r"(progress notify: \d+\n){2}")
    watch.say("watch a --rev=2\n")
    watch.until(printed("old"))
    s.until_watchers(3)
    watch.say("progress\n")
    watch.until(r"(progress notify: \d+\n){3}")
    finish(s, [watch], ["i"], "end")


def running_a_command(s):
    [watch] = s.watching("watch x -- sh -c 'env | grep ^ETCD_WATCH | sort'")
    s.ctl("put x 1")
    watch.until('VALUE="1"\n')
    s.ctl("del x")
    watch.until('VALUE=""\n')
    s.ctl("put x end")
    watch.until('VALUE="end"\n')
    watch.finish()


def leases_that_end(s):
    lease = s.lease(100)
    s.ctl(f"put leased/1 a --lease={lease}")
    s.ctl(f"put leased/2 b --lease={lease}")
    [watch] = s.watching("watch leased --prefix --prev-kv -w json")
    s.ctl(f"lease revoke {lease}")
    watch.until("bGVhc2VkLzI=")
    finish(s, [watch], ["leased/1"], "end")


def compacted(s):
    now = s.revision()
    s.ctl(f"compaction {now - 2}")
    s.background("watch a --rev=2").finish(None)
    s.background(f"watch a --rev={now - 3} -w json").finish(None)
    finish(s, s.watching(f"watch '' --prefix --rev={now - 2} --prev-kv"), ["a"], "compacted")
    s.ctl("watch")
    finish(s, s.watching("watch a b c"), ["a"], "end")


def progress(s):
    watch = s.background("watch n --progress-notify", until=f"progress notify: {s.revision()}\n")
    s.ctl("put n 1")
    watch.until(f"n\n1\n.*progress notify: {s.revision()}\n")
    watch.process.terminate()


GROUPS = [
    Group(
        "watch",
        live,
        old,
        future,
        of_a_range_that_is_empty,
        interactive,
        running_a_command,
        leases_that_end,
        compacted,
        progress,
        flags=["--watch-progress-notify-interval=1s"],
    )
]
