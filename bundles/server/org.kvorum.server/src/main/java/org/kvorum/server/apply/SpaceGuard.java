// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Outcome;

/** Rejects commands that add data while the space alarm of any member is active. */
public record SpaceGuard(Alarms alarms, CommandExecutor next) implements CommandExecutor {
    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        var command = request.command();
        return alarms.isActive(AlarmRequest.NOSPACE) && 0 < Quota.cost(command)
                ? new Outcome.Refused(ErrorCode.NO_SPACE)
                : next.execute(request, index, wanted);
    }
}
