// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.LeaseRevokeRequest;

/** Deletes all keys and leases, through the member instead of the network. */
final class DataCleaner {
    private static final Bytes ZERO = Bytes.of((byte) 0);

    private DataCleaner() {}

    static void keysAndLeases(KvorumMember member) {
        var done = new ArrayList<CompletableFuture<?>>();
        // a linearizable read first, so that no lease is missed
        member.linearizableRead().join();
        for (long lease : member.leases().lessor().leases()) {
            done.add(propose(member, new LeaseRevokeRequest(lease)));
        }
        done.add(propose(member, new DeleteRangeRequest(ZERO, ZERO, false)));
        done.forEach(CompletableFuture::join);
    }

    private static CompletableFuture<?> propose(KvorumMember member, Command command) {
        return member.propose(command, Caller.process());
    }
}
