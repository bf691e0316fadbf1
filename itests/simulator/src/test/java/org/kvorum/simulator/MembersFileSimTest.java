// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.kvorum.support.SmallFiles;

/** {@code --members-file}, while a listed member is down. */
final class MembersFileSimTest {
    private final ScriptedCluster cluster =
            new ScriptedCluster(Mixture.repairs().of(1), Sabotage.NONE, "--members-file=/members");

    @Test
    void noTruncationRemovesAMember() throws IOException {
        var text = World.initialMembers(3).replace(",m3", ",\nm3") + "\n";
        write(text);
        cluster.kill(cluster.machines().get(2));
        cluster.runFor(Duration.ofSeconds(15));
        for (int length = text.length(); length >= 0; length--) {
            write(text.substring(0, length));
            assertThat(cluster.leader().cluster().members())
                    .as(text.substring(0, length))
                    .hasSize(3);
        }
        write(World.initialMembers(2) + "\n");
        assertThat(cluster.leader().cluster().members()).hasSize(2);
    }

    private void write(String text) throws IOException {
        for (var machine : cluster.machines().subList(0, 2)) {
            SmallFiles.replace(machine.environment().disk(), Path.of("/members"), text);
        }
        cluster.runFor(Duration.ofSeconds(2));
    }
}
