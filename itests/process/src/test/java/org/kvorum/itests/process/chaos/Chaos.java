// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Network;

/** Runs {@link Rounds} on a cluster, with one fault after the other. */
final class Chaos {
    /** Few entries are kept for lagging members, so that they need snapshots. */
    static final List<String> FLAGS = List.of("--snapshot-count", "300", "--snapshot-catchup-entries", "50");

    private final Path directory;
    private final long seed;
    private final Duration round;
    private final Consumer<String> progress;
    private final Clock clock = new Clock();
    private final Random random;

    private final List<String> flags;

    Chaos(Path directory, long seed, Duration round, List<String> flags, Consumer<String> progress) {
        this.flags = MemberProcess.isEtcd()
                ? List.copyOf(flags)
                : Stream.concat(DiskFaults.FLAGS.stream(), flags.stream()).toList();
        this.directory = directory;
        this.seed = seed;
        this.round = round;
        this.progress = progress;
        this.random = new Random(seed);
    }

    /** Runs complete rounds for this duration. After a failure, all files stay in the directory. */
    void run(int members, Duration duration) throws Exception {
        long end = clock.now() + duration.toNanos();
        progress.accept("seed " + seed + ", members' logs and data in " + directory);
        var network = new Network();
        boolean oneEngine = flags.stream().anyMatch(flag -> flag.startsWith("--storage-engine="));
        if (flags.contains("--storage-engine=rocksdb")) {
            var jar = directory.resolve(MemberProcess.FAIL_POINTS_DIRECTORY).resolve("rocksdb.jar");
            var _ = MemberProcess.install("parts/org.kvorum.storage.rocksdb", jar);
        }
        var all = Stream.concat(flags.stream(), Stream.of(MemberProcess.failPointsFlag(directory)))
                .toArray(String[]::new);
        try (var cluster = MemberProcess.isEtcd() || oneEngine
                ? KvorumCluster.startOver(network, directory, members, all)
                : KvorumCluster.startWithEngine("xodus", network, directory, members, all)) {
            var rounds = new Rounds(cluster, directory, random, LoadClient.Pace.SMALL_VALUES, progress);
            var faults = new Faults(cluster, network, rounds.endpoints(), random, rounds::log);
            do {
                rounds.run(() -> disturb(faults, rounds.count() % 2 == 0));
            } while (clock.now() < end);
            progress.accept("clean: " + rounds.count() + " rounds; what happened: " + new TreeMap<>(faults.happened()));
        }
    }

    private void disturb(Faults faults, boolean replace) throws Exception {
        long end = clock.now() + round.toNanos();
        long lossAt = clock.now() + round.toNanos() / 3;
        boolean lost = false;
        while (clock.now() < end) {
            faults.one();
            faults.pause(50, 800);
            if (!lost && lossAt < clock.now()) {
                lost = true;
                if (replace) {
                    faults.replace();
                } else {
                    faults.corruptionDisk();
                }
            }
        }
        faults.makeGood();
    }
}
