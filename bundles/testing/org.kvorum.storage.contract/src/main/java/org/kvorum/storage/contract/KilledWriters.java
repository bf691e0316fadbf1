// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Kills a process that writes numbered batches, and checks what it has left. The process has many independent stores,
 * each with its own thread, so one kill interrupts the engine at many points.
 */
final class KilledWriters {
    private static final int STORES = 16;
    private static final int KILLS = 2;
    private static final int BATCHES_BEFORE_A_KILL = 6;
    private static final int KEYS = 100;
    private static final Bucket LATEST = new Bucket("latest");

    private KilledWriters() {}

    /** Runs the test. After the first kill, the next process continues with the recovered stores. */
    static void check(StorageEngineContract test, Path directory) throws IOException, InterruptedException {
        var recovered = new long[STORES];
        for (int kill = 0; kill < KILLS; kill++) {
            writeAndKill(test, directory);
            for (int i = 0; i < STORES; i++) {
                long acknowledged = recovered[i] + Files.size(acknowledgements(directory, i));
                try (var store = open(test.engine(), directory, i);
                        var view = store.view()) {
                    recovered[i] = latest(view);
                    // The process may have written a batch that it could not acknowledge.
                    assertThat(recovered[i])
                            .as("the last batch after a kill: no acknowledged batch may be lost")
                            .isBetween(acknowledged, acknowledged + 1);
                    for (var bucket : List.of(LATEST, Bucket.KEY)) {
                        assertThat(StorageEngineContract.all(view, bucket).equals(expected(bucket, recovered[i])))
                                .as("%s after a kill has batches 1 to %d: each must be atomic", bucket, recovered[i])
                                .isTrue();
                    }
                }
            }
        }
    }

    private static void writeAndKill(StorageEngineContract test, Path directory)
            throws IOException, InterruptedException {
        for (int i = 0; i < STORES; i++) {
            Files.write(acknowledgements(directory, i), new byte[0]);
        }
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The agents of debuggers and IDEs use ports that belong to this process.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> !option.matches("-(agent|javaagent|Xrun).*"))
                .forEach(command::add);
        command.addAll(List.of(KilledWriters.class.getName(), test.getClass().getName(), directory.toString()));
        var log = directory.resolve("log");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        var process = builder.start();
        try {
            for (int i = 0; i < STORES; i++) {
                while (process.isAlive() && Files.size(acknowledgements(directory, i)) < BATCHES_BEFORE_A_KILL) {
                    process.waitFor(10, TimeUnit.MILLISECONDS);
                }
            }
            if (!process.isAlive()) {
                throw new AssertionError("the writing process has exited before the kill:\n"
                        + new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The writing process. Its arguments are the test class and the directory. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        var constructor =
                Class.forName(args[0]).asSubclass(StorageEngineContract.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        var test = constructor.newInstance();
        var directory = Path.of(args[1]);
        var writers = new ArrayList<Thread>();
        for (int i = 0; i < STORES; i++) {
            var store = open(test.engine(), directory, i);
            var acknowledgements = acknowledgements(directory, i);
            // Only some reclaim space, because that may take most of their time.
            boolean reclaims = i % 2 == 1;
            writers.add(new Thread(() -> write(store, acknowledgements, reclaims)));
        }
        writers.forEach(Thread::start);
        // The input ends if the test's process dies.
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }

    private static void write(Store store, Path acknowledgements, boolean reclaims) {
        long number;
        try (var view = store.view()) {
            number = latest(view);
        }
        try (var out = Files.newOutputStream(acknowledgements)) {
            while (true) {
                store.write(batch(++number));
                out.write(1);
                if (reclaims && number % 3 == 0) {
                    store.reclaim();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A batch overwrites records, adds records, and deletes all but one of those that an earlier batch has added. */
    private static WriteBatch batch(long number) {
        var batch = new WriteBatch();
        var value = Bytes.utf8((number + ",").repeat(100));
        for (int i = 0; i < KEYS; i++) {
            batch.put(LATEST, Bytes.bigEndian(i), Bytes.bigEndian(number));
            batch.put(Bucket.KEY, Bytes.bigEndian(number * KEYS + i), value);
            if (i > 0) {
                batch.delete(Bucket.KEY, Bytes.bigEndian((number - 2) * KEYS + i));
            }
        }
        return batch;
    }

    private static Map<Bytes, Bytes> expected(Bucket bucket, long latest) {
        var records = new HashMap<Bytes, Bytes>();
        for (long number = 1; number <= latest; number++) {
            for (var write : batch(number).writes()) {
                if (write.bucket().equals(bucket)) {
                    records.compute(write.key(), (key, old) -> write.value());
                }
            }
        }
        return records;
    }

    private static long latest(StoreView view) {
        var number = view.get(LATEST, Bytes.bigEndian(0));
        return number == null ? 0 : number.longAt(0);
    }

    private static Store open(StorageEngine engine, Path directory, int store) {
        return engine.open(StorageEngineContract.options(directory.resolve("store" + store)));
    }

    /** Returns the file that gets one byte whenever {@link Store#write} has returned. */
    private static Path acknowledgements(Path directory, int store) {
        return directory.resolve("acknowledged" + store);
    }
}
