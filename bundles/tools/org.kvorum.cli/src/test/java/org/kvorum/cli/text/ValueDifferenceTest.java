// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class ValueDifferenceTest {
    static List<Arguments> cases() {
        return List.of(
                arguments("same", "same", ""),
                arguments("", "new", "+new"),
                arguments("old", "", "-old"),
                arguments("old", "new", "-old|+new"),
                arguments("a\nb\nc\nd\ne", "a\nb\nc\nd\nE", "@@ -3,3 +3,3 @@| c| d|-e|+E"),
                arguments("a", "a\n", "@@ -1,1 +1,2 @@| a|+"),
                arguments("a\r", "a", "-a\\r|+a"),
                arguments(
                        "{\"a\":null,\"b\":1.50}",
                        "{\"a\":null,\"b\":\"<\"}",
                        "@@ -1,4 +1,4 @@| {|   \"a\": null,|-  \"b\": 1.50|+  \"b\": \"<\"| }"),
                arguments("[1]", "[ 1 ]", "-[1]|+[ 1 ]"),
                arguments("{a:1}", "[1] [2]", "-{a:1}|+[1] [2]"),
                arguments("", "[".repeat(5000), "+" + "[".repeat(5000)),
                arguments("text", "\u001b[2J", "(binary)"),
                arguments(Utf8.text(ByteString.fromHex("ff")), "text", "(binary)"),
                arguments("", "x".repeat(600_000), "(too long to compare)"),
                arguments("a\n".repeat(6000), "b\n".repeat(6000), "(too long to compare)"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("cases")
    void valuesAreComparedByLines(String before, String after, String lines) {
        assertThat(String.join("|", ValueDifference.of(Utf8.bytes(before), Utf8.bytes(after))))
                .isEqualTo(lines);
    }
}
