// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.storage.Backend;
import org.kvorum.server.apply.AlarmGuard;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.apply.CommandExecution;
import org.kvorum.server.apply.CommandExecutor;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.apply.QuotaGuard;
import org.kvorum.server.auth.AuthGuard;
import org.kvorum.server.auth.PermissionChecker;

/** The replicated state of a member. Entries change it on the apply loop; a snapshot replaces all of it. */
public record StateMachine(
        Backend backend, KvStore store, Lessor lessor, Membership membership, Alarms alarms, AuthStore auth) {
    /** Returns the heap use of the users, roles, members and alarms. */
    public long metadataBytes() {
        return auth.heapBytes() + membership.heapBytes() + alarms.heapBytes();
    }

    /**
     * Returns the chain of guards for committed commands, with the executor at its end.
     *
     * @param overflow called for a command that exceeds the quota; must not block
     * @param accessChanged called after each change of users and roles; must not block
     */
    public CommandExecutor commandChain(
            PermissionChecker permissions, Quota quota, Runnable overflow, Runnable accessChanged) {
        var execution = new CommandExecution(store, lessor, alarms, membership, auth, accessChanged);
        var permitted = new AuthGuard(permissions, new QuotaGuard(quota, overflow, execution));
        return new AlarmGuard(alarms, permitted);
    }
}
