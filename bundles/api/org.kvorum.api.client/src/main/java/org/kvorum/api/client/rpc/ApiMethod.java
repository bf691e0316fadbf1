// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

import static org.kvorum.api.client.rpc.MethodAccess.EVERYBODY;
import static org.kvorum.api.client.rpc.MethodAccess.ROOT;
import static org.kvorum.api.client.rpc.MethodAccess.USERS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.command.Command;

/**
 * Describes an RPC method. The constants are the table of all methods of a member; other bundles define their own.
 *
 * @param path the full name, such as {@code etcdserverpb.KV/Put}
 * @param writes whether it may change something
 * @param access who may call it; the keys of a request may need further permissions
 * @param field the {@linkplain Command#field() number} of the command that is its request; 0 for none
 * @param routes its paths in the JSON gateway, below {@code /v3/}
 */
public record ApiMethod(String path, boolean writes, MethodAccess access, int field, List<String> routes) {
    private static final boolean READS = false;
    private static final boolean WRITES = true;
    private static final MethodAccess BY_KEYS = MethodAccess.CHECKED_BY_METHOD;
    private static final List<ApiMethod> ALL = new ArrayList<>();
    private static final Map<Integer, ApiMethod> BY_FIELD = new HashMap<>();

    public static final ApiMethod RANGE = row("etcdserverpb.KV/Range", READS, BY_KEYS, 3, "kv/range");
    public static final ApiMethod RANGE_STREAM = row("etcdserverpb.KV/RangeStream", READS, BY_KEYS, 0);
    public static final ApiMethod PUT = row("etcdserverpb.KV/Put", WRITES, BY_KEYS, 4, "kv/put");
    public static final ApiMethod DELETE_RANGE =
            row("etcdserverpb.KV/DeleteRange", WRITES, BY_KEYS, 5, "kv/deleterange");
    public static final ApiMethod TXN = row("etcdserverpb.KV/Txn", WRITES, BY_KEYS, 6, "kv/txn");
    public static final ApiMethod COMPACT = row("etcdserverpb.KV/Compact", WRITES, ROOT, 7, "kv/compaction");
    public static final ApiMethod WATCH = row("etcdserverpb.Watch/Watch", READS, BY_KEYS, 0, "watch");
    public static final ApiMethod LEASE_GRANT = row("etcdserverpb.Lease/LeaseGrant", WRITES, USERS, 8, "lease/grant");
    public static final ApiMethod LEASE_REVOKE =
            row("etcdserverpb.Lease/LeaseRevoke", WRITES, USERS, 9, "lease/revoke", "kv/lease/revoke");
    public static final ApiMethod LEASE_KEEP_ALIVE =
            row("etcdserverpb.Lease/LeaseKeepAlive", READS, USERS, 0, "lease/keepalive");
    public static final ApiMethod LEASE_TIME_TO_LIVE =
            row("etcdserverpb.Lease/LeaseTimeToLive", READS, USERS, 0, "lease/timetolive", "kv/lease/timetolive");
    public static final ApiMethod LEASE_LEASES =
            row("etcdserverpb.Lease/LeaseLeases", READS, USERS, 0, "lease/leases", "kv/lease/leases");
    public static final ApiMethod MEMBER_ADD =
            row("etcdserverpb.Cluster/MemberAdd", WRITES, ROOT, 0, "cluster/member/add");
    public static final ApiMethod MEMBER_REMOVE =
            row("etcdserverpb.Cluster/MemberRemove", WRITES, ROOT, 0, "cluster/member/remove");
    public static final ApiMethod MEMBER_UPDATE =
            row("etcdserverpb.Cluster/MemberUpdate", WRITES, ROOT, 0, "cluster/member/update");
    public static final ApiMethod MEMBER_LIST =
            row("etcdserverpb.Cluster/MemberList", READS, USERS, 0, "cluster/member/list");
    public static final ApiMethod MEMBER_PROMOTE =
            row("etcdserverpb.Cluster/MemberPromote", WRITES, ROOT, 0, "cluster/member/promote");
    public static final ApiMethod ALARM = row("etcdserverpb.Maintenance/Alarm", WRITES, ROOT, 10, "maintenance/alarm");
    public static final ApiMethod STATUS =
            row("etcdserverpb.Maintenance/Status", READS, USERS, 0, "maintenance/status");
    public static final ApiMethod DEFRAGMENT =
            row("etcdserverpb.Maintenance/Defragment", WRITES, ROOT, 0, "maintenance/defragment");
    public static final ApiMethod HASH = row("etcdserverpb.Maintenance/Hash", READS, ROOT, 0, "maintenance/hash");
    public static final ApiMethod HASH_KV =
            row("etcdserverpb.Maintenance/HashKV", READS, ROOT, 0, "maintenance/hashkv");
    public static final ApiMethod SNAPSHOT =
            row("etcdserverpb.Maintenance/Snapshot", READS, ROOT, 0, "maintenance/snapshot");
    public static final ApiMethod MOVE_LEADER =
            row("etcdserverpb.Maintenance/MoveLeader", WRITES, ROOT, 0, "maintenance/transfer-leadership");
    public static final ApiMethod DOWNGRADE =
            row("etcdserverpb.Maintenance/Downgrade", WRITES, ROOT, 0, "maintenance/downgrade");
    public static final ApiMethod AUTH_ENABLE = row("etcdserverpb.Auth/AuthEnable", WRITES, ROOT, 1000, "auth/enable");
    public static final ApiMethod AUTH_DISABLE =
            row("etcdserverpb.Auth/AuthDisable", WRITES, ROOT, 1011, "auth/disable");
    public static final ApiMethod AUTH_STATUS = row("etcdserverpb.Auth/AuthStatus", READS, EVERYBODY, 0, "auth/status");
    public static final ApiMethod AUTHENTICATE =
            row("etcdserverpb.Auth/Authenticate", WRITES, EVERYBODY, 0, "auth/authenticate");
    public static final ApiMethod USER_ADD = row("etcdserverpb.Auth/UserAdd", WRITES, ROOT, 1100, "auth/user/add");
    public static final ApiMethod USER_GET = row("etcdserverpb.Auth/UserGet", READS, ROOT, 0, "auth/user/get");
    public static final ApiMethod USER_LIST = row("etcdserverpb.Auth/UserList", READS, ROOT, 0, "auth/user/list");
    public static final ApiMethod USER_DELETE =
            row("etcdserverpb.Auth/UserDelete", WRITES, ROOT, 1101, "auth/user/delete");
    public static final ApiMethod USER_CHANGE_PASSWORD =
            row("etcdserverpb.Auth/UserChangePassword", WRITES, ROOT, 1103, "auth/user/changepw");
    public static final ApiMethod USER_GRANT_ROLE =
            row("etcdserverpb.Auth/UserGrantRole", WRITES, ROOT, 1104, "auth/user/grant");
    public static final ApiMethod USER_REVOKE_ROLE =
            row("etcdserverpb.Auth/UserRevokeRole", WRITES, ROOT, 1105, "auth/user/revoke");
    public static final ApiMethod ROLE_ADD = row("etcdserverpb.Auth/RoleAdd", WRITES, ROOT, 1200, "auth/role/add");
    public static final ApiMethod ROLE_GET = row("etcdserverpb.Auth/RoleGet", READS, ROOT, 0, "auth/role/get");
    public static final ApiMethod ROLE_LIST = row("etcdserverpb.Auth/RoleList", READS, ROOT, 0, "auth/role/list");
    public static final ApiMethod ROLE_DELETE =
            row("etcdserverpb.Auth/RoleDelete", WRITES, ROOT, 1201, "auth/role/delete");
    public static final ApiMethod ROLE_GRANT_PERMISSION =
            row("etcdserverpb.Auth/RoleGrantPermission", WRITES, ROOT, 1203, "auth/role/grant");
    public static final ApiMethod ROLE_REVOKE_PERMISSION =
            row("etcdserverpb.Auth/RoleRevokePermission", WRITES, ROOT, 1204, "auth/role/revoke");
    public static final ApiMethod LOCK = row("v3lockpb.Lock/Lock", WRITES, BY_KEYS, 0, "lock/lock");
    public static final ApiMethod UNLOCK = row("v3lockpb.Lock/Unlock", WRITES, BY_KEYS, 0, "lock/unlock");
    public static final ApiMethod CAMPAIGN =
            row("v3electionpb.Election/Campaign", WRITES, BY_KEYS, 0, "election/campaign");
    public static final ApiMethod PROCLAIM =
            row("v3electionpb.Election/Proclaim", WRITES, BY_KEYS, 0, "election/proclaim");
    public static final ApiMethod LEADER = row("v3electionpb.Election/Leader", READS, BY_KEYS, 0, "election/leader");
    public static final ApiMethod OBSERVE = row("v3electionpb.Election/Observe", READS, BY_KEYS, 0, "election/observe");
    public static final ApiMethod RESIGN = row("v3electionpb.Election/Resign", WRITES, BY_KEYS, 0, "election/resign");
    public static final ApiMethod HEALTH_CHECK = row("grpc.health.v1.Health/Check", READS, EVERYBODY, 0);
    public static final ApiMethod HEALTH_LIST = row("grpc.health.v1.Health/List", READS, EVERYBODY, 0);
    public static final ApiMethod HEALTH_WATCH = row("grpc.health.v1.Health/Watch", READS, EVERYBODY, 0);
    public static final ApiMethod INSPECT = row("kvorum.Member/Inspect", READS, USERS, 0);
    public static final ApiMethod REVISION_TIMES = row("kvorum.Member/RevisionTimes", READS, USERS, 0);
    public static final ApiMethod RANGE_BACKUP = row("kvorum.Member/RangeBackup", READS, ROOT, 0);
    public static final ApiMethod APPROVE_REPAIR = row("kvorum.Member/ApproveRepair", WRITES, ROOT, 0);
    // These are only for code in the same process. The last one stands for all commands that no other method proposes.
    public static final ApiMethod SWITCH_ENGINE = row("kvorum.Member/SwitchEngine", WRITES, ROOT, 0);
    public static final ApiMethod RAFT_LOG = row("kvorum.Member/RaftLog", READS, ROOT, 0);
    public static final ApiMethod PROPOSE = row("kvorum.Member/Propose", WRITES, ROOT, 0);

    /** Creates a method that is not in the table. */
    public ApiMethod(String path, boolean writes, MethodAccess access) {
        this(path, writes, access, 0, List.of());
    }

    private static ApiMethod row(String path, boolean writes, MethodAccess access, int field, String... routes) {
        var method = new ApiMethod(path, writes, access, field, List.of(routes));
        ALL.add(method);
        if (field != 0) {
            BY_FIELD.put(field, method);
        }
        return method;
    }

    /** Returns the table. */
    public static List<ApiMethod> all() {
        return List.copyOf(ALL);
    }

    /** Returns the method of the table that has this full name. */
    public static Optional<ApiMethod> find(String path) {
        return ALL.stream().filter(method -> method.path.equals(path)).findFirst();
    }

    /** Returns the method whose request is this command. */
    public static ApiMethod of(Command command) {
        return BY_FIELD.getOrDefault(command.field(), PROPOSE);
    }

    /** Returns the name without the service. */
    public String name() {
        return path.substring(path.indexOf('/') + 1);
    }

    /** Returns the method for a request that only reads what every user may see, such as its own roles. */
    public ApiMethod forAnyUser() {
        return new ApiMethod(path, READS, USERS, field, routes);
    }
}
