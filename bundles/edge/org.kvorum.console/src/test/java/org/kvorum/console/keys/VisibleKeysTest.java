// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

final class VisibleKeysTest {
    /** Reads intervals such as {@code a-c e-}; the second has no end. */
    private static List<KeyRange> ranges(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(range -> !range.isEmpty())
                .map(range -> range.split("-", -1))
                .map(ends -> new KeyRange(Bytes.utf8(ends[0]), Bytes.utf8(ends[1].isEmpty() ? "\0" : ends[1])))
                .toList();
    }

    private static VisibleKeys readable(String text) {
        return new VisibleKeys(KeyRange.prefix(Bytes.EMPTY), ranges(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # readable     | prefix | from | visible     | partly
            b-c            | b      | ''   | b-c         | false
            a-             | b      | ''   | b-c         | false
            ba-bb bd-be    | b      | ''   | ba-bb bd-be | true
            a-bb bd-x      | b      | ''   | b-bb bd-c   | true
            a-b c-         | b      | ''   | ''          | true
            ''             | b      | ''   | ''          | true
            c-             | ''     | ''   | c-          | true
            a-bb bd-x      | b      | bb   | bd-c        | true
            a-             | b      | a    | b-c         | false
            a-             | b      | x    | ''          | false
            """)
    void areThoseOfThePrefixThatMayBeRead(String readable, String prefix, String from, String visible, boolean partly) {
        var level = readable(readable).below(Bytes.utf8(prefix));
        assertThat(level.partly()).isEqualTo(partly);
        assertThat(level.from(Bytes.utf8(from)).ranges()).isEqualTo(ranges(visible));
    }

    @ParameterizedTest
    @CsvSource({"a,false", "b,true", "bz,true", "c,false", "e,true", "f,false", "x,true", "zz,true"})
    void coverAKeyOfAnyInterval(String key, boolean covered) {
        assertThat(readable("b-c e-f x-").covers(KeyRange.single(Bytes.utf8(key))))
                .isEqualTo(covered);
    }
}
