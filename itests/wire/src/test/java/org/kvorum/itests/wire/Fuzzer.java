// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.backup.format.BackupTarget;
import org.kvorum.client.net.ClientFramesTarget;
import org.kvorum.client.recipe.InstanceTarget;
import org.kvorum.http.http2.HpackTarget;
import org.kvorum.mvcc.HintTarget;
import org.kvorum.rpc.gateway.JsonTarget;

/** The entry point for Jazzer, which {@code itests/wire/fuzz} starts. */
public final class Fuzzer {
    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The targets by their names, which are also the names of their files in {@code corpus}. */
    static final Map<String, Supplier<FuzzTarget>> TARGETS = new TreeMap<>(Map.ofEntries(
            Map.entry("log", LogTarget::new),
            Map.entry("database", DatabaseTarget::new),
            Map.entry("hint", HintTarget::new),
            Map.entry("backup", BackupTarget::new),
            Map.entry("peer", PeerTarget::new),
            Map.entry("frames", FramesTarget::new),
            Map.entry("hpack", HpackTarget::new),
            Map.entry("websocket", WebSocketTarget::new),
            Map.entry("pem", PemTarget::new),
            Map.entry("grpc", GrpcTarget::new),
            Map.entry("json", JsonTarget::new),
            Map.entry("client-frames", ClientFramesTarget::new),
            Map.entry("client-responses", ResponsesTarget::new),
            Map.entry("dns", DnsTarget::new),
            Map.entry("instance", InstanceTarget::new)));

    /**
     * Jazzer allocates kilobytes for each comparison of strings that it observes. So the exact bound is checked after
     * the search, with all inputs that it has kept.
     */
    private static final int JAZZER_FACTOR = 16;

    private static @Nullable FuzzTarget chosen;

    private Fuzzer() {}

    /**
     * Adds the seeds of the target in the first argument to the directory in the second, and checks all inputs there.
     */
    public static void main(String[] arguments) throws Exception {
        var target = target(arguments[0]);
        int count = 0;
        for (var seed : target.seeds()) {
            Files.write(Path.of(arguments[1], "seed-" + count++), seed);
        }
        try (var files = Files.list(Path.of(arguments[1]))) {
            for (var file : files.toList()) {
                check(target, Files.readAllBytes(file));
            }
        }
    }

    public static void fuzzerInitialize(String[] arguments) {
        chosen = target(arguments[0]);
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        check(Objects.requireNonNull(chosen), input, JAZZER_FACTOR);
    }

    static FuzzTarget target(String name) {
        return Objects.requireNonNull(TARGETS.get(name), () -> "the targets are " + TARGETS.keySet())
                .get();
    }

    /** Runs the input, and fails if that allocates more than the target allows. */
    static void check(FuzzTarget target, byte[] input) {
        try {
            check(target, input, 1);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(Base64.getEncoder().encodeToString(input) + ": " + e, e);
        }
    }

    private static void check(FuzzTarget target, byte[] input, int factor) throws Exception {
        long allowed = factor * target.allowedBytes(input);
        long allocated = allocated(target, input);
        // The first runs also load classes and fill caches.
        for (int again = 0; again < 3 && allocated > allowed; again++) {
            allocated = allocated(target, input);
        }
        if (allocated > allowed) {
            throw new AssertionError("an input of " + input.length + " bytes allocates " + allocated + " bytes; "
                    + allowed + " are allowed");
        }
    }

    private static long allocated(FuzzTarget target, byte[] input) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        target.run(input);
        long after = THREADS.getCurrentThreadAllocatedBytes();
        LoggedFailures.check();
        return after - before;
    }
}
