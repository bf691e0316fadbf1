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
        return switch (cause) {
            case RestartException restart -> restart.corruption();
            case StartException refusal -> refusal.corruption().orElse(null);
            case CorruptWalException log -> new Corruption(Corruption.Part.LOG, log.finding());
            case CorruptStoreException store -> new Corruption(Corruption.Part.STORE, store.finding());
            case LostEntriesError _ -> new Corruption(Corruption.Part.ROLLBACK, message);
            case DivergedLogError _ -> new Corruption(Corruption.Part.HISTORY, message);
            case SnapshotException _ -> new Corruption(Corruption.Part.STORE, message);
            default -> null;
        };
    }
}
