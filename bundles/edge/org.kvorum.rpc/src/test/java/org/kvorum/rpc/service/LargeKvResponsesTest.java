// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.TxnOpResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.fake.FakeMember;
import org.kvorum.rpc.fake.FakePairs;

final class LargeKvResponsesTest {
    private final Headers headers = new Headers(new FakeMember());
    private final Random random = new Random(1);

    @Test
    void aTransactionWhoseShortResultsAddUpIsSentInParts() {
        int large = 0;
        for (int i = 0; i < 40; i++) {
            var txn = txn(random.nextInt(128), true);
            var whole = new KvResponses(headers).txn(txn.revision(), txn);

            var message = new LargeKvResponses(headers).of(txn);

            if (message == null) {
                assertThat(whole.length()).isLessThan(2_200_000);
            } else {
                large++;
                assertThat(message.partBytesMax()).isLessThan(100_000);
                assertThat(message.heldBytes()).isBetween((long) whole.length(), whole.length() * 11L / 10);
                assertThat(message.gather().equals(whole)).isTrue();
            }
        }
        assertThat(large).isBetween(5, 35);
    }

    @Test
    void manyTinyResultsNeedFewObjects() {
        TxnOpResult result = new RangeResult.Rows(7, List.of(Bytes.wrap(new byte[30])), false, 1);
        for (int level = 0; level < 3; level++) {
            result = new WriteResult.Txn(7, true, Collections.nCopies(42, result));
        }

        var message = Objects.requireNonNull(new LargeKvResponses(headers).of((WriteResult) result));

        assertThat(message.heldBytes()).isBetween(message.length(), message.length() * 11 / 10);
    }

    @Test
    void tinyResultsBetweenStoredOnesNeedFewObjects() {
        var pairs = List.of(Bytes.wrap(new byte[1024]));
        for (int i = 0; i < 100; i++) {
            var results = new ArrayList<TxnOpResult>(
                    Collections.nCopies(random.nextInt(128), new RangeResult.Rows(7, List.of(), false, 0)));
            int stored = 1 + random.nextInt(3);
            for (int j = 0; j < stored; j++) {
                var later = new FakePairs(pairs, () -> {});
                results.add(
                        random.nextInt(results.size() + 1),
                        switch (random.nextInt(3)) {
                            case 0 -> new RangeResult.Rows(7, later, false, 1);
                            case 1 -> new WriteResult.Deleted(7, 1, later);
                            default -> new WriteResult.Put(7, later);
                        });
            }
            var txn = new WriteResult.Txn(7, random.nextBoolean(), results);
            if (random.nextBoolean()) {
                txn = new WriteResult.Txn(7, random.nextBoolean(), List.of(txn));
            }

            var message = Objects.requireNonNull(new LargeKvResponses(headers).of(txn));

            assertThat(message.heldBytes()).isLessThan(message.length() + 1000L * stored);
            assertThat(message.gather()).isEqualTo(new KvResponses(headers).txn(7, txn));
        }
    }

    private WriteResult.Txn txn(int operations, boolean nests) {
        var results = new ArrayList<TxnOpResult>();
        for (int i = 0; i < operations; i++) {
            var pair = Bytes.wrap(new byte[random.nextInt(16_000)]);
            List<Bytes> pairs = Collections.nCopies(random.nextInt(5), pair);
            results.add(
                    switch (random.nextInt(nests ? 4 : 3)) {
                        case 0 -> new RangeResult.Rows(7, pairs, false, pairs.size());
                        case 1 -> new WriteResult.Deleted(7, pairs.size(), pairs);
                        case 2 -> new WriteResult.Put(7, pairs.isEmpty() ? pairs : List.of(pair));
                        default -> txn(random.nextInt(20), false);
                    });
        }
        return new WriteResult.Txn(7, random.nextBoolean(), results);
    }
}
