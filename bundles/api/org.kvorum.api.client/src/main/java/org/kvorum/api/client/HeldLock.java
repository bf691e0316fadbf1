// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.concurrent.CompletableFuture;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A lock that this client holds. Like every distributed lock, it can be lost before the holder notices. Therefore make
 * each write a transaction with the condition {@link #condition()}, and give {@link #revision()} to other systems as a
 * fencing token. Thread-safe.
 */
@ProviderType
public interface HeldLock extends AutoCloseable {
    /** Returns the key that exists while the lock is held. */
    Bytes key();

    /** Returns the revision that created the key. It grows with every new holder, so it serves as a fencing token. */
    long revision();

    /** Returns the lease that the key is attached to. */
    long lease();

    /**
     * Returns whether the lock is neither lost nor released, as far as this client knows. It makes no request; see
     * {@link HeldLease#isHeld()}.
     */
    boolean isHeld();

    /** Returns the condition that this client still holds the lock, for a transaction. */
    default TxnCondition condition() {
        return TxnCondition.number(key(), TxnCondition.Target.CREATE_REVISION, TxnCondition.Relation.EQUAL, revision());
    }

    /**
     * Returns a future that completes when the lock is lost; see {@link HeldLease#lost()}. Never completes if the lock
     * is released first. A lost lock releases itself after the dependent stages have run.
     */
    CompletableFuture<Void> lost();

    /**
     * Releases the lock; completes when the next client can take it. If the future fails because no member responds,
     * the client keeps trying in the background.
     */
    CompletableFuture<Void> release();

    /** As {@link #release()}, without waiting for it. */
    @Override
    default void close() {
        var _ = release();
    }
}
