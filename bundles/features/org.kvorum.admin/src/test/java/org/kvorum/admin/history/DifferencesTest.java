// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.proto.mvccpb.KeyValue;

final class DifferencesTest {
    /** Reads pairs of two characters: the key and the value. */
    private static List<KeyValue> pairs(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(word.substring(0, 1)))
                        .setValue(ByteString.copyFromUtf8(word.substring(1)))
                        .build())
                .toList();
    }

    private static String value(@Nullable KeyValue pair) {
        return pair == null ? "-" : pair.getValue().toStringUtf8();
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', ''",
        "a1 b1, a1 b1, ''",
        "a1 b1, '', a1- b1-",
        "'', a1 b1, a-1 b-1",
        "a1 c1 d1 f1, b1 c2 d1 e1, a1- b-1 c12 e-1 f1-",
        "z1 é1, é1, z1-"
    })
    void twoSortedStatesAreMerged(String first, String second, String differences) {
        assertThat(Differences.between(pairs(first).iterator(), pairs(second).iterator())
                        .map(each -> each.key().toStringUtf8() + value(each.first()) + value(each.second()))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(differences);
    }

    @ParameterizedTest
    @CsvSource({"16, 160, 64", "1024, 10240, 2000", "16, 16777216, 2", "1, 5000000, 1"})
    void theNextPageFollowsTheSizeOfThePairs(long pairs, long bytes, long limit) {
        assertThat(KeysAt.nextLimit(pairs, bytes)).isEqualTo(limit);
    }
}
