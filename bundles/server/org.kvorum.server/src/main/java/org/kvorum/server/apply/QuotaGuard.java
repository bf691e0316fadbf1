// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Outcome;

/**
 * Checks the quota. A committed command that exceeds it is applied nevertheless, because every member must apply it.
 * But the response is an error, and the space alarm rejects the next writes.
 *
 * @param overflow raises the space alarm of this member; must not block
 */
public record QuotaGuard(Quota quota, Runnable overflow, CommandExecutor next) implements CommandExecutor {
    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        if (quota.admits(request.command())) {
            return next.execute(request, index, wanted);
        }
        overflow.run();
        // The result is dropped, so it must hold no pairs in the store.
        var outcome = next.execute(request, index, false);
        return outcome instanceof Outcome.Done ? new Outcome.Refused(ErrorCode.NO_SPACE) : outcome;
    }
}
