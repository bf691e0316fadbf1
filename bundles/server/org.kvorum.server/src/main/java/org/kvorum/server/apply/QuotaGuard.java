// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.command.Envelope;
import org.kvorum.raft.Outcome;

/**
 * Checks the quota. A committed command that exceeds it is applied nevertheless, because every member must apply it. So
 * it gets its real result, as an error would say that nothing has changed. The space alarm rejects the next writes.
 *
 * @param overflow frees space, or raises the space alarm of this member; must not block
 */
public record QuotaGuard(Quota quota, Runnable overflow, CommandExecutor next) implements CommandExecutor {
    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        if (!quota.admits(request.command())) {
            overflow.run();
        }
        return next.execute(request, index, wanted);
    }
}
