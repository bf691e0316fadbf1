// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.options.GetOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.MemberProcess;

/**
 * Kills the member at random times while clients write. After each restart, every acknowledged write exists completely,
 * and no revision is used twice.
 *
 * <p>{@code -Dkvorum.crash.rounds=N} sets the number of kills and the number of fail points, {@code -Dkvorum.seed=N}
 * their times and order.
 */
@Timeout(value = 1, unit = TimeUnit.DAYS) // it may be configured to run for hours
@Tag("full")
class CrashTest {
    private static final int ROUNDS = Integer.getInteger("kvorum.crash.rounds", 6);
    private static final int ROUNDS_WITH_SMALL_SNAPSHOTS = Math.max(2, ROUNDS / 5);

    /**
     * The fail points that a lone member reaches while clients write, and while its history and its log are compacted.
     */
    private static final List<String> FAIL_POINTS = List.of(
            "raftBeforeLeaderSend",
            "raftBeforeSave",
            "raftAfterSave",
            "raftBeforeAdvance",
            "raftBeforeWALSaveSnaphot",
            "walBeforeSync",
            "walAfterSync",
            "beforeApplyOneEntryNormal",
            "beforeStartDBTxn",
            "afterStartDBTxn",
            "beforeWritebackBuf",
            "afterWritebackBuf",
            "commitBeforePreCommitHook",
            "commitAfterPreCommitHook",
            "beforeCommit",
            "afterCommit",
            "compactBeforeCommitScheduledCompact",
            "compactAfterCommitScheduledCompact",
            "compactAfterAcquiredBatchTxLock",
            "compactBeforeCommitBatch",
            "compactAfterCommitBatch",
            "compactBeforeSetFinishedCompact",
            "compactAfterSetFinishedCompact",
            "defragBeforeCopy",
            "defragBeforeRename");

    private static final int FAIL_POINT_ROUNDS = Math.min(FAIL_POINTS.size(), Math.max(4, ROUNDS * 2 / 5));
    private static final int WRITERS = 16;
    private static final int PAGE_KEYS = 2000;
    /** Every writer also overwrites this key repeatedly. */
    private static final String OVERWRITTEN = "/last";

    /** So that a kill often interrupts a commit. */
    private static final String FREQUENT_COMMITS = "--backend-batch-interval=50ms";

    private final long seed = Long.getLong("kvorum.seed", System.nanoTime());
    private final Random random = new Random(seed);

    /**
     * The revision of each key's acknowledged write; for overwritten keys, the highest acknowledged sequence number.
     */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    private final Map<String, Long> acknowledgedSequence = new ConcurrentHashMap<>();
    private final AtomicLong sequence = new AtomicLong();
    private final AtomicLong highestRevision = new AtomicLong();

    @Test
    void nothingAcknowledgedIsLost(@TempDir Path directory) throws Exception {
        run(directory, ROUNDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "memory", "xodus"})
    void nothingAcknowledgedIsLostWhileTheLogIsCut(String engine, @TempDir Path directory) throws Exception {
        run(
                directory,
                ROUNDS_WITH_SMALL_SNAPSHOTS,
                "--storage-engine",
                engine,
                FREQUENT_COMMITS,
                "--snapshot-count",
                "500",
                "--max-wals",
                "2");
    }

    @Test
    void nothingAcknowledgedIsLostWithThePluginForRocksDb(@TempDir Path directory) throws Exception {
        run(
                directory,
                ROUNDS_WITH_SMALL_SNAPSHOTS,
                RocksDbPluginTest.install(directory),
                "--storage-engine=rocksdb",
                FREQUENT_COMMITS,
                "--snapshot-count=500",
                "--max-wals=2");
    }

    @ParameterizedTest
    @CsvSource({"bbolt, 1", "xodus, 2"})
    void nothingAcknowledgedIsLostWhenItEndsAtAFailPoint(String engine, int divisor, @TempDir Path directory)
            throws Exception {
        var points = new ArrayList<>(FAIL_POINTS);
        Collections.shuffle(points, random);
        try (var member = KvorumProcess.start(
                directory,
                MemberProcess.failPointsFlag(directory),
                "--storage-engine=" + engine,
                "--snapshot-count=200",
                "--compaction-batch-limit=50",
                "--compaction-sleep-interval=1ms")) {
            for (var point : points.subList(0, Math.max(1, FAIL_POINT_ROUNDS / divisor))) {
                write(member, client -> endAt(member, point, client));
                member.restart();
                check(member, point + ", -Dkvorum.seed=" + seed);
            }
        }
    }

    /** Compacts and defragments until the member reaches the point. */
    private void endAt(KvorumProcess member, String point, Client client) throws Exception {
        member.endAt(point);
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (member.isAlive()) {
            if (deadline < System.nanoTime()) {
                throw new AssertionError("the member does not reach the fail point " + point);
            }
            var unused = client.getKVClient().compact(highestRevision.get());
            KvorumProcess.pause(Duration.ofMillis(50));
            var unusedToo = client.getMaintenanceClient()
                    .defragmentMember(member.clientUrls().get(0));
            KvorumProcess.pause(Duration.ofMillis(50));
        }
    }

    private void run(Path directory, int rounds, String... flags) throws Exception {
        try (var member = KvorumProcess.start(directory, flags)) {
            for (int round = 1; round <= rounds; round++) {
                write(member, client -> {
                    KvorumProcess.pause(Duration.ofMillis(random.nextInt(600)));
                    member.kill();
                });
                member.restart();
                check(member, "round " + round + ", -Dkvorum.seed=" + seed);
            }
        }
        assertThat(acknowledged).as("acknowledged writes").hasSizeGreaterThan(rounds);
    }

