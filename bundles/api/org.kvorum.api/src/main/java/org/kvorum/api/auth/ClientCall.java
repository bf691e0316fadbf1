// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One call of a client over a network. It may consist of several requests to the member, as a lock does. They count as
 * one for rate limits, and the audit log shows them under the method of the call. Thread-safe.
 */
public final class ClientCall {
    private final String method;
    private final boolean manyMessages;
    private final String certificateName;
    private final Supplier<String> remoteAddress;
    private volatile @Nullable Receipt receipt;
    private volatile boolean ended;
    private volatile boolean canceled;
    private volatile boolean cleaningUp;
    private volatile boolean applied;
    private volatile boolean monitoring;
    private volatile @Nullable Bytes trace;
    private @Nullable Executor loop;
    private @Nullable ResponseMemory memory;
    private @Nullable ConnectionUsage connection;

    /** The accounts that a member has charged for a call. Thread-safe. */
    @ProviderType
    public interface Receipt {
        /**
         * Returns the name under which the call is scheduled fairly against others: its client and the group of its
         * keys.
         */
        String owner();

        /** Charges the size of a response. */
        void responded(long bytes);

        /** Releases what the call holds of a limit. Idempotent. */
        void release();
    }

    /** The memory for the responses of a call, which is reserved before they are built. Thread-safe. */
    @ProviderType
    public interface ResponseMemory {
        /** Returns whether a response of any size can be built and sent right away, without a reservation. */
        boolean isPlentiful();

        /**
         * Reserves memory, now or when clients have read enough; then the result completes on the event loop of the
         * connection. It fails if the call is canceled.
         *
         * @param bytes the part of the response that is built in memory
         * @param resultBytes the memory of a result whose values stay in the store
         * @return the action that ends the reservation. Run it after the response is sent, which counts by itself
         */
        CompletableFuture<Runnable> reserve(long bytes, long resultBytes);
    }

    /**
     * Creates the call.
     *
     * @param method the full name of its method
     * @param manyMessages whether the client sends a stream of messages; then each of them counts
     * @param certificateName the common name of the client's certificate; empty if there is none
     * @param remoteAddress returns the host and port of the client
     */
    public ClientCall(String method, boolean manyMessages, String certificateName, Supplier<String> remoteAddress) {
        this.method = method;
        this.manyMessages = manyMessages;
        this.certificateName = certificateName;
        this.remoteAddress = remoteAddress;
    }

    /** Returns the full name of the method. */
    public String method() {
        return method;
    }

    /** Returns whether the client sends a stream of messages. */
    public boolean hasManyMessages() {
        return manyMessages;
    }

    /** Returns the common name of the client's certificate; may be empty. */
    public String certificateName() {
        return certificateName;
    }

    /** Returns the host and port of the client; empty for one in the same process. */
    public String remoteAddress() {
        return remoteAddress.get();
    }

    /** Returns the host of the client. */
    public String remoteHost() {
        var address = remoteAddress();
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    /** Returns the receipt; {@code null} until the member has counted a request. */
    public @Nullable Receipt receipt() {
        return receipt;
    }

    /** Sets the receipt. Only for the member. */
    public void receipt(Receipt next) {
        receipt = next;
    }

    /** Returns the context of the call's span; {@code null} if the call is not sampled. */
    public @Nullable Bytes trace() {
        return trace;
    }

    /** Sets the context of the call's span. Only for the edge. */
    public void trace(Bytes context) {
        trace = context;
    }

    /** Sets the event loop of the connection. Only for the edge, before the call begins. */
    public void loop(@Nullable Executor ofConnection) {
        loop = ofConnection;
    }

    /** Returns the counts of the call's connection; {@code null} if it has none. */
    public @Nullable ConnectionUsage connection() {
        return connection;
    }

    /** Sets the counts of the connection. Only for the edge, before the call begins. */
    public void connection(@Nullable ConnectionUsage usage) {
        connection = usage;
    }

    /** Returns the memory for responses; {@code null} if they are not counted, or are those of a cleanup. */
    public @Nullable ResponseMemory memory() {
        return cleaningUp ? null : memory;
    }

    /** Sets the memory for responses. Only for the edge, before the call begins. */
    public void memory(@Nullable ResponseMemory ofCall) {
        memory = ofCall;
    }

    /**
     * Runs a short task on the event loop of the connection, which must wake up for the response anyway. Uses
     * {@code otherwise} if there is no such loop, or if it has stopped.
     */
    public void execute(Runnable task, Executor otherwise) {
        try {
            (loop == null ? otherwise : loop).execute(task);
        } catch (RejectedExecutionException stopped) {
            otherwise.execute(task);
        }
    }

    /** Returns the name under which the call is scheduled fairly against others. */
    public String owner() {
        var known = receipt;
        return known == null ? remoteHost() : known.owner();
    }

    /** Must be called for each response, with its size. */
    public void responded(long bytes) {
        if (connection != null) {
            connection.responded(bytes);
        }
        var known = receipt;
        if (known != null) {
            known.responded(bytes);
        }
    }

    /** Must be called when the last response is sent, or will never be. Idempotent. */
    public void end() {
        ended = true;
        var known = receipt;
        if (known != null) {
            known.release();
        }
    }

    /** Returns whether {@link #end} was called. */
    public boolean hasEnded() {
        return ended;
    }

    /** Records that the client no longer waits for the response. Only for the edge. */
    public void cancel() {
        canceled = true;
    }

    /** Declares that the further writes of this call undo its earlier ones. A cancellation does not withdraw them. */
    public void beginCleanup() {
        cleaningUp = true;
    }

    /** Returns whether {@link #beginCleanup} was called. */
    public boolean isCleaningUp() {
        return cleaningUp;
    }

    /** Records that the write of this call was applied, so that no error may read as a refusal any more. */
    public void markApplied() {
        applied = true;
    }

    /** Returns whether {@link #markApplied} was called. */
    public boolean isApplied() {
        return applied;
    }

    /** Declares that the call only observes the member. Limits apply to it, but it is not in the statistics of use. */
    public void markMonitoring() {
        monitoring = true;
    }

    /** Returns whether {@link #markMonitoring} was called. */
    public boolean isMonitoring() {
        return monitoring;
    }

    /** Returns whether {@link #cancel} was called. */
    public boolean isCanceled() {
        return canceled;
    }
}
