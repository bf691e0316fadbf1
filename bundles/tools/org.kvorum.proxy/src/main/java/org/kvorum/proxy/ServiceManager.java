// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import java.io.IOException;
import org.kvorum.sockets.NotifySocket;
import org.slf4j.LoggerFactory;

/** A service manager, such as systemd, that waits until this program is ready. */
public final class ServiceManager {
    private ServiceManager() {}

    /** Reports that this program is ready, if there is a service manager. */
    public static void ready() {
        var socket = System.getenv("NOTIFY_SOCKET");
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            NotifySocket.send(socket, "READY=1");
        } catch (IOException e) {
            LoggerFactory.getLogger(ServiceManager.class)
                    .atWarn()
                    .addKeyValue("error", e.getMessage())
                    .log("failed to notify init daemon");
        }
    }
}
