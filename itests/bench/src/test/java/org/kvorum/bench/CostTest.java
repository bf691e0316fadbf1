// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/**
 * Counts what does not depend on the speed of the machine, to notice when a member becomes more expensive. If a change
 * is worth its price, raise the number and say why in the commit; if it saves something, lower it.
 */
@Tag("full")
class CostTest {
    /** With the first compiler only, which removes no allocations. */
    private static final double BYTES_PER_PUT = 7_800;

    private static final double CLASSES_AT_START = 4_800;
    private static final double TOLERANCE = 1.1;
    private static final int WARM_UP = 500;
    private static final int PUTS = 1_000;

    /** The cheapest one counts, because the platform bundles may start during a round. */
    private static final int ROUNDS = 3;

    /**
     * The threads that a put passes: gRPC, Raft, WAL and apply. The others run periodic tasks, so what they allocate
     * during a round depends on its duration.
     */
    private static final List<String> THREADS = List.of("kvorum-rpc", "kvorum-peers", "kvorum-wal", "kvorum-apply");

    @TempDir
    private Path directory;

    @Test
    void aPutAndAStartBecomeNoMoreExpensive() throws Exception {
        var loaded = directory.resolve("classes");
        var options = ShortLived.JAVA_OPTIONS + " -Xlog:class+load:file=" + loaded + "::filecount=0";
        var url = "http://127.0.0.1:" + FreePorts.of(1)[0];
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        // Without commits of the engine, and with few ticks of Raft: on a busy machine, there would be more of them for
        // each put.
        flags.addAll(List.of(
                "--unsafe-no-fsync",
                "--heartbeat-interval=5000",
                "--election-timeout=50000",
                "--backend-batch-interval=1h",
                "--backend-batch-limit=1000000"));
        try (var member = new MemberProcess(directory, flags);
                var client = Client.builder().endpoints(url).build()) {
            // a trained cache loads all its classes, also those that this member does not need
            member.setVariables(Map.of("KVORUM_ARCHIVE", "no", "KVORUM_JAVA_OPTS", options));
            member.start();
            put(client, 1);
            // The platform bundles start after a fixed delay: on a busy machine, before this put.
            double classes = Files.readAllLines(loaded).stream()
                    .takeWhile(line -> !line.contains("/platform/"))
                    .count();
            put(client, WARM_UP);
            double bytes = Double.MAX_VALUE;
            long before = allocatedBytes(member);
            for (int round = 0; round < ROUNDS; round++) {
                put(client, PUTS);
                long after = allocatedBytes(member);
                bytes = Math.min(bytes, (double) (after - before) / PUTS);
                before = after;
            }
            System.out.printf("%.0f bytes for a put, %.0f classes at the start%n", bytes, classes);

            assertThat(List.of(bytes, classes))
                    .as("bytes allocated for a put, and classes at the start")
                    .satisfiesExactly(
                            cost -> assertThat(cost).isBetween(1.0, TOLERANCE * BYTES_PER_PUT),
                            cost -> assertThat(cost).isBetween(CLASSES_AT_START / 2, TOLERANCE * CLASSES_AT_START));
        }
    }

    /** Returns what {@link #THREADS} have allocated. Below 100 MiB, a thread dump gives that in KiB or bytes. */
    private static long allocatedBytes(MemberProcess member) throws Exception {
        var dump = member.jcmd("Thread.print -e");
        long total = 0;
        for (var thread : THREADS) {
            long bytes = Pattern.compile("(?m)^\"" + thread + ".* allocated=(\\d+)([BKM]) ")
                    .matcher(dump)
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)) << (10 * "BKM".indexOf(found.group(2))))
                    .sum();
            assertThat(bytes).as("bytes allocated by %s in %s", thread, dump).isPositive();
            total += bytes;
        }
        return total;
    }

    /** One after the other, because the cost of a batch depends on its size, and that on the machine. */
    private static void put(Client client, int count) throws Exception {
        var value = ByteSequence.from(new byte[256]);
        for (int i = 0; i < count; i++) {
            client.getKVClient()
                    .put(ByteSequence.from("key-" + i, UTF_8), value)
                    .get();
        }
    }
}
