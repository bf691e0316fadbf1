// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import java.security.Security;

/** Settings of the JVM and of Netty for a process that runs only a server of this project. */
public final class NetworkDefaults {
    private NetworkDefaults() {}

    /** Sets them for the whole process. Call this first in {@code main}, because they are read only once. */
    public static void apply() {
        // Go queries DNS for each connection; the JVM would cache the results for up to 30 seconds.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        // Netty would start the flight recorder with the first request.
        System.setProperty("io.netty.jfr.enabled", "false");
        // Netty would warn on a machine without a network card, although only its debug output has the identifier.
        System.setProperty("io.netty.machineId", "00:00:00:00:00:00:00:00");
    }
}
