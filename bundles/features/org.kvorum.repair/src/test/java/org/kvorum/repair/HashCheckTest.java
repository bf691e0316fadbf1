// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.HashComparison;

final class HashCheckTest {
    /** Each letter is the hash of one member; a capital one is from another compaction, and a dot is no response. */
    @ParameterizedTest
    @CsvSource({
        "aaa, 3, AGREED",
        "aa., 3, AGREED",
        "baa, 3, THIS_DIFFERS",
        "aab, 3, OTHERS_DIFFER",
        "abc, 3, SPLIT",
        "ab, 2, SPLIT",
        "ab., 3, DISPUTED",
        "aBB, 3, UNKNOWN",
        ".aa, 3, UNKNOWN",
        "bbaaa, 5, THIS_DIFFERS",
        "baa.., 5, DISPUTED",
        "aa..., 5, UNKNOWN",
        // The first member is a learner, which is no part of a majority.
        "bbaa, 3, THIS_DIFFERS",
        "aaa, 2, AGREED",
        "aab., 3, DISPUTED"
    })
    void firstMemberJudges(String letters, int voters, HashCheck.Verdict verdict) {
        var hashes = new TreeMap<Long, KvHash.Value>();
        for (int i = 0; i < letters.length(); i++) {
            char letter = letters.charAt(i);
            if (letter != '.') {
                hashes.put((long) i, new KvHash.Value(letter, Character.isUpperCase(letter) ? 5 : 1, 9, 9));
            }
        }
        var voterIds = LongStream.range(letters.length() - voters, letters.length())
                .boxed()
                .collect(Collectors.toSet());
        assertThat(HashCheck.judge(new HashComparison(hashes), 0, voterIds)).isEqualTo(verdict);
    }
}
