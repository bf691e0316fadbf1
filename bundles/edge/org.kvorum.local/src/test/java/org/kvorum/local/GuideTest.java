// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.itests.support.Await;
import org.osgi.framework.Constants;

/** The code that docs/extend/in-process.md shows. */
final class GuideTest {

    @TempDir
    private Path directory;

    private LocalMember node;

    @BeforeEach
    void start() throws Exception {
        node = LocalMember.start(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void listensAsAService() {
        var whiteboard = new WatchWhiteboard();
        var listener = new LimitListener();
        try (var services = new LocalServices(node.member)) {
            services.keyValue().put("conf/a", "1").join();
            var properties = Map.of(
                    Constants.SERVICE_ID, 1L, WatchListener.KEY_PREFIX, "conf/", WatchListener.START_REVISION, 1L);
            whiteboard.addListener(listener, properties);
            whiteboard.addWatch(services.watch(), Map.of());
            services.keyValue().put("conf/b", "2").join();
            Await.every(10).until(() -> listener.limits().size() >= 2);
            whiteboard.removeWatch(services.watch());
        }
        assertThat(listener.limits()).containsOnly(Map.entry("conf/a", "1"), Map.entry("conf/b", "2"));
    }
}
