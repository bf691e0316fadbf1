// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM belongs to the application. */
@Tag("full")
class GlobalStateTest {
    @Test
    void aMemberWithTlsChangesNoGlobalState(@TempDir Path directory) throws Exception {
        var before = globalState();
        var url = "https://127.0.0.1:0";
        var config = KvorumConfig.in(directory)
                .engine("xodus")
                .flag("peer-auto-tls", "true")
                .flag("listen-peer-urls", url)
                .flag("initial-advertise-peer-urls", url);

        try (var server = KvorumServer.start(config)) {
            Gateway.of(server).put("key", "value");
            assertThat(globalState()).isEqualTo(before);
        }
        // The member of an earlier test may have added it.
        assertThat(Security.getProviders())
                .noneMatch(provider -> provider.getName().contains("Kvorum"));
    }

    private static Map<String, Object> globalState() {
        var state = new TreeMap<String, Object>();
        for (var name : System.getProperties().stringPropertyNames()) {
            // The JDK sets some of its own at their first use.
            if (!name.matches("user\\.timezone|(sun|jdk)\\..*")) {
                state.put(name, System.getProperty(name));
            }
        }
        state.put("security providers", List.of(Security.getProviders()).toString());
        state.put("DNS cache", String.valueOf(Security.getProperty("networkaddress.cache.ttl")));
        state.put("log handlers", List.of(Logger.getLogger("").getHandlers()));
        state.put("exception handler", String.valueOf(Thread.getDefaultUncaughtExceptionHandler()));
        state.put("standard streams", List.of(System.out, System.err));
        return state;
    }
}
