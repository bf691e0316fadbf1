// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects connections when few file descriptors are left, because a member that cannot open its next file must stop.
 * Thread-safe.
 */
final class Descriptors {
    private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);
    private static final Path PROCESS = Path.of("/proc/self");
    private static final String LIMIT = "Max open files";
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

    /** While more descriptors than this are free, not every connection needs a query to the kernel. */
    private static final int PLENTY = 500;

    private final Ticker ticker;
    private final LongSupplier free;
    /** The time of the last logged rejection. Guarded by {@code this}, like {@link #unchecked}. */
    private final Map<Origin, Long> loggedNanos = new EnumMap<>(Origin.class);
    /** The number of connections that are accepted before the next query to the kernel. */
    private long unchecked;

    /**
     * Creates an object that has accepted no connections.
     *
     * @param free returns how many descriptors the process can still open
     */
    Descriptors(Ticker ticker, LongSupplier free) {
        this.ticker = ticker;
        this.free = free;
    }

    synchronized boolean admit(Origin origin) {
        if (unchecked == 0) {
            long left = free.getAsLong();
            if (left < origin.descriptorsLeft()) {
                logRefusal(origin);
                return false;
            }
            unchecked = 1 + Math.max(0, left - PLENTY) / 2;
        }
        unchecked--;
        return true;
    }

    private void logRefusal(Origin origin) {
        long now = ticker.nanos();
        var logged = loggedNanos.get(origin);
        if (logged != null && now - logged < QUIET_NANOS) {
            return;
        }
        loggedNanos.put(origin, now);
        LOG.atWarn()
                .addKeyValue("from", origin == Origin.CLIENT ? "client" : "peer or operator")
                .addKeyValue("reserved-file-descriptors", origin.descriptorsLeft())
                .log("rejected a connection, because the remaining file descriptors are reserved for the"
                        + " member: close idle connections or raise the limit (ulimit -n, LimitNOFILE)");
    }

    /**
     * Returns how many descriptors this process can still open. Only Linux provides this number; elsewhere, returns
     * {@link Long#MAX_VALUE}.
     */
    static long free() {
        try (var limits = Files.lines(PROCESS.resolve("limits"))) {
            var soft = limits.filter(line -> line.startsWith(LIMIT))
                    .map(line -> line.substring(LIMIT.length()).trim().split(" ", 2)[0])
                    .findFirst()
                    .orElse("unlimited");
            return soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft) - open();
        } catch (IOException | UncheckedIOException e) {
            // On Linux, no descriptor was left to read this file.
            return Files.exists(PROCESS) ? 0 : Long.MAX_VALUE;
        }
    }

    private static long open() throws IOException {
        var directory = PROCESS.resolve("fd");
        // Since Linux 6.2, the size of the directory is the number of descriptors. Older versions need a listing.
        long size = Files.size(directory);
        if (size > 0) {
            return size;
        }
        try (var files = Files.list(directory)) {
            return files.count();
        }
    }
}
