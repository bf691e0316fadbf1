// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.raft.DivergedLogError;
import org.kvorum.raft.LostEntriesError;
import org.kvorum.spi.storage.CorruptStoreException;

/** Distinguishes corruption from other failures, which a repair would not fix. */
public final class CorruptionClassifier {
    private CorruptionClassifier() {}

    /** Returns the corruption that a failure, or one of its causes, reports. */
    public static Optional<Corruption> of(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var corruption = reportedBy(cause);
            if (corruption != null) {
                return Optional.of(corruption);
            }
        }
        return Optional.empty();
    }

    private static @Nullable Corruption reportedBy(Throwable cause) {
        var message = String.valueOf(cause.getMessage());
        if (cause instanceof RestartException restart) {
            return restart.corruption();
        } else if (cause instanceof StartException refusal) {
            return refusal.corruption().orElse(null);
        } else if (cause instanceof CorruptWalException log) {
            return new Corruption(Corruption.Part.LOG, log.finding());
        } else if (cause instanceof CorruptStoreException store) {
            return new Corruption(Corruption.Part.STORE, store.finding());
        } else if (cause instanceof LostEntriesError) {
            return new Corruption(Corruption.Part.ROLLBACK, message);
        } else if (cause instanceof DivergedLogError) {
            return new Corruption(Corruption.Part.HISTORY, message);
        }
        return cause instanceof SnapshotException ? new Corruption(Corruption.Part.STORE, message) : null;
    }
}
