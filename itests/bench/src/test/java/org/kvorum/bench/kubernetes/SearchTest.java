// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTest {

    @ParameterizedTest
    @CsvSource({
        "9999, 250 500 1000 1500, 1500",
        "800, 250 500 1000 707 840 770, 770",
        "130, 250 125 176 148 136, 125",
        "0, 250 125 62 31 15 7 3 1, 0"
    })
    void itDoublesAndThenNarrows(int capacity, String tries, int largest) {
        StringJoiner tried = new StringJoiner(" ");
        Search search = Search.of(250, 1_500);
        for (OptionalInt next = search.next(); next.isPresent(); next = search.next()) {
            tried.add(Integer.toString(next.getAsInt()));
            search = search.after(next.getAsInt(), next.getAsInt() <= capacity);
        }
        assertThat(tried).hasToString(tries);
        assertThat(search.held()).isEqualTo(largest);
    }
}
