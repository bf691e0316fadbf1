// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;

final class KeySearchTest {
    @ParameterizedTest
    @CsvSource({
        "/pods/Web-0, web, true",
        "/pods/web-0, WEB-0, true",
        "/pods/web-0, /pods, true",
        "aaab, aab, true",
        "key, '', true",
        "web, web-0, false",
        "a[b, a{b, false",
        "Ärger, ärger, true",
        "/город/москва, МОСКВА, true",
        "Ärger, örger, false"
    })
    void ignoresTheCaseOfLetters(String key, String text, boolean found) {
        var search = new KeySearch(Bytes.utf8(text));
        assertThat(search.test(Bytes.utf8(key))).isTrue();
        assertThat(search.matches()).hasSize(found ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"1, 8, 100", "x, 8, 100000", "x, 4096, 1024"})
    void aPageEndsAfterSomeMatchesKeysOrBytes(String text, int keyBytes, int examined) {
        var search = new KeySearch(Bytes.utf8(text));
        var padding = Bytes.utf8("1".repeat(keyBytes - 7));
        int count = 0;
        while (search.test(padding.concat(Bytes.utf8(Integer.toString(1_000_000 + count))))) {
            count++;
        }
        assertThat(count).isEqualTo(examined);
        assertThat(search.next()).contains(padding.concat(Bytes.utf8(Integer.toString(1_000_000 + examined))));
    }
}
