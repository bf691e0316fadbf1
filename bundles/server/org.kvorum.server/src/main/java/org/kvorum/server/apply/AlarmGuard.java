// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseCheckpointRequest;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.LegacyRequest;
import org.kvorum.command.OtherCommand;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Outcome;

/**
 * Rejects changes of keys and leases while the corrupt alarm of any member is active, and commands that add data while
 * a space alarm is.
 */
public record AlarmGuard(Alarms alarms, CommandExecutor next) implements CommandExecutor {
    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        var command = request.command();
        if (alarms.isActive(AlarmRequest.CORRUPT) && changesData(command)) {
            return new Outcome.Refused(ErrorCode.CORRUPT);
        }
        return alarms.isActive(AlarmRequest.NOSPACE) && 0 < Quota.cost(command)
                ? new Outcome.Refused(ErrorCode.NO_SPACE)
                : next.execute(request, index, wanted);
    }

    private static boolean changesData(Command command) {
        return switch (command) {
            case PutRequest _,
                    DeleteRangeRequest _,
                    TxnRequest _,
                    CompactionRequest _,
                    LeaseGrantRequest _,
                    LeaseRevokeRequest _ -> true;
            case RangeRequest _,
                    LeaseCheckpointRequest _,
                    AlarmRequest _,
                    ClusterVersionSet _,
                    ClusterMemberAttrSet _,
                    DowngradeInfoSet _,
                    AuthCommand _,
                    LegacyRequest _,
                    OtherCommand _ -> false;
        };
    }
}
