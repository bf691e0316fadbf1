// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvClient;
import org.kvorum.client.KvorumClient;
import org.kvorum.itests.support.Relay;

/** Gives each test its own server and a client. A {@link Relay} in front of the server stands for one member. */
@Execution(ExecutionMode.CONCURRENT)
abstract class ServerPerTest {
    /** Longer than a test may take, so nothing passes because a lease expires or a request times out. */
    static final Duration FOREVER = Duration.ofHours(1);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    Path directory;
    Server server;

    /** A client without faults. */
    KvorumClient direct;

    KvClient kv;

    /** Returns whether the server is real etcd. */
    abstract boolean isEtcd();

    @BeforeEach
    void start(@TempDir Path temporary) {
        directory = temporary;
        server = closing(new Server(isEtcd(), directory, "http://127.0.0.1:PORT"));
        direct = connect(server.url());
        kv = direct.keyValue();
    }

    @AfterEach
    void stop() throws Exception {
        for (var resource : resources) {
            resource.close();
        }
    }

    <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    Relay relay() throws IOException {
        return closing(new Relay(server.url()));
    }

    static KvorumClient.Builder builder(String... endpoints) {
        return KvorumClient.builder().endpoints(endpoints).timeout(FOREVER);
    }

    KvorumClient connect(String... endpoints) {
        return closing(builder(endpoints).connect());
    }

    long count(String prefix) {
        return kv.get(Get.prefix(prefix).countOnly()).join().count();
    }

    static CompletableFuture<Void> all(int count, IntFunction<CompletableFuture<?>> call) {
        return CompletableFuture.allOf(IntStream.range(0, count).mapToObj(call).toArray(CompletableFuture<?>[]::new));
    }
}
