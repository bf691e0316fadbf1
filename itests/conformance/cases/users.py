# SPDX-License-Identifier: Apache-2.0
"""Users, roles, permissions and logins."""

from session import Group

ROOT = "--user root:r"
ALICE = "--user alice:a"
BOB = "--user bob:b"


def users_and_roles(s):
    s.all("""
        auth status
        auth status -w json
        auth enable
        auth disable
        user list
        role list
        user add root:r
        user add alice:a
        user add alice:a
        user add carol:c -w json
        user add :x
        user add dora --no-password
        user get alice
        user get alice -w json
        user get nobody
        user list
        user list -w json
        user grant-role alice reader
        role add reader
        role add reader
        role add writer -w json
        role add ''
        role get nothing
        role get reader
        user grant-role alice reader
        user grant-role alice reader
        user grant-role nobody reader
        user revoke-role alice writer
        user revoke-role nobody writer
        user get alice --detail
        user delete carol
        user delete carol
        user delete nobody -w json
        role delete nothing
        role delete writer -w json
        role list
        auth status
        """)
    s.ctl("user add eve --interactive=false", stdin="secret\n")
    s.ctl("user passwd eve --interactive=false", stdin="other\n")
    s.ctl("user passwd nobody --interactive=false", stdin="other\n")
    s.ctl("user passwd dora --interactive=false", stdin="other\n")
    s.ctl("user add long --interactive=false", stdin="x" * 72 + "\n")
    s.ctl("user add longer --interactive=false", stdin="x" * 73 + "\n")
    s.ctl("user add empty --interactive=false", stdin="\n")


def permissions_of_roles(s):
    s.all("""
        role grant-permission reader read conf/ --prefix
        role grant-permission reader read a c
        role grant-permission reader read a c
        role grant-permission reader readwrite a c
        role grant-permission reader write b d
        role grant-permission reader read x --from-key
        role grant-permission reader read x --prefix --from-key
        role grant-permission reader read z a
        role grant-permission reader read a a
        role grant-permission reader read '' --prefix
        role grant-permission reader read ''
        role grant-permission nothing read a
        role grant-permission reader nonsense a
        role grant-permission reader
        role get reader
        role get reader -w json
        role get root
        role revoke-permission reader a c
        role revoke-permission reader a c
        role revoke-permission reader a
        role revoke-permission reader conf/ --prefix
        role revoke-permission reader x --from-key
        role revoke-permission reader '' --prefix
        role revoke-permission reader ''
        role revoke-permission nothing a
        role get reader
        role revoke-permission reader b d
        role get reader
        """)


def enabling(s):
    s.all(f"""
        put a1 1
        put b1 1
        put c1 1
        role grant-permission reader read b
        role grant-permission reader readwrite a b
        role add conf
        role grant-permission conf readwrite conf/ --prefix
        user add bob:b
        user grant-role bob conf
        auth enable
        user grant-role root root
        auth enable
        auth enable
        {ROOT} auth enable
        auth status
        {ALICE} auth status
        {ROOT} auth status -w json
        """)


def refused_callers(s):
    s.all(f"""
        get a1
        put a1 2
        del a1
        user list
        user get alice
        member list
        endpoint health
        lease grant 100
        lease list
        compaction 2
        defrag
        alarm list
        --user alice:wrong get a1
        --user nobody:a get a1
        --user alice: get a1
        --user alice --password a get a1
        --user dora:x get a1
        {ALICE} user list
        {ALICE} user get alice
        {ALICE} user get bob
        {ALICE} role get reader
        {ALICE} role get conf
        {ALICE} role list
        {ALICE} user add x:x
        {ALICE} user passwd alice --interactive=false
        {ALICE} role add x
        {ALICE} auth disable
        {ALICE} member list
        {ALICE} member add x --peer-urls=http://127.0.0.1:1
        {ALICE} member remove 1
        {ALICE} endpoint status
        {ALICE} endpoint hashkv
        {ALICE} endpoint health
        {ALICE} alarm list
        {ALICE} alarm disarm
        {ALICE} defrag
        {ALICE} compaction 2
        {ALICE} snapshot save file
        {ALICE} move-leader 1
        """)


def keys(s):
    s.all(f"""
        {ALICE} get a1
        {ALICE} get a a5
        {ALICE} get a b
        {ALICE} get a bb
        {ALICE} get a --prefix
        {ALICE} get b
        {ALICE} get b1
        {ALICE} get a --from-key
        {ALICE} get '' --prefix
        {ALICE} get a1 --keys-only
        {ALICE} get b1 --count-only
        {ALICE} get a1 --consistency=s
        {ALICE} get b1 --consistency=s
        {ALICE} put a1 2
        {ALICE} put b 2
        {ALICE} put b1 2
        {ALICE} put a1 3 --prev-kv
        {ALICE} del a1
        {ALICE} del a b --prev-kv
        {ALICE} del a c
        {ALICE} del b
        {BOB} put conf/x 1
        {BOB} get conf/ --prefix
        {BOB} get conf/x
        {BOB} get a1
        {ROOT} get '' --prefix
        {ROOT} put z 1
        {ROOT} del z
        """)


