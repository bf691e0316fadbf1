// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.wal.DamagedLogException;
import org.kvorum.raft.DivergedLogError;
import org.kvorum.raft.LostEntriesError;

/** Tells damaged data from other failures, which a repair would not end. */
public final class Damages {
    private Damages() {}

    /** Returns the damage that a failure, or one of its causes, reports. */
    public static Optional<Damage> of(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var damage = reportedBy(cause);
            if (damage != null) {
                return Optional.of(damage);
            }
        }
        return Optional.empty();
    }

    private static @Nullable Damage reportedBy(Throwable cause) {
        var message = String.valueOf(cause.getMessage());
        if (cause instanceof RestartException restart) {
            return restart.damage();
        } else if (cause instanceof StartException refusal) {
            return refusal.damage().orElse(null);
        } else if (cause instanceof DamagedLogException log) {
            return new Damage(Damage.Part.LOG, log.finding());
        } else if (cause instanceof DamagedStoreException store) {
            return new Damage(Damage.Part.STORE, store.finding());
        } else if (cause instanceof LostEntriesError) {
            return new Damage(Damage.Part.LOG, message);
        } else if (cause instanceof DivergedLogError) {
            return new Damage(Damage.Part.HISTORY, message);
        }
        return cause instanceof SnapshotException ? new Damage(Damage.Part.STORE, message) : null;
    }
}
