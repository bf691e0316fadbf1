// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** An operator tries Kvorum on one member of an etcd cluster, with too little memory. The others never stop. */
@Needs(Program.ETCD)
class SmallHeapTest {
    /** Its data budget is 26 MiB, and the index may take 75 MiB at startup. */
    private static final String HEAP = "-Xmx128m";

    private static final int KEY_BYTES = 10_000;
    private static final int KEYS_PER_MEGABYTE = 100;

    @TempDir
    Path directory;

    private int keys;

    @Test
    void memberRefusesOrStopsAndNamesTheMemoryThatItNeeds() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD, Kind.ETCD, Kind.ETCD))) {
            var leader = cluster.members().get(0);
            var first = cluster.members().get(1);
            var second = cluster.members().get(2);
            cluster.lead(leader);
            write(leader, 22);

            // The data fits at first, and grows.
            first.terminate();
            first.setJavaOptions(HEAP);
            cluster.replaceProgram(first, Kind.KVORUM);
            write(leader, 10);
            Waiting.until(first + " stops", () -> leader.admin().put("small") && first.isAlive(), alive -> !alive);
            assertThat(first.logged("so that the etcd members can continue")).isPositive();
            assertThat(first.logged("raising the NOSPACE alarm")).isZero();
            cluster.replaceProgram(first, Kind.ETCD);

            // It exceeds the budget, and later the heap.
            second.setJavaOptions(HEAP);
            var advice = "";
            for (int megabytes : List.of(1, 80)) {
                write(leader, megabytes);
                cluster.awaitCaughtUp(second);
                second.terminate();
                var before = files(second);
                second.become(Kind.KVORUM);
                second.spawn();
                assertThat(second.awaitEnd()).isOne();
                assertThat(files(second)).isEqualTo(before);
                assertThat(second.log()).contains("give the member at least");
                advice = second.log().replaceAll("(?s).*(-Xmx\\d+m).*", "$1");
                cluster.replaceProgram(second, Kind.ETCD);
            }

            second.terminate();
            second.setJavaOptions(advice);
            cluster.replaceProgram(second, Kind.KVORUM);
            write(second, 1);
            assertThat(leader.client().getMaintenanceClient().listAlarms().get().getAlarms())
                    .isEmpty();
        }
    }

    private void write(MixedMember member, int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            var puts = Stream.generate(
                            () -> ByteSequence.from("%010d".formatted(keys++) + "k".repeat(KEY_BYTES), UTF_8))
                    .limit(KEYS_PER_MEGABYTE)
                    .map(key -> Op.put(key, ByteSequence.EMPTY, PutOption.DEFAULT))
                    .toArray(Op[]::new);
            // On a busy machine, an election can fail a write.
            Waiting.until(
                    "a write",
                    () -> member.client()
                            .getKVClient()
                            .txn()
                            .Then(puts)
                            .commit()
                            .get(),
                    written -> true);
        }
    }

    /** Returns the hashes of the member's files, and 0 for its directories. */
    private Map<Path, Integer> files(MixedMember member) throws IOException {
        var hashes = new TreeMap<Path, Integer>();
        try (var paths = Files.walk(directory.resolve(member.name()).resolve("data"))) {
            for (var path : paths.toList()) {
                hashes.put(path, Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return hashes;
    }
}
