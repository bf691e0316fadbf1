// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches for a break of the promise of the cluster services: if some connected framework can run its singletons,
 * exactly one does, and each component ends up with the current configuration. Otherwise an operator is told. See
 * itests/README.md for the system properties.
 */
@Tag("full")
final class LifeCycleSearchTest {
    private static final long FIRST = Long.getLong("kvorum.seed", 1);
    private static final int SEEDS = Integer.getInteger("kvorum.seeds", 9);

    /** A seed waits most of the time. */
    private static final int PARALLEL = Integer.getInteger("kvorum.parallel", 12);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void componentsRunOnceAndHaveTheCurrentConfiguration() throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "short-leases").with("unsafe-no-fsync", "true");
        // This election timeout raises every TTL to 75 seconds, so that a busy machine is no excuse for an overlap.
        var steadySeat = Seat.at("127.0.0.1", directory, "member")
                .with("unsafe-no-fsync", "true")
                .with("election-timeout", "50000");
        var pool = Executors.newFixedThreadPool(PARALLEL);
        try (var member = KvorumFramework.start(seat).awaitReady();
                var steadyMember = KvorumFramework.start(steadySeat).awaitReady();
                var keys = EtcdClient.of(member);
                var steadyKeys = EtcdClient.of(steadyMember);
                var libraries = new LightFramework.Libraries()) {
            var jars = jars();
            var partitions = new LifeCycleScenario.Fixture(directory, seat.clientUrl(), true, keys, libraries, jars);
            var steady = new LifeCycleScenario.Fixture(
                    directory, steadySeat.clientUrl(), false, steadyKeys, libraries, jars);
            var runs = new TreeMap<Long, Future<Boolean>>();
            for (int i = 0; i < SEEDS; i++) {
                long seed = FIRST + i;
                runs.put(seed, pool.submit(() -> passes(seed % 3 == 0 ? partitions : steady, seed)));
            }
            var failed = new ArrayList<Long>();
            for (var run : runs.entrySet()) {
                if (!run.getValue().get()) {
                    failed.add(run.getKey());
                }
            }
            assertThat(failed)
                    .as("failed seeds; the output has their actions, and %s the log", steadySeat.directory())
                    .isEmpty();
        } finally {
            pool.shutdownNow();
        }
    }

    /** Runs a seed on its own thread, so that a deadlock is reported with its actions too. */
    private static boolean passes(LifeCycleScenario.Fixture fixture, long seed) throws InterruptedException {
        var records = new ComponentRecords(fixture.leasesExpire());
        var run = new FutureTask<>(() -> {
            new LifeCycleScenario(fixture, records, seed).run();
            return true;
        });
        var thread = new Thread(run, "seed-" + seed);
        thread.setContextClassLoader(fixture.libraries());
        thread.setDaemon(true);
        thread.start();
        try {
            return run.get(LifeCycleScenario.TIMEOUT.plusMinutes(5).toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            print(seed, Objects.requireNonNullElse(e.getCause(), e), records);
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            print(seed, e, records);
            thread.interrupt();
        }
        return false;
    }

    private static synchronized void print(long seed, Throwable failure, ComponentRecords records) {
        System.out.println("SEED " + seed + " failed: " + failure + "\nReplay it with -Dkvorum.seeds=1 -Dkvorum.seed="
                + seed + "\n" + records.history());
        failure.printStackTrace(System.out);
    }

    private Map<String, Path> jars() throws Exception {
        var jars = new HashMap<String, Path>();
        Distribution.platform().forEach(jar -> jars.put(Distribution.symbolicName(jar), jar));
        jars.put(LifeCycleScenario.CLIENT, Distribution.bundle(LifeCycleScenario.CLIENT));
        jars.put(LifeCycleScenario.JOB, application(LifeCycleScenario.JOB, "*.Job"));
        jars.put(LifeCycleScenario.REPORT, application(LifeCycleScenario.REPORT, "*.Report"));
        jars.put(LifeCycleScenario.CONFIGURED, application(LifeCycleScenario.CONFIGURED, "*.Pool,*.Cache,*.Gate"));
        return jars;
    }

    private Path application(String name, String components) throws Exception {
        return TestBundles.make(
                directory,
                name,
                Map.of("Private-Package", "org.kvorum.itests.osgi.brought.recording", "-dsannotations", components));
    }
}
