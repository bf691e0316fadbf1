// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.auth;

import org.kvorum.api.auth.Caller;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Outcome;
import org.kvorum.server.apply.CommandExecutor;

/**
 * Rejects committed commands whose users do not have the necessary permissions. All members decide alike, because the
 * users and roles are a part of the replicated state.
 */
public record AuthGuard(PermissionChecker permissions, CommandExecutor next) implements CommandExecutor {
    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        if (permissions.auth().isEnabled()) {
            var refusal = permissions.checkAtApply(request.command(), caller(request));
            if (refusal != null) {
                return new Outcome.Refused(refusal);
            }
        }
        return next.execute(request, index, wanted);
    }

    private static Caller caller(Envelope request) {
        return request.username().isEmpty() && request.authRevision() == 0
                ? Caller.unknown()
                : Caller.user(request.username(), request.authRevision(), "");
    }
}
