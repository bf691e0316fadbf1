// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static final String TEXT = "a\"\\\b\f\n\r\t\u0000\u001f\u007f/é😀<>&\u2028\u2029";

    @Test
    void escapesWhatJsonDemands() {
        assertThat(Json.encode(TEXT)).isEqualTo("\"a\\\"\\\\\\b\\f\\n\\r\\t\\u0000\\u001f\u007f/é😀<>&\u2028\u2029\"");
    }

    @Test
    void escapesForHtmlWhatGoDoes() {
        assertThat(Json.encodeHtmlSafe(TEXT))
                .isEqualTo("\"a\\\"\\\\\\b\\f\\n\\r\\t\\u0000\\u001f\u007f/é😀\\u003c\\u003e\\u0026\\u2028\\u2029\"");
    }

    @Test
    void objectKeepsTheOrderOfItsFields() {
        var json = new Json()
                .put("z", List.of(1, Json.unsigned(-1), Double.NaN))
                .put("a", new Json().put("took", Duration.ofSeconds(90)))
                .put("null", null)
                .put("absent", Optional.empty())
                .put("absent", OptionalLong.empty())
                .put("present", Optional.of(true))
                .putNonEmpty("zero", 0L)
                .putNonEmpty("one", 1L);
        assertThat(json).hasToString("""
{"z":[1,18446744073709551615,"NaN"],"a":{"took":"1m30s"},"null":null,"present":true,"one":1}""");
    }
}
