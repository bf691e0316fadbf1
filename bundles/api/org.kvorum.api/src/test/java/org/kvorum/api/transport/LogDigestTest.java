// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;

final class LogDigestTest {
    /** An entry is its term and its data. */
    @ParameterizedTest
    @CsvSource({
        "2a 2b 2c, 3, false",
        "2a, 1, false",
        "2 2b, 2, false",
        "2a 3x, 1, false",
        "2a 3x, 2, true",
        "2a 2x, 1, true"
    })
    void onlyACommittedEntryOrOneOfTheSameTermShowsAnotherHistory(String log, long commit, boolean diverged) {
        var own = digest("2a 2b", 2);
        var other = LogDigest.decode(digest(log, commit).encode());
        assertThat(other).isEqualTo(digest(log, commit));
        assertThat(own.hasDivergedFrom(other))
                .isEqualTo(other.hasDivergedFrom(own))
                .isEqualTo(diverged);
        assertThat(own.hasDivergedFrom(LogDigest.NONE)).isFalse();
    }

    /** The own log has entries 1 and 2 in the terms 2 and 4. The other one has only a snapshot at index 9. */
    @ParameterizedTest
    @CsvSource({
        "2, 3, 9, true",
        "2, 0, 9, false",
        "2, 4, 9, false",
        "2, 5, 9, false",
        "1, 3, 9, false",
        "1, 1, 9, true",
        "2, 3, 8, false"
    })
    void laterCommittedEntryOfALowerTermShowsAnotherHistory(long commit, long term, long theirs, boolean diverged) {
        var own = digest("2a 4b", commit);
        var other = LogDigest.of(7, 9, theirs, List.of(Entry.normal(term, 9, Bytes.EMPTY)));
        assertThat(own.hasDivergedFrom(other))
                .isEqualTo(other.hasDivergedFrom(own))
                .isEqualTo(diverged);
        assertThat(own.firstDifference(other))
                .isEqualTo(other.firstDifference(own))
                .isEqualTo(diverged ? commit : Long.MAX_VALUE);
        assertThat(other.hasDivergedFrom(LogDigest.decode(Bytes.EMPTY))).isFalse();
    }

    private static LogDigest digest(String log, long commit) {
        var entries = new ArrayList<Entry>();
        for (var entry : log.split(" ", -1)) {
            entries.add(Entry.normal(
                    Long.parseLong(entry.substring(0, 1)), entries.size() + 1L, Bytes.utf8(entry.substring(1))));
        }
        return LogDigest.of(7, 8, commit, entries);
    }
}
