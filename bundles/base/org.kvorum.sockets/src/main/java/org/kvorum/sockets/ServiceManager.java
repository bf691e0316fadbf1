// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import java.io.IOException;
import org.slf4j.LoggerFactory;

/**
 * Reports the state of this process to a service manager, such as systemd, if {@code NOTIFY_SOCKET} names one. Each
 * method blocks for up to 30 seconds, and logs a failure. Thread-safe.
 */
public final class ServiceManager {
    private ServiceManager() {}

    /** Reports that clients are served. */
    public static void ready() {
        send("READY=1");
    }

    /** Reports that the process is about to exit. */
    public static void stopping() {
        send("STOPPING=1");
    }

    private static void send(String state) {
        var socket = System.getenv("NOTIFY_SOCKET");
        if (socket == null || socket.isEmpty()) {
            return;
        }
        var log = LoggerFactory.getLogger(ServiceManager.class);
        try {
            NotifySocket.send(socket, state);
            log.atInfo().addKeyValue("state", state).log("notified init daemon");
        } catch (IOException e) {
            log.atWarn().setCause(e).log("failed to notify init daemon");
        }
    }
}
