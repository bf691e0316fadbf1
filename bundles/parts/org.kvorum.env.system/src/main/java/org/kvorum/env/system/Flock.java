// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The lock that bbolt takes on Linux. On a local disk, it does not conflict with the JDK's locks. JDK 17 has no API for
 * it, so it needs JNA, which is optional. Closing it also releases this process's other lock on the file.
 */
final class Flock implements Closeable {
    private static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 0x80000;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final int LOCK_UN = 8;
    private static final int EWOULDBLOCK = 11;

    private final int descriptor;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Flock(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns {@code null} if the file is locked already. Where flock is unavailable, the result holds nothing. */
    static @Nullable Closeable tryLock(Path file) {
        try {
            if ("Linux".equals(System.getProperty("os.name"))) {
                return take(file);
            }
        } catch (VirtualMachineError e) {
            throw e;
        } catch (IOException | Error e) {
            // An application that embeds a member need not have JNA. For a native library of another version, JNA
            // throws a plain Error.
            LoggerFactory.getLogger(Flock.class)
                    .atLevel(e.getCause() instanceof ClassNotFoundException ? Level.INFO : Level.WARN)
                    .addKeyValue("path", file.toString())
                    .addKeyValue("reason", e.getMessage())
                    .log("flock is unavailable; run etcdutl on this database only while the member is stopped");
        }
        return () -> {};
    }

    private static @Nullable Flock take(Path file) throws IOException {
        var name = Native.toByteArray(file.toAbsolutePath().toString(), System.getProperty("native.encoding"));
        int descriptor = Libc.call("open", name, O_RDWR | O_CLOEXEC);
        if (descriptor < 0) {
            throw new IOException("open failed with errno " + Native.getLastError());
        }
        if (Libc.call("flock", descriptor, LOCK_EX | LOCK_NB) == 0) {
            return new Flock(descriptor);
        }
        int error = Native.getLastError();
        Libc.call("close", descriptor);
        if (error != EWOULDBLOCK) {
            throw new IOException("flock failed with errno " + error);
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            // A child process that is just starting still shares the descriptor, and would keep the lock.
            Libc.call("flock", descriptor, LOCK_UN);
            if (Libc.call("close", descriptor) != 0) {
                throw new IOException("close failed with errno " + Native.getLastError());
            }
        }
    }

    private static final class Libc {
        private static final NativeLibrary PROCESS = NativeLibrary.getProcess();

        static int call(String function, Object... arguments) {
            return PROCESS.getFunction(function).invokeInt(arguments);
        }
    }
}
