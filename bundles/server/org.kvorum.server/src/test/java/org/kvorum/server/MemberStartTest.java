// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.memory.MemoryEngine;

/** A member that runs without OSGi. */
final class MemberStartTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void aReadyCallbackMayWaitForAnotherThreadThatClosesTheMember() throws Exception {
        var answer = new CompletableFuture<DiscoveredCluster>();
        try (var cluster = new LocalCluster(directory)) {
            cluster.url("m");
            var member = new StandaloneMemberFactory()
                    .start(
                            cluster.config("m", "new"),
                            RealParts.factories(new MemoryEngine(), new Mode(answer)),
                            failure -> {});
            var closed = new CompletableFuture<Boolean>();
            var unused = member.ready()
                    .whenComplete(
                            (started, failure) -> closed.complete(ends(CompletableFuture.runAsync(member::close))));

            answer.complete(new DiscoveredCluster("other=http://127.0.0.1:1", "t"));

            assertThat(LocalCluster.get(closed)).isTrue();
        }
    }

    @Test
    void anEngineThatLacksAClassMakesTheStartFail() throws Exception {
        var before = memberThreads();
        try (var cluster = new LocalCluster(directory)) {
            cluster.url("m");
            var answer = new CompletableFuture<DiscoveredCluster>();
            var parts = RealParts.factories(new UnlinkedEngine(), new Mode(answer));
            var member = new StandaloneMemberFactory().start(cluster.config("m", "new"), parts, failure -> {});

            answer.complete(new DiscoveredCluster(cluster.config("m", "new").get(Setting.INITIAL_CLUSTER), "t"));

            assertThat(member.ready()).failsWithin(1, TimeUnit.MINUTES);
            assertThat(member.ready()
                            .handle((ready, failure) -> String.valueOf(failure))
                            .get())
                    .contains("NoClassDefFoundError: org/tape/Driver");
            member.close();
        }
        assertThat(memberThreads()).isSubsetOf(before);
    }

    private static Set<Thread> memberThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kvorum-"))
                .collect(Collectors.toSet());
    }

    private static boolean ends(CompletableFuture<Void> task) {
        try {
            task.get(1, TimeUnit.MINUTES);
            return true;
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            return false;
        }
    }

    /** An engine in a jar whose dependencies are missing. */
    private static final class UnlinkedEngine implements StorageEngine {
        @Override
        public String name() {
            return "memory";
        }

        @Override
        public boolean durable() {
            return false;
        }

        @Override
        public Store open(StoreOptions options) {
            throw new NoClassDefFoundError("org/tape/Driver");
        }
    }

    private record Mode(CompletableFuture<DiscoveredCluster> answer) implements Discovery {
        @Override
        public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
            return answer;
        }

        @Override
        public String mode() {
            return "static";
        }
    }
}
