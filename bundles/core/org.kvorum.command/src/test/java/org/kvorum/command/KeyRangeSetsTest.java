// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

final class KeyRangeSetsTest {
    @Test
    void overlapsAndCoversAgreeWithTheKeysOfBothIntervals() {
        var bounds = Stream.of("\0", "a", "b", "c").map(Bytes::utf8).toList();
        var keys = bounds.stream()
                .flatMap(key -> Stream.of(key, key.concat(Bytes.utf8("x"))))
                .toList();
        var ranges = bounds.stream()
                .flatMap(key ->
                        Stream.concat(Stream.of(Bytes.EMPTY), bounds.stream()).map(end -> new KeyRange(key, end)))
                .toList();
        for (var one : ranges) {
            for (var other : ranges) {
                var inOther = keys.stream().filter(other::contains).toList();
                assertThat(one.overlaps(other))
                        .as("%s, %s", one, other)
                        .isEqualTo(inOther.stream().anyMatch(one::contains));
                if (!inOther.isEmpty()) {
                    assertThat(one.covers(other))
                            .as("%s, %s", one, other)
                            .isEqualTo(inOther.stream().allMatch(one::contains));
                }
            }
        }
    }
}
