// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A request within the operator's limit is in the log of every member, so every member must be able to store it, now
 * and after a restart.
 */
@Tag("full")
class LargeValuesTest {
    private static final int VALUE_BYTES = 18_000_000;

    @Test
    void everyMemberAcceptsTheLargestAllowedValue(@TempDir Path directory) throws Exception {
        var cluster = KvorumCluster.start(
                directory, 3, "--max-request-bytes=33554432", "--snapshot-count=10", "--snapshot-catchup-entries=1");
        try (cluster) {
            var absent = cluster.anyBut(cluster.awaitLeader());
            absent.kill();
            var writer = cluster.anyBut(absent);
            Asked.put(writer, "small", "value");
            var random = new Random(1);
            var large = random(random, VALUE_BYTES);
            write(() -> writer.client().getKVClient().put(bytes("large"), large));
            var part = random(random, VALUE_BYTES / 3);
            write(() -> writer.client()
                    .getKVClient()
                    .txn()
                    .Then(put("one", part), put("two", part), put("three", part))
                    .commit());
            for (int i = 0; i < 30; i++) {
                Asked.putSoon(writer, "later", "value " + i);
            }

            absent.start();
            absent.awaitLine("applied snapshot", KvorumCluster.TIMEOUT);
            Asked.assertSameHash(cluster);

            for (var member : cluster.members()) {
                member.kill();
            }
            cluster.startAll();
            cluster.awaitHealthy();
            Asked.assertSameHash(cluster);
            try (var client = Security.apply(Client.builder(), absent.unit().host())
                    .endpoints(absent.clientUrl())
                    .maxInboundMessageSize(2 * VALUE_BYTES)
                    .build()) {
                var found = await(client.getKVClient().get(bytes("large"))).getKvs();
                // containsExactly would print the value
                assertThat(found.get(0).getValue().equals(large)).isTrue();
            }
        }
    }

    /**
     * Retries until the write succeeds: on a busy machine, a large value can delay the members for so long that they
     * elect a leader again.
     */
    private static <T> void write(Supplier<CompletableFuture<T>> request) {
        var unused = KvorumCluster.await("a large write", () -> Optional.of(KvorumCluster.get(request.get())));
    }

    private static Op put(String key, ByteSequence value) {
        return Op.put(bytes(key), value, PutOption.DEFAULT);
    }

    private static ByteSequence random(Random random, int length) {
        var value = new byte[length];
        random.nextBytes(value);
        return ByteSequence.from(value);
    }

    private static <T> T await(CompletableFuture<T> response) throws Exception {
        return response.get(60, TimeUnit.SECONDS);
    }
}
