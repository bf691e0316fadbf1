// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the seeds of each fuzz target, and the inputs that Jazzer has found: {@code corpus} has one in each line, in
 * Base64.
 */
class CorpusTest {
    @TestFactory
    Stream<DynamicTest> everyInputPasses() {
        return Fuzzer.TARGETS.keySet().stream()
                .map(name -> DynamicTest.dynamicTest(name, () -> {
                    var target = Fuzzer.target(name);
                    var inputs = new ArrayList<>(target.seeds());
                    Files.readAllLines(Path.of("corpus", name + ".txt"))
                            .forEach(line -> inputs.add(Base64.getDecoder().decode(line)));
                    inputs.forEach(input -> Fuzzer.check(target, input));
                }));
    }

    @Test
    void anAllocationAboveTheBoundIsAFinding() {
        var believer = new FuzzTarget() {
            @Override
            public void run(byte[] input) {
                Objects.requireNonNull(Unpooled.wrappedBuffer(new byte[input[0] << 16]));
            }

            @Override
            public long allowedBytes(byte[] input) {
                return 1 << 20;
            }

            @Override
            public List<byte[]> seeds() {
                return List.of();
            }
        };
        assertThatThrownBy(() -> Fuzzer.check(believer, new byte[] {17})).hasMessageContaining("allocates");
    }
}
