// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The lock that bbolt takes on Linux. On a local disk, it does not conflict with the JDK's locks. The JDK has no API
 * for it, so it calls the C library. Closing it also releases this process's other lock on the file.
 */
final class Flock implements Closeable {
    private static final int O_RDWR = 2;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final int LOCK_UN = 8;
    private static final int EWOULDBLOCK = 11;

    private final Libc libc;
    private final int descriptor;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Flock(Libc libc, int descriptor) {
        this.libc = libc;
        this.descriptor = descriptor;
    }

    /** Returns {@code null} if the file is locked already. Where flock is unavailable, the result holds nothing. */
    static @Nullable Closeable tryLock(Path file) {
        try {
            if ("Linux".equals(System.getProperty("os.name"))) {
                return take(file);
            }
        } catch (IOException | IllegalCallerException | UnsupportedOperationException e) {
            // The JVM of an application may deny native access.
            LoggerFactory.getLogger(Flock.class)
                    .atWarn()
                    .addKeyValue("path", file.toString())
                    .addKeyValue("reason", e.getMessage())
                    .log("flock is unavailable; run etcdutl on this database only while the member is stopped");
        }
        return () -> {};
    }

    private static @Nullable Flock take(Path file) throws IOException {
        var libc = new Libc();
        int descriptor = libc.open(file, O_RDWR);
        if (descriptor < 0) {
            throw new IOException("open failed with errno " + -descriptor);
        }
        int error = -libc.call("flock", descriptor, LOCK_EX | LOCK_NB);
        if (error == 0) {
            return new Flock(libc, descriptor);
        }
        libc.call("close", descriptor, 0);
        if (error != EWOULDBLOCK) {
            throw new IOException("flock failed with errno " + error);
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            // A child process that is just starting still shares the descriptor, and would keep the lock.
            libc.call("flock", descriptor, LOCK_UN);
            int error = -libc.call("close", descriptor, 0);
            if (error != 0) {
                throw new IOException("close failed with errno " + error);
            }
        }
    }
}
