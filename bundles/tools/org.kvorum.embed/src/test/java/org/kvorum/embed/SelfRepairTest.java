// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.itests.support.Await;

/** A member in an application repairs itself without a call to its owner. */
@Tag("full")
final class SelfRepairTest {
    @Test
    void memberWithOtherKeysGetsThoseOfTheMajority(@TempDir Path directory) throws Exception {
        var failures = new CopyOnWriteArrayList<Throwable>();
        var servers = KvorumServer.startAll(KvorumConfig.together(Stream.of("a", "b", "c")
                .map(name -> KvorumConfig.in(directory.resolve(name))
                        .name(name)
                        .flag("auto-repair", "true")
                        .flag("corrupt-check-time", "500ms")
                        .flag("heartbeat-interval", "250")
                        .flag("election-timeout", "2500")
                        .onFailure(failures::add))
                .toList()));
        var wrong = servers.get(2);
        try {
            long id = wrong.memberId();
            wrong.close();
            long index = servers.get(0).member().status().appliedIndex();
            putWhenThereIsALeader(servers.get(0));
            // No checksum shows this: the member skips the put, and nothing follows it.
            long last = servers.get(0).member().status().appliedIndex();
            var skipped = servers.get(0).member().diagnostics().raftLog(index + 1, 100, Caller.process()).get().stream()
                    .filter(entry ->
                            entry.index() <= last && entry.data().toStringUtf8().contains("balance"))
                    .map(entry -> String.valueOf(entry.index()))
                    .collect(Collectors.joining(","));
            wrong = KvorumServer.start(wrong.config().flag("unsafe-skip-entries", skipped));

            var restarted = wrong;
            Await.every(50).until(() -> isRebuilt(restarted));

            assertThat(Gateway.of(wrong).range("balance")).contains(Gateway.encoded("100"));
            assertThat(wrong.memberId()).isEqualTo(id);
            assertThat(wrong.member().maintenance().alarms(0)).isEmpty();
            assertThat(directory.resolve("c/quarantine")).isNotEmptyDirectory();
            assertThat(failures).isEmpty();
        } finally {
            wrong.close();
            servers.forEach(KvorumServer::close);
        }
    }

    private static void putWhenThereIsALeader(KvorumServer server) throws Exception {
        var gateway = Gateway.of(server);
        while (!gateway.range("balance").contains(Gateway.encoded("100"))) {
            gateway.put("balance", "100");
        }
    }

    private static boolean isRebuilt(KvorumServer server) {
        try {
            return server.member().joined().isDone()
                    && server.clientEndpoint() != null
                    && server.member().diagnostics().eventLog().events().stream()
                            .anyMatch(event -> event.action().equals("rebuild-store"));
        } catch (IllegalStateException restarting) {
            return false;
        }
    }
}
