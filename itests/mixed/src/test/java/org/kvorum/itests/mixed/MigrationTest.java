// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.bytes;
import static org.kvorum.itests.mixed.StaticClusterTest.value;
import static org.kvorum.itests.mixed.Waiting.get;

import io.etcd.jetcd.options.GetOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** A cluster of etcd is migrated to Kvorum, member by member, while clients write. */
@Needs(Program.ETCD)
class MigrationTest {
    /** Allows to return to etcd. */
    private static final String CAP = "--max-cluster-version=" + Kind.OLDER_ETCD.release();

    @TempDir
    Path directory;

    @Test
    void noKeyIsLostOnTheWayThereAndBack() throws Exception {
        var initialMembers = List.of(Kind.OLDER_ETCD, Kind.OLDER_ETCD, Kind.OLDER_ETCD);
        try (var cluster = MixedCluster.found(directory, initialMembers, MigrationTest::flags);
                var writer = new Writer(cluster, Duration.ofMillis(20))) {
            writer.start();
            replace(cluster, Kind.KVORUM, 3);
            cluster.checkEqual();
            assertThat(cluster.members()).allMatch(member -> member.kind() == Kind.KVORUM);
            cluster.awaitClusterVersion(Kind.OLDER_ETCD.release());

            replace(cluster, Kind.OLDER_ETCD, 3);
            cluster.checkEqual();
            cluster.awaitClusterVersion(Kind.OLDER_ETCD.release());

            replace(cluster, Kind.KVORUM, 3);
            for (var member : cluster.members()) {
                member.terminate();
                member.dropFlag(CAP);
                member.restart();
            }
            cluster.awaitClusterVersion("3.7");
            writer.awaitMore(100);
            writer.stop();
            cluster.checkEqual();
            writer.checkAll(cluster);
        }
    }

    /** Only the program changes. Every other member is killed, and the others are asked to end. */
    @ParameterizedTest
    @CsvSource({"ETCD, 1", "OLDER_ETCD, 3"})
    void bothProgramsStartOnTheSameDataDirectory(Kind etcd, int size) throws Exception {
        try (var cluster = MixedCluster.found(directory, Collections.nCopies(size, etcd), Kind::eagerSnapshots);
                var writer = new Writer(cluster, Duration.ZERO)) {
            writer.start();
            for (var program : List.of(Kind.KVORUM, etcd, Kind.KVORUM, etcd)) {
                for (int i = 0; i < size; i++) {
                    var member = cluster.members().get(i);
                    writer.awaitMore(50);
                    if (i % 2 == 0) {
                        member.kill();
                    } else {
                        member.terminate();
                    }
                    cluster.replaceProgram(member, program);
                }
                cluster.checkEqual();
                cluster.awaitClusterVersion(etcd.release());
            }
            writer.stop();
            cluster.checkEqual();
            writer.checkAll(cluster);
        }
    }

    private static List<String> flags(Kind kind) {
        return kind == Kind.KVORUM ? List.of(CAP) : List.of();
    }

    /** Replaces members of the other kind, including the leader. */
    private static void replace(MixedCluster cluster, Kind by, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            cluster.join(by);
            var leader = cluster.leader();
            var leaving =
                    leader.kind() != by ? leader : cluster.first(by == Kind.KVORUM ? Kind.OLDER_ETCD : Kind.KVORUM);
            cluster.leave(leaving);
            System.out.println(leaving + " has left; " + cluster.members());
        }
    }

    /** Writes one key after the other, and repeats each write until it is acknowledged. */
    private static final class Writer implements AutoCloseable {
        private final MixedCluster cluster;
        private final Duration pause;
        private final AtomicBoolean ended = new AtomicBoolean();
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final Thread thread = new Thread(this::write, "writer");

        Writer(MixedCluster cluster, Duration pause) {
            this.cluster = cluster;
            this.pause = pause;
        }

        void start() {
            thread.start();
        }

        private void write() {
            int next = 0;
            while (!ended.get()) {
                var alive = cluster.alive();
                if (alive.isEmpty()) {
                    Waiting.pause(Duration.ofMillis(20));
                    continue;
                }
                try {
                    alive.get(next % alive.size())
                            .client()
                            .getKVClient()
                            .put(bytes("written/" + next), bytes("v" + next))
                            .get(5, TimeUnit.SECONDS);
                    next++;
                    acknowledged.set(next);
                    Waiting.pause(pause);
                } catch (Exception tryTheNext) {
                    Waiting.pause(Duration.ofMillis(20));
                }
            }
        }

        /** Waits until this many more writes are acknowledged. */
        void awaitMore(int count) {
            int wanted = acknowledged.get() + count;
            Waiting.until(wanted + " writes are acknowledged", acknowledged::get, now -> wanted <= now);
        }

        void stop() {
            ended.set(true);
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }

        void checkAll(MixedCluster now) throws Exception {
            int count = acknowledged.get();
            assertThat(count).isGreaterThan(100);
            for (var member : now.members()) {
                assertThat(get(member.client()
                                        .getKVClient()
                                        .get(
                                                bytes("written/"),
                                                GetOption.builder()
                                                        .isPrefix(true)
                                                        .withCountOnly(true)
                                                        .build()))
                                .getCount())
                        .isBetween((long) count, count + 1L);
            }
            for (int i = 0; i < count; i += 1 + count / 500) {
                assertThat(value(now.members().get(0), "written/" + i)).isEqualTo("v" + i);
            }
            System.out.println(count + " acknowledged writes are all there");
        }

        @Override
        public void close() {
            stop();
        }
    }
}
