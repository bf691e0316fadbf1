// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.Request;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.apply.Transactions;

/** The requests for keys. */
public record KeyRequests(Dispatcher dispatcher, Reads reads, KvStore store, WatchHub watches) implements MemberKeys {
    @Override
    public CompletableFuture<RangeResult> range(RangeRequest request, Caller caller) {
        return dispatcher
                .admission()
                .run(
                        Request.of(request),
                        caller,
                        !request.serializable(),
                        permitted -> reads.range(request, permitted));
    }

    @Override
    public CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller) {
        return Transactions.isReadOnly(request)
                ? dispatcher
                        .admission()
                        .run(
                                Request.of(request),
                                caller,
                                !Transactions.isSerializable(request),
                                permitted -> reads.txn(request, permitted))
                : dispatcher.propose(request, caller).thenApply(result -> ((ApplyResult.Kv) result).result());
    }
}
