// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.subcommand.history.KeysAt.Source;

/**
 * The way from the current keys back to those of an earlier moment.
 *
 * @param old the keys of that moment
 * @param currentRevision the revision with which they are compared
 * @param steps sorted by key; the stream reads both states
 */
record UndoSteps(KeysAt old, long currentRevision, Stream<UndoStep> steps) {
    /** A time may come from a machine whose clock is so far ahead. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(5);

    /** Begins to compare the keys of a moment with those of now. */
    static UndoSteps backTo(KeysAt old, HistoryReader past, UndoPolicy policy) {
        // The first page may take minutes, in which a current revision would get old.
        var oldPairs = old.iterator();
        var current = past.at(past.currentRevision(), Source.HISTORY);
        var steps = Differences.between(oldPairs, current.iterator())
                .map(policy::stepFor)
                .flatMap(Optional::stream);
        return new UndoSteps(old, current.revision(), steps);
    }

    /**
     * Refuses a time in the future.
     *
     * @param before begins the text of the failure
     */
    static void requirePast(Instant time, Instant now, String before) {
        if (time.isAfter(now.plus(CLOCK_SKEW_MAX))) {
            throw CommandFailure.badArguments(
                    before + time + " is in the future; it is " + now + " now. Check the time zone");
        }
    }
}
