// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.StartException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.server.ForwardingStore;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.start.MemberParts;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.xodus.XodusEngine;

/** The recovery with {@code --unsafe-skip-entries} that docs/operate/disaster-recovery.md describes. */
final class SkippedEntriesTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Pattern INTERVAL = Pattern.compile("log entries (\\d+) to (\\d+)");
    private static final String POISON = "poison";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void parsesIndexesAndIntervals() {
        var entries = SkippedEntries.parse(List.of("17", "20-25"));
        assertThat(List.of(16L, 17L, 18L, 19L, 20L, 25L, 26L))
                .filteredOn(entries::contains)
                .containsExactly(17L, 20L, 25L);
        assertThat(SkippedEntries.parse(List.of()).contains(0)).isFalse();
        for (var wrong : List.of("", "x", "-5", "5-", "1-2-3", "99999999999999999999")) {
            assertThatThrownBy(() -> SkippedEntries.parse(List.of(wrong)))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("--unsafe-skip-entries");
        }
    }

    @Test
    void refusesIndexesThatDidNotExistYet() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            cluster.found("a");
            LocalCluster.put(cluster.member("a"), "k", "1");
            cluster.stop("a");

            cluster.with("unsafe-skip-entries", "4-1000");
            assertThat(cluster.begin("a", "existing").ended().get())
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the log ended at index");
        }
    }

    @Test
    void aClusterContinuesWithoutTheEntryThatStoppedEveryMember() throws Exception {
        try (var cluster = new LocalCluster(directory)
                .with("storage-engine", "xodus")
                .with("backend-batch-limit", "1")
                .with(SkippedEntriesTest::withRefusingEngine)) {
            cluster.found("a", "b", "c");
            var member = cluster.member("a");
            LocalCluster.put(member, "before", "1");
            propose(member, "poisoned", POISON);
            propose(member, "after", "1");

            var index = findPoison(cluster);
            cluster.with("unsafe-skip-entries", index);
            for (var name : NAMES) {
                cluster.begin(name, "existing");
            }
            LocalCluster.put(cluster.leader(), "later", "1");
            LocalCluster.await(() -> cluster.members().stream()
                            .map(each -> each.keys().hashKv(0))
                            .distinct()
                            .count()
                    == 1);
            // The put after the poison may be lost, because it was not acknowledged before the members stopped.
            assertThat(LocalCluster.keys(cluster.leader())).isBetween(2L, 3L);
        }
    }

    /** Restarts the members repeatedly. Each start gets a little further, until one reports a single entry. */
    private static String findPoison(LocalCluster cluster) throws IOException {
        while (true) {
            // The last member may not learn that the entry is committed.
            LocalCluster.await(() -> ended(cluster).size() >= 2);
            var named = ended(cluster).stream()
                    .map(failure -> INTERVAL.matcher(String.valueOf(failure.getMessage())))
                    .filter(found -> found.find() && found.group(1).equals(found.group(2)))
                    .findFirst();
            NAMES.forEach(cluster::stop);
            if (named.isPresent()) {
                return named.get().group(1);
            }
            for (var name : NAMES) {
                cluster.begin(name, "existing");
            }
        }
    }

    private static List<Throwable> ended(LocalCluster cluster) {
        return NAMES.stream()
                .map(name -> cluster.node(name).ended())
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
    }

    /** Does not wait for a response, because the members may stop before. */
    private static void propose(KvorumMember member, String key, String value) {
        var put = new PutRequest(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
        CompletableFuture<?> unused = member.propose(put, Caller.process());
    }

    private static MemberParts withRefusingEngine(MemberParts parts) {
        return parts.with(new RefusingEngine());
    }

    /** A Xodus engine that violates its contract and refuses a certain value. */
    private static final class RefusingEngine implements StorageEngine {
        private final StorageEngine engine = new XodusEngine();

        @Override
        public String name() {
            return engine.name();
        }

        @Override
        public boolean durable() {
            return true;
        }

        @Override
        public Store open(StoreOptions options) {
            return new ForwardingStore(engine.open(options)) {
                @Override
                public void write(WriteBatch batch) {
                    for (var write : batch.writes()) {
                        var value = write.value();
                        if (value != null && value.toStringUtf8().contains(POISON)) {
                            throw new StorageException("a value is too bad");
                        }
                    }
                    super.write(batch);
                }
            };
        }
    }
}
