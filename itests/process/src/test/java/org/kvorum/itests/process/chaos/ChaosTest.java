// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code itests/process/chaos} for a minute. The files of a failure are in {@code target/chaos}.
 *
 * <p>{@code -Dkvorum.seed=N} repeats the same faults and requests, but not at the same times.
 */
@Tag("full")
class ChaosTest {
    private static final Duration ROUND = Duration.ofSeconds(20);
    private static final Duration WHOLE = Duration.ofSeconds(45);

    @Test
    void threeMembersKeepTheirGuaranteesDespiteFaults() throws Exception {
        long seed = Long.getLong("kvorum.seed", System.nanoTime() % 1_000_000);
        var directory = Path.of("target", "chaos").toAbsolutePath().resolve("test-" + seed);
        Files.createDirectories(directory);
        new Chaos(directory, seed, ROUND, Chaos.FLAGS, System.out::println).run(3, WHOLE);
        LongRun.delete(directory);
    }
}