def transactions(s):
    allowed = 'value("a1") = "2"\n\nput a1 3\n\nget a1\n\n'
    s.ctl(f"{ALICE} txn", stdin=allowed)
    s.ctl(f"{ALICE} txn", stdin='value("b1") = "2"\n\nput a1 3\n\nget a1\n\n')
    s.ctl(f"{ALICE} txn", stdin='value("a1") = "2"\n\nput b1 3\n\nget a1\n\n')
    s.ctl(f"{ALICE} txn", stdin='value("a1") = "2"\n\nget a1\n\nget b1\n\n')
    s.ctl(f"{ALICE} txn", stdin='value("a1") = "2"\n\nget a1\n\ndel b1\n\n')
    s.ctl("txn", stdin=allowed)


def leases(s):
    lease = s.lease_of(ROOT)
    s.all(f"""
        {ROOT} put c1 1 --lease={lease}
        {ALICE} put a2 1 --lease={lease}
        {ALICE} lease revoke {lease}
        {ALICE} lease timetolive {lease}
        {ALICE} lease timetolive {lease} --keys
        {ALICE} lease keep-alive {lease} --once
        lease timetolive {lease}
        lease revoke {lease}
        lease keep-alive {lease} --once
        {ROOT} lease timetolive {lease} --keys
        {ROOT} lease revoke {lease}
        """)
    lease = s.lease_of(ALICE)
    s.all(f"""
        {ALICE} put a2 1 --lease={lease}
        {ALICE} lease timetolive {lease} --keys
        {BOB} lease revoke {lease}
        {ALICE} lease revoke {lease}
        {ALICE} get a2
        """)


def watches(s):
    for line in (
        "watch a1",
        f"{ALICE} watch b1",
        f"{ALICE} watch a c --rev=1",
        f"{ALICE} watch '' --prefix --rev=1",
        f"{BOB} watch a1",
    ):
        s.background(line).finish(None)
    s.background(f"{ALICE} watch a --prefix --rev=1", until="DELETE\na2\n\n").finish()


def changing_rights(s):
    s.all(f"""
        {ROOT} role revoke-permission reader a b
        {ALICE} get a1
        {ROOT} user grant-role alice conf
        {ALICE} get conf/x
        {ROOT} role delete conf
        {ALICE} get conf/x
        {BOB} get conf/x
        {ROOT} user get bob
        {ROOT} user get alice
        {ROOT} user grant-role alice root
        {ALICE} get conf/x
        {ALICE} user list
        {ROOT} user revoke-role alice root
        {ALICE} get conf/x
        {ROOT} user revoke-role root root
        {ROOT} user delete root
        {ROOT} role delete root
        {ROOT} user delete bob
        {BOB} get conf/x
        """)
    s.ctl(f"{ROOT} user passwd alice --interactive=false", stdin="new\n")
    s.ctl(f"{ALICE} get b")
    s.ctl("--user alice:new get b")


def gateway(s):
    s.http("POST", "/v3/kv/range", {"key": "YTE="})
    s.http("POST", "/v3/auth/authenticate", {"name": "root", "password": "wrong"})
    s.http("POST", "/v3/auth/authenticate", {"name": "", "password": ""})
    s.http("POST", "/v3/kv/range", {"key": "YTE="}, {"Authorization": "nonsense"})
    s.http("POST", "/v3/kv/put", {"key": "YTE=", "value": "YTE="}, {"Authorization": "nonsense"})
    token = s.http("POST", "/v3/auth/authenticate", {"name": "root", "password": "r"}, silent="token")
    s.lines.append(f"a token: {bool(token)}")
    s.http("POST", "/v3/auth/status", {})
    s.http("POST", "/v3/auth/user/list", {})


def after_a_restart(s):
    s.observer_flags = ROOT.split()
    s.restart()
    s.all(f"""
        get a1
        {ROOT} get a1
        {ROOT} user list
        {ROOT} auth disable
        auth status
        get a1
        auth disable
        {ROOT} get a1
        {ALICE} get a1
        user delete root
        auth enable
        """)


GROUPS = [
    Group(
        "users",
        users_and_roles,
        permissions_of_roles,
        enabling,
        refused_callers,
        keys,
        transactions,
        leases,
        watches,
        changing_rights,
        gateway,
        after_a_restart,
    )
]
