// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.text.Utf8;

class RawArgumentsTest {
    @Test
    void findsTheBytesThatTheJvmHasReplaced() {
        var key = ByteString.copyFrom(new byte[] {'a', (byte) 0xff, (byte) 0xc3});
        var line = ByteString.copyFromUtf8("java\0-jar\0get\0")
                .concat(key)
                .concat(ByteString.copyFromUtf8("\0\0é\0"))
                .toByteArray();
        var given = List.of("get", key.toString(StandardCharsets.UTF_8), "", "é");

        assertThat(RawArguments.areIncomplete(given)).isTrue();
        var words = RawArguments.last(4, line);
        assertThat(words).hasSize(4).startsWith("get").endsWith("", "é");
        assertThat(Utf8.bytes(words.get(1))).isEqualTo(key);
        assertThat(RawArguments.areIncomplete(words)).isFalse();
    }
}
