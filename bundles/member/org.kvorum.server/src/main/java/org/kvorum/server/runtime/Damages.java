// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.wal.DamagedLogException;
import org.kvorum.raft.LostEntriesError;

/** Tells damaged data from other failures, which a repair would not end. */
public final class Damages {
    /** The remedy at the end of a message is for a person. */
    private static final Pattern REMEDY = Pattern.compile(
            "; (the data of this member is damaged|remove th|restore |put back|if only this|correct --).*",
            Pattern.DOTALL);

    private Damages() {}

    /** Returns the damage that a failure, or one of its causes, reports. */
    public static Optional<Damage> of(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var part = partOf(cause);
            if (part != null) {
                return Optional.of(in(part, cause));
            }
        }
        return Optional.empty();
    }

    /** Returns a damage with the finding of a failure. */
    static Damage in(Damage.Part part, Throwable cause) {
        return new Damage(
                part, REMEDY.matcher(String.valueOf(cause.getMessage())).replaceFirst(""));
    }

    private static Damage.@Nullable Part partOf(Throwable cause) {
        if (cause instanceof RestartException restart) {
            return restart.damage().part();
        }
        if (cause instanceof StartException refusal) {
            return refusal.damaged().orElse(null);
        }
        if (cause instanceof DamagedLogException || cause instanceof LostEntriesError) {
            return Damage.Part.LOG;
        }
        return cause instanceof DamagedStoreException || cause instanceof SnapshotException ? Damage.Part.STORE : null;
    }
}
