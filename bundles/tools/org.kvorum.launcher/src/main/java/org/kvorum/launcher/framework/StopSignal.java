// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A signal that stops the process. As in etcd, the process shuts down, and is then terminated by the same signal. The
 * JVM would exit with 128 plus the number of the signal, which systemd counts as a failure. Process 1 cannot be
 * terminated by its own signal, and exits with 0.
 *
 * <p>The JDK has no API for this, so the manifest of {@code kvorum.jar} opens {@code java.lang}. On a JVM with other
 * internals, the exit status remains that of the JVM.
 */
public enum StopSignal {
    SIGHUP(1, "hangup"),
    SIGINT(2, "interrupt"),
    SIGTERM(15, "terminated");

    /** The last of the JDK's own shutdown hooks, which runs after those of the application. */
    private static final int LAST_SLOT = 9;

    private static final long SIG_DFL = 0;

    private final int number;
    private final String description;

    StopSignal(int number, String description) {
        this.number = number;
        this.description = description;
    }

    /** Makes the process end by the signal that stops it. Call this once. */
    public static void raiseAfterShutdown() {
        Runtime.getRuntime().addShutdownHook(new Thread("kvorum-signal") {
            @Override
            public void run() {
                if (received().isPresent()) {
                    addLastHook();
                }
            }
        });
    }

    /** Returns the signal that stops the process; empty if none has arrived. */
    static Optional<StopSignal> received() {
        return Thread.getAllStackTraces().keySet().stream()
                .flatMap(StopSignal::handledBy)
                .findFirst();
    }

    /** Returns Go's name for the signal. */
    String description() {
        return description;
    }

    /** The JDK starts a thread for each signal, which performs the shutdown. */
    private static Stream<StopSignal> handledBy(Thread thread) {
        return Stream.of(values()).filter(signal -> thread.getName().equals(signal + " handler"));
    }

    private static void addLastHook() {
        // If a failure began the shutdown before the signal came, this runs on another thread, and the status remains.
        Runnable last = () -> handledBy(Thread.currentThread()).forEach(StopSignal::raise);
        try {
            method("java.lang.Shutdown", "add", int.class, boolean.class, Runnable.class)
                    .invoke(null, LAST_SLOT, true, last);
        } catch (ReflectiveOperationException | RuntimeException e) {
            warn(e);
        }
    }

    private void raise() {
        if (ProcessHandle.current().pid() == 1) {
            Runtime.getRuntime().halt(0);
        }
        try {
            // not in the manifest, because Netty would begin to use this package
            method("java.lang.Module", "implAddOpensToAllUnnamed", String.class)
                    .invoke(Object.class.getModule(), "jdk.internal.misc");
            method("jdk.internal.misc.Signal", "handle0", int.class, long.class).invoke(null, number, SIG_DFL);
            method("jdk.internal.misc.Signal", "raise0", int.class).invoke(null, number);
        } catch (ReflectiveOperationException | RuntimeException e) {
            warn(e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) throws ReflectiveOperationException {
        var method = Class.forName(type).getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    private static void warn(Exception cause) {
        LoggerFactory.getLogger(StopSignal.class)
                .atWarn()
                .setCause(cause)
                .log("cannot raise the signal again on this JVM; the exit status is 128 plus its number");
    }
}
