// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import org.jspecify.annotations.Nullable;

/** Advice for operators whose member ran out of memory. When the heap is full, the JVM itself exits the process. */
final class OutOfMemoryHints {
    private OutOfMemoryHints() {}

    /** Returns advice if the failure is an {@link OutOfMemoryError}, otherwise {@code null}. */
    static @Nullable String hint(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return hint(String.valueOf(cause.getMessage()));
            }
        }
        return null;
    }

    private static String hint(String message) {
        if (message.contains("native thread")) {
            return "cannot create more threads: raise the limit (TasksMax= in the systemd unit, the"
                    + " container's pids limit, ulimit -u), or give the host more memory";
        }
        if (message.contains("direct")) {
            return "direct buffer memory is exhausted: raise the limit, for example with"
                    + " KVORUM_JAVA_OPTS=-XX:MaxDirectMemorySize=1g";
        }
        return "start the member with a larger heap, such as KVORUM_JAVA_OPTS=-Xmx4g";
    }
}
