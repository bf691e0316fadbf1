// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.rpc.fake.FakePairs;

final class PairsMessageTest {
    @Test
    void piecesOfAnyLengthMakeTheSameMessage() {
        for (int seed = 0; seed < 2000; seed++) {
            var random = new SplittableRandom(seed);
            var message = new PairsMessage();
            var expected = new WireWriter(16);
            for (int field = 1 + random.nextInt(4); 0 < field; field--) {
                var pairs = new ArrayList<Bytes>();
                for (int i = random.nextInt(5); 0 < i; i--) {
                    var pair = new byte[random.nextInt(1 << random.nextInt(10))];
                    random.nextBytes(pair);
                    pairs.add(Bytes.wrap(pair));
                    expected.bytesPresent(field, pairs.getLast());
                }
                message.pairs(field, random.nextBoolean() ? pairs : new FakePairs(pairs, () -> {}));
            }

            var read = ByteBuffer.allocate((int) message.length());
            while (read.hasRemaining()) {
                var piece = ByteBuffer.allocate(1 + random.nextInt(1 << random.nextInt(11)));
                message.read(piece);
                assertThat(piece.position()).as("seed %d", seed).isPositive();
                read.put(piece.flip());
            }

            assertThat(Bytes.wrap(read.array())).as("seed %d", seed).isEqualTo(expected.toBytes());
        }
    }
}
