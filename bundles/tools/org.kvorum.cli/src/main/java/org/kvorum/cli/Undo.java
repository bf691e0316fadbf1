// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.env.Environment;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.subcommand.history.InMemoryPlan;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The command {@code undo} in two steps, for a program that shows the plan itself. The plan is in memory, so no
 * compaction takes it away. Not thread-safe. The steps block; they throw a {@link CommandFailure} if the moment cannot
 * be reached, and a {@link KvorumException} for an error of the member.
 */
@ProviderType
public interface Undo {
    /** A report lists so many keys. */
    int LISTED_MAX = 200;

    /**
     * The way to the member for one step.
     *
     * @param stop ends the step
     */
    record Means(RpcChannel channel, Environment environment, Stop stop) {}

    /** The change that an undo makes to one key. */
    enum Action {
        /** It was deleted, and is put back. */
        RESTORE,
        /** It gets its old value and lease. */
        REVERT,
        /** It was created since, and is deleted. */
        DELETE,
        /** It differs, but stays as it is. */
        SKIP
    }

    /**
     * A key in a report.
     *
     * @param reason why it is skipped; otherwise empty
     */
    record Change(Bytes key, Action action, String reason) {}

    /**
     * The changes that are planned, or that were made.
     *
     * @param revision the revision to which the keys go back
     * @param fromBackup whether it was read from the backup
     * @param counts the number of keys for each action
     * @param changes the first keys; after the writes, those that were not written come first
     * @param notes sentences for the person who decides
     * @param stopped the error that has ended the writes early
     */
    record Report(
            long revision,
            boolean fromBackup,
            Map<Action, Long> counts,
            List<Change> changes,
            List<String> notes,
            Optional<KvorumException> stopped) {}

    /**
     * Compares the keys of a prefix with those of an earlier moment. Writes nothing.
     *
     * @param moment a time or a revision
     * @param heapBytesMax a plan that needs more memory is a failure
     */
    static Undo plan(Means means, Bytes prefix, RecoveryTarget moment, long heapBytesMax) {
        return InMemoryPlan.of(means, prefix, moment, heapBytesMax);
    }

    /** Returns the plan. */
    Report planned();

    /** Estimates the memory of the plan. */
    long heapBytes();

    /** Carries out the plan. Skips each key that was changed after the plan was made. */
    Report write(Means means);
}
