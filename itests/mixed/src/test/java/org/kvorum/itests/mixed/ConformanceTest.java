// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** The same commands get the same answers from etcd and from Kvorum: each group of {@code itests/conformance}. */
@Needs({Program.ETCD, Program.PYTHON, Program.CURL})
@Execution(ExecutionMode.SAME_THREAD)
class ConformanceTest {
    /** The groups mostly wait, so several run at once. */
    private static final ExecutorService RUNS = Executors.newFixedThreadPool(4);

    @AfterAll
    static void endRuns() throws InterruptedException {
        RUNS.shutdown();
        assertThat(RUNS.awaitTermination(10, TimeUnit.MINUTES)).isTrue();
    }

    static List<Named<Future<String>>> groups() throws Exception {
        return compare("--list")
                .lines()
                .filter(line -> !line.startsWith("except "))
                .map(line -> line.substring(0, line.indexOf(':')))
                .map(group -> Named.of(group, RUNS.submit(() -> compare(group))))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("groups")
    void answersAreEqual(Future<String> group) throws Exception {
        assertThat(group.get()).endsWith("equal\n");
    }

    private static String compare(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                "../conformance/compare",
                "--etcd=" + Kind.ETCD.program(),
                "--etcdctl=" + Kind.ETCD.tool("etcdctl"),
                "--kvorum=" + Kind.KVORUM.program()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(MixedMember.SHORT_LIVED);
        var process = builder.start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
