// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HeapArraysTest {
    @Test
    void shortArraysCostTheirLengthAndOthersAboutTwiceAtMost() {
        for (long length = 1; length < 5 << 20; length += 1 + length / 1000) {
            assertThat(HeapArrays.bytes(length))
                    .isBetween(length, length <= 4096 ? length : 2 * length + 16)
                    .isGreaterThanOrEqualTo(HeapArrays.bytes(length - 1));
        }
    }

    @Test
    @Tag("full")
    void whatIsCountedFitsIntoARealHeap() throws Exception {
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseG1GC",
                        "-XX:G1HeapRegionSize=1m",
                        "-XX:ParallelGCThreads=2",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Fills two thirds of the heap with arrays of each size, and smaller ones between them. */
    static final class Filler {
        private Filler() {}

        public static void main(String[] args) {
            for (int length = 100; length < 3 << 20; length += length / 10) {
                System.out.println(length);
                var arrays = new ArrayList<byte[]>();
                for (long counted = 0; counted < 42 << 20; ) {
                    var array = new byte[arrays.size() % 2 == 0 ? length : 30_000];
                    arrays.add(array);
                    counted += HeapArrays.bytes(array.length);
                }
            }
        }
    }
}
