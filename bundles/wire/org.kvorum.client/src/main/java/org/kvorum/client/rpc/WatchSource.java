// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/** Opens streams of the method {@code Watch} for a {@link ResumingWatch}. Thread-safe; never blocks. */
@ConsumerType
public interface WatchSource {
    /** Opens a stream, as {@link RpcChannel#open} does. */
    RequestStream open(ResponseStream responses);

    /**
     * Decides whether a watch continues after its stream has failed, or after the server has canceled it.
     *
     * @param ended the stream, as {@link #open} has returned it
     * @param reason the error; for a canceled watch, the code is Canceled, and the text is the server's reason
     * @param failures how many streams have failed before this one, since the watch was last created
     * @param reopen must run later if the response is {@code true}
     */
    boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen);

    /**
     * Completes with the revision of the cluster, by a linearizable read of a key. A source that cannot lose its
     * history under a watch need not implement this.
     */
    default CompletableFuture<Long> revision(Bytes key) {
        return CompletableFuture.completedFuture(Long.MAX_VALUE);
    }

    /** Returns whether a message uses the memory of a member in this process, until the listener has returned. */
    default boolean isInProcess() {
        return false;
    }

    /** Returns a revision that the cluster is known to have reached; 0 if there is none. */
    default long knownRevision() {
        return 0;
    }
}
