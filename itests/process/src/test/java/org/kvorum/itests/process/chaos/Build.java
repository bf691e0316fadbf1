// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.support.MemberProcess;

/**
 * A version of Kvorum, and the JDK on which it runs. Each member has its own installation of both.
 *
 * @param sources a source tree in which the distribution and the RocksDB plugin are built
 */
record Build(String name, Path sources, Path jdk) {
    /** Replaces the member's distribution and JDK as a package manager does: in the same place, with new files. */
    void install(ClusterMember member) throws IOException, InterruptedException {
        var home = member.unit().directory();
        replace(home.resolve("kvorum"), distribution());
        replace(home.resolve("jdk"), jdk);
        member.process().setProgram(home.resolve("kvorum/bin/kvorum"));
        member.process()
                .setVariables(Map.of(
                        "KVORUM_JAVA_HOME", home.resolve("jdk").toString(),
                        "KVORUM_CACHE_DIR", home.resolve("cache").toString()));
    }

    /** Replaces the RocksDB plugin of a stopped member, and returns the flag for it. */
    String installPlugin(ClusterMember member) throws IOException {
        var plugins = member.unit().directory().resolve("plugins");
        LongRun.delete(plugins);
        return MemberProcess.install(
                sources.resolve("bundles/parts/org.kvorum.storage.rocksdb"), plugins.resolve("rocksdb.jar"));
    }

    /** Runs a program of the distribution that must succeed, and returns its output. */
    String run(String program, String... arguments) throws InterruptedException {
        var command =
                new ProcessBuilder(distribution().resolve("bin/" + program).toString());
        command.command().addAll(List.of(arguments));
        command.environment().put("KVORUM_JAVA_HOME", jdk.toString());
        return output(command);
    }

    private Path distribution() {
        return sources.resolve("distro/target/kvorum");
    }

    private static void replace(Path directory, Path with) throws IOException, InterruptedException {
        LongRun.delete(directory);
        output(new ProcessBuilder("cp", "-a", with + "/.", directory.toString()));
    }

    private static String output(ProcessBuilder command) throws InterruptedException {
        try {
            var process = command.redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor())
                    .as("%s: %s", command.command(), output)
                    .isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
