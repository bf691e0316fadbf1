// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The keys of a member: reads, transactions and watches. Other writes are {@linkplain Member#propose proposed}.
 *
 * <p>The rules of {@link Member} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberKeys {
    /** Reads keys, linearizably unless the request is serializable. Completes at once if that is safe and cheap. */
    CompletableFuture<RangeResult> range(RangeRequest request, Caller caller);

    /** Runs a transaction: locally if it only reads, otherwise through the log. */
    CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller);

    /** Returns the store, for reads without checks of permissions. */
    KvStore store();

    /** Returns the watches. */
    WatchHub watches();
}
