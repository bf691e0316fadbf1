// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Three processes with the default flags of the Helm chart. */
@Needs(Program.HELM)
class ChartRollOutTest {
    /** As in Kubernetes, the roll-out continues only when the restarted member is ready. */
    @Test
    void rollOutWithoutTheMountsStopsAtTheFirstMember(@TempDir Path directory) throws Exception {
        var members = directory.resolve("members.txt");
        try (var cluster = KvorumCluster.prepare(directory, 3, chartFlags(members))) {
            var first = cluster.member(2);
            Files.writeString(members, first.unit().initialCluster() + "\n");
            var ids = KvorumCluster.started(cluster).ids();
            Asked.putSoon(first, "key/before", "v");

            first.process().terminate();
            var volume = Files.move(first.unit().dataDirectory(), directory.resolve("volume"));
            first.spawn();
            KvorumCluster.await(
                    "its decision",
                    () -> Optional.of(first)
                            .filter(member ->
                                    member.hasLogged("repair approve m3") || member.hasLogged("remove-old-id")));
            assertThat(first.hasLogged("remove-old-id"))
                    .as("it gives up its volume")
                    .isFalse();
            Asked.putSoon(cluster.member(0), "key/during", "v");
            assertThat(first.hasLogged("ready to serve client requests")).isFalse();

            first.kill();
            if (Files.exists(first.unit().dataDirectory())) {
                first.wipe();
            }
            Files.move(volume, first.unit().dataDirectory());
            first.start();

            cluster.awaitHealthy();
            assertThat(cluster.ids()).isEqualTo(ids);
            for (var member : cluster.members()) {
                assertThat(Asked.count(member, "key/")).isEqualTo(2);
            }
        }
    }

    /** Leaves out the names, addresses and directories, which each {@link Unit} has. */
    private static String[] chartFlags(Path members) throws Exception {
        var helm = new ProcessBuilder("helm", "template", "../../distro/helm")
                .redirectErrorStream(true)
                .start();
        var output = new String(helm.getInputStream().readAllBytes(), UTF_8);
        assertThat(helm.waitFor()).as(output).isZero();
        return output.lines()
                .map(String::strip)
                .filter(line -> line.matches("- --(?!name=|data-dir=|initial-cluster|[a-z-]+-urls=).*"))
                .map(line -> line.startsWith("- --members-file=") ? "--members-file=" + members : line.substring(2))
                .toArray(String[]::new);
    }
}
