// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.clients;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.KvorumClient;

/** The operations that are measured. Each library has its default options. */
interface ClientLibrary {
    CompletableFuture<?> put(byte[] key, byte[] value);

    CompletableFuture<?> get(byte[] key);

    /** Completes when the watch is created. */
    CompletableFuture<?> watch(byte[] key);

    /** Kvorum's client. */
    final class Own implements ClientLibrary {
        private final KvorumClient client;

        Own(String endpoint) {
            client = KvorumClient.connect(endpoint);
        }

        @Override
        public CompletableFuture<?> put(byte[] key, byte[] value) {
            return client.keyValue().put(Bytes.wrap(key), Bytes.wrap(value));
        }

        @Override
        public CompletableFuture<?> get(byte[] key) {
            return client.keyValue().get(Bytes.wrap(key));
        }

        @Override
        public CompletableFuture<?> watch(byte[] key) {
            return client.watch()
                    .watch(WatchRequest.of(KeyRange.single(Bytes.wrap(key))), (revision, events) -> {})
                    .created();
        }
    }

    /** jetcd. */
    final class Jetcd implements ClientLibrary {
        private final Client client;

        Jetcd(String endpoint) {
            client = Client.builder().endpoints(endpoint).build();
        }

        @Override
        public CompletableFuture<?> put(byte[] key, byte[] value) {
            return client.getKVClient().put(ByteSequence.from(key), ByteSequence.from(value));
        }

        @Override
        public CompletableFuture<?> get(byte[] key) {
            return client.getKVClient().get(ByteSequence.from(key));
        }

        @Override
        public CompletableFuture<?> watch(byte[] key) {
            var created = new CompletableFuture<>();
            client.getWatchClient()
                    .watch(
                            ByteSequence.from(key),
                            WatchOption.builder().withCreateNotify(true).build(),
                            created::complete,
                            created::completeExceptionally);
            return created;
        }
    }
}
