// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.kvorum.itests.support.Steps;

/** The cost of a connection is linear in its input, and its memory is counted. */
@Tag("full")
class FloodTest {
    private static final int SIZE = 1024;

    /**
     * An input of four times the length takes four times the steps if the cost is linear, and up to sixteen times if it
     * is quadratic.
     */
    @TestFactory
    Stream<DynamicTest> stepsAreLinearInTheInput() {
        var steps = new Steps();
        return Arrays.stream(Floods.class.getDeclaredMethods())
                .filter(flood -> !Modifier.isPrivate(flood.getModifiers()) && !flood.isSynthetic())
                .map(flood -> DynamicTest.dynamicTest(flood.getName(), () -> {
                    // The first run loads classes.
                    var unused = steps.of(flood, SIZE);
                    assertThat((double) steps.of(flood, 4 * SIZE) / steps.of(flood, SIZE))
                            .as(flood.getName())
                            .isBetween(2.0, 5.5);
                }));
    }

    @Test
    void aFewBytesCannotNameAMegabyteOfHeaders() {
        try (var connection = FramesTarget.connect()) {
            var block = FramesTarget.CALL + "607f8118" + "63".repeat(3200);
            connection.send(FramesTarget.frame(
                    FramesTarget.HEADERS,
                    FramesTarget.END_HEADERS,
                    1,
                    HexFormat.of().parseHex(block)));
            assertThat(connection.channel.isOpen()).isTrue();

            block = FramesTarget.CALL + "be".repeat(300);
            connection.send(FramesTarget.frame(
                    FramesTarget.HEADERS,
                    FramesTarget.END_HEADERS,
                    3,
                    HexFormat.of().parseHex(block)));

            assertThat(connection.channel.isOpen()).isFalse();
            assertThat(connection.received.toString(StandardCharsets.ISO_8859_1))
                    .contains("the headers are larger than");
        }
    }

    @TestFactory
    Stream<DynamicTest> theMemoryOfHttp1IsCounted() {
        var get = "GET /w HTTP/1.1\r\nHost: a\r\n";
        var inputs = Map.of(
                "an incomplete line", get + "A: " + "b".repeat(500_000),
                "an incomplete head", get + "A:\r\n".repeat(4000),
                "a request that waits for its answer", get + "A: " + "b".repeat(500_000) + "\r\n\r\n",
                "requests behind it", (get + "\r\n").repeat(2000),
                "an incomplete frame", WebSocketTarget.UPGRADE + "\201\377\0\0\0\0\0\10\0\0" + "\0".repeat(500_000));
        return inputs.entrySet().stream()
                .map(input -> DynamicTest.dynamicTest(input.getKey(), () -> {
                    for (int bytes : new int[] {16 << 20, 256 << 10}) {
                        try (var connection = WebSocketTarget.connect(bytes)) {
                            connection.send(Unpooled.wrappedBuffer(WebSocketTarget.bytes(input.getValue())));
                            assertThat(connection.channel.isOpen())
                                    .as("open with %d bytes", bytes)
                                    .isEqualTo(bytes > 1 << 20);
                        }
                    }
                }));
    }
}
