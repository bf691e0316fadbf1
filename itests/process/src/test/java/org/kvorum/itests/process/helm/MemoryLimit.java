// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kvorum.itests.support.Await;

/**
 * Three members with the smallest memory limit that needs no options. They store more data than that limit, and get
 * keys until they refuse them. None may be killed or exit, and all must start again with that state.
 */
final class MemoryLimit {
    private static final int LIMIT = 256 << 20;
    private static final int CLIENTS = 16;
    private static final int VALUES_PER_CLIENT = 80;
    private static final int VALUE_BYTES = 256 << 10;
    private static final int BATCH = 128;

    /** A member may reject a request to protect its memory. */
    private static final Await RETRY = Await.every(500).ignoring(ExecutionException.class::isInstance);

    private MemoryLimit() {}

    static void check(Node node) throws Exception {
        var release = new Release(node, "kvorum-small", "resources.requests.memory=" + LIMIT, List.of());
        node.addVolumes(3);
        release.apply("resources.limits.memory=" + LIMIT);
        release.awaitHealthy("members with 256 MiB", 3);
        assertThat(release.exec("cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes"))
                .isEqualToIgnoringNewLines("" + LIMIT);

        var endpoints = release.addresses().stream()
                .map(address -> "http://" + address + ":2379")
                .toArray(String[]::new);
        int keys;
        try (var client = Client.builder()
                .endpoints(endpoints)
                .loadBalancerPolicy("round_robin")
                .maxInboundMessageSize(LIMIT)
                .build()) {
            useLargeValues(client);
            release.awaitHealthy("more data than memory", 3);
            keys = fillIndex(client);
        }
        awaitKeys(node, release, keys);
        node.print(release.exec("grep RssAnon /proc/1/status").strip().replaceAll("\\s+", " "));

        var pods = release.pods();
        node.api().delete(ApiClient.CORE + "/pods");
        release.awaitNew(pods);
        awaitKeys(node, release, keys);
        release.uninstall();
    }

    private static void useLargeValues(Client client) throws InterruptedException, ExecutionException {
        var threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            var tasks =
                    IntStream.range(0, CLIENTS).<Callable<Integer>>mapToObj(id -> () -> writeWatchAndRead(client, id));
            for (var read : threads.invokeAll(tasks.toList())) {
                assertThat(read.get()).isEqualTo(VALUES_PER_CLIENT);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the number of correct values in one large response. The watcher only adds load. */
    private static int writeWatchAndRead(Client client, int id) {
        var content = new byte[VALUE_BYTES];
        new Random(id).nextBytes(content);
        var value = ByteSequence.from(content);
        var prefix = bytes("large/" + id + "/");
        var watcher = client.getWatchClient()
                .watch(prefix, WatchOption.builder().isPrefix(true).build(), events -> {});
        try (watcher) {
            for (int i = 0; i < VALUES_PER_CLIENT; i++) {
                var key = prefix.concat(bytes("" + i));
                retry(() -> client.getKVClient().put(key, value));
            }
            var all = retry(() -> client.getKVClient()
                    .get(prefix, GetOption.builder().isPrefix(true).build()));
            return (int) all.getKvs().stream()
                    .filter(pair -> pair.getValue().equals(value))
                    .count();
        }
    }

    /** Returns the number of keys that were acknowledged before the NOSPACE alarm. */
    private static int fillIndex(Client client) {
        for (int keys = 0; ; keys += BATCH) {
            var puts = IntStream.range(keys, keys + BATCH)
                    .mapToObj(i -> Op.put(bytes("small/%058d".formatted(i)), ByteSequence.EMPTY, PutOption.DEFAULT))
                    .toArray(Op[]::new);
            boolean accepted = retry(() -> client.getKVClient()
                    .txn()
                    .Then(puts)
                    .commit()
                    .thenApply(response -> true)
                    .exceptionallyCompose(failure -> failure.toString().contains("database space exceeded")
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(failure)));
            if (!accepted) {
                assertThat(keys).as("the keys that fit").isGreaterThan(50_000);
                return keys;
            }
        }
    }

    private static void awaitKeys(Node node, Release release, int keys) {
        node.await("all members have the " + keys + " keys that fit", () -> {
            release.assertHealthy(3);
            for (var address : release.addresses()) {
                assertThat(release.range(address, "large", true).text("count"))
                        .isEqualTo("" + CLIENTS * VALUES_PER_CLIENT);
                assertThat(release.range(address, "small", true).text("count")).isIn("" + keys, "" + (keys + BATCH));
            }
        });
    }

    private static <T> T retry(Callable<CompletableFuture<T>> request) {
        return RETRY.until(() -> "a response", () -> request.call().get(4, TimeUnit.MINUTES), response -> true);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
