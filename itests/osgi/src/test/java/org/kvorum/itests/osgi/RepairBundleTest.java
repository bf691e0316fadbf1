// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.osgi.framework.Bundle;

/** Only a member with {@code --auto-repair} needs the bundle {@code repair}. */
@Tag("full")
class RepairBundleTest {
    private static final String REPAIR = "org.kvorum.repair";

    @TempDir
    private Path directory;

    @Test
    void aMemberServesWithoutIt() throws Exception {
        var seat = Seat.free(directory, "m");
        try (var framework = KvorumFramework.start(seat, REPAIR)) {
            framework.awaitReady();
            assertThat(framework.context().getBundles())
                    .extracting(Bundle::getSymbolicName)
                    .doesNotContain(REPAIR);
            var client = new JsonClient(seat.clientUrl());
            client.put("greeting", "hello");
            assertThat(client.range("greeting")).contains(JsonClient.base64("hello"));
        }
    }

    @Test
    void aMemberWithAutoRepairLogsThatItWaitsForIt() throws Exception {
        var seat = Seat.free(directory, "m").with("auto-repair", "true");
        try (var framework = KvorumFramework.start(seat, REPAIR)) {
            var warning = "waiting for the bundle org.kvorum.repair, which --auto-repair needs";
            Await.every(50).until(() -> String.join("\n", framework.log()).contains(warning));
            assertThat(framework.isReady()).isFalse();
            assertThat(seat.dataDir().resolve("member")).doesNotExist();

            framework.install(Distribution.bundle(REPAIR)).start();
            framework.awaitReady();
        }
    }
}