    /** Ends the member. */
    private interface End {
        void of(Client client) throws Exception;
    }

    /** Writes until the member has ended. */
    private void write(KvorumProcess member, End end) throws Exception {
        var stop = new AtomicBoolean();
        try (var client = client(member)) {
            var writers = new ArrayList<Thread>();
            for (int w = 0; w < WRITERS; w++) {
                var writer = new Thread(new Writer(client, w, stop), "writer-" + w);
                writer.start();
                writers.add(writer);
            }
            awaitAcknowledgement(highestRevision.get());
            end.of(client);
            stop.set(true);
            for (var writer : writers) {
                writer.join();
            }
        }
    }

    /** Waits for the first acknowledged write: a member that is killed before has nothing to lose. */
    private void awaitAcknowledgement(long after) {
        Await.every(1).until("a write is acknowledged", () -> highestRevision.get() > after);
    }

    private final class Writer implements Runnable {
        private final Client client;
        private final int number;
        private final AtomicBoolean stop;

        Writer(Client client, int number, AtomicBoolean stop) {
            this.client = client;
            this.number = number;
            this.stop = stop;
        }

        @Override
        public void run() {
            while (!stop.get()) {
                long next = sequence.incrementAndGet();
                boolean overwrite = next % 3 == 0;
                var key = "crash/" + number + (overwrite ? OVERWRITTEN : "/" + next);
                PutResponse response;
                try {
                    response = respond(client.getKVClient().put(bytes(key), bytes(value(next))));
                } catch (Exception unknown) {
                    // Without an acknowledgement, the write may have happened or not.
                    continue;
                }
                long revision = response.getHeader().getRevision();
                acknowledged.put(key, revision);
                acknowledgedSequence.put(key, next);
                highestRevision.accumulateAndGet(revision, Math::max);
            }
        }

        /**
         * Waits as long as the member is running. Otherwise a cancelled put could be applied after the next write to
         * the same key.
         */
        private PutResponse respond(CompletableFuture<PutResponse> put) throws Exception {
            while (true) {
                try {
                    return put.get(100, TimeUnit.MILLISECONDS);
                } catch (TimeoutException notYet) {
                    if (stop.get()) {
                        throw notYet;
                    }
                }
            }
        }
    }

    private void check(KvorumProcess member, String when) throws Exception {
        try (var client = client(member)) {
            var pages = readAll(client);
            var byKey = new ConcurrentHashMap<String, KeyValue>();
            var revisions = new HashSet<Long>();
            for (var kv : pages.stream().flatMap(page -> page.getKvs().stream()).toList()) {
                byKey.put(kv.getKey().toString(UTF_8), kv);
                assertThat(revisions.add(kv.getModRevision()))
                        .as("%s: revision %d comes once", when, kv.getModRevision())
                        .isTrue();
                assertThat(isWhole(kv.getValue().toString(UTF_8)))
                        .as("%s: value of %s is whole", when, kv.getKey())
                        .isTrue();
            }
            acknowledged.forEach((key, revision) -> {
                var kv = byKey.get(key);
                if (kv == null) {
                    throw new AssertionError(when + ": acknowledged " + key + " is lost");
                }
                if (key.endsWith(OVERWRITTEN)) {
                    assertThat(kv.getModRevision())
                            .as("%s: %s is not older", when, key)
                            .isGreaterThanOrEqualTo(revision);
                    assertThat(sequenceOf(kv.getValue().toString(UTF_8)))
                            .as("%s: %s is not older", when, key)
                            .isGreaterThanOrEqualTo(acknowledgedSequence.get(key));
                } else {
                    assertThat(kv.getModRevision())
                            .as("%s: revision of %s", when, key)
                            .isEqualTo(revision);
                }
            });
            assertThat(pages.get(0).getHeader().getRevision())
                    .as("%s: revision does not go back", when)
                    .isGreaterThanOrEqualTo(highestRevision.get());
        }
        System.out.println("recovered: " + when);
    }

    /** Reads all keys at one revision, in pages that the client can receive. */
    private static List<GetResponse> readAll(Client client) throws Exception {
        var pages = new ArrayList<GetResponse>();
        var from = bytes("crash/");
        do {
            var option = GetOption.builder().withRange(bytes("crash0")).withLimit(PAGE_KEYS);
            if (!pages.isEmpty()) {
                option.withRevision(pages.get(0).getHeader().getRevision());
            }
            var page = client.getKVClient().get(from, option.build()).get(3, TimeUnit.MINUTES);
            pages.add(page);
            if (!page.getKvs().isEmpty()) {
                from = bytes(
                        page.getKvs().get(page.getKvs().size() - 1).getKey().toString(UTF_8) + "\0");
            }
        } while (pages.get(pages.size() - 1).isMore());
        return pages;
    }

    /** Returns a value that can be checked for completeness. */
    private static String value(long sequence) {
        var body = sequence + ":" + "x".repeat((int) (sequence * 37 % 900));
        return body + ":" + checksum(body);
    }

    private static boolean isWhole(String value) {
        int end = value.lastIndexOf(':');
        return 0 < end && value.substring(end + 1).equals(checksum(value.substring(0, end)));
    }

    private static long sequenceOf(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(':')));
    }

    private static String checksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(UTF_8));
        return Long.toHexString(crc.getValue());
    }

    private static Client client(KvorumProcess member) {
        return Client.builder()
                .endpoints(member.clientUrls().toArray(String[]::new))
                .retryMaxAttempts(1)
                .build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
