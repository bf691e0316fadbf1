// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.env.CpuDelays.Total;

final class SystemCpuDelaysTest {
    @TempDir
    private Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private List<String> read(Cause cause) {
        return new SystemCpuDelays(root)
                .read().stream()
                        .filter(total -> total.cause() == cause)
                        .map(total -> total.nanos() + "/" + total.count())
                        .toList();
    }

    @Test
    void readsOnlyTheThreadsOfTheMember() throws IOException {
        write("proc/self/task/7/comm", "kvorum-raft");
        write("proc/self/task/7/schedstat", "100 200 3");
        write("proc/self/task/8/comm", "C2 CompilerThre");
        write("proc/self/task/8/schedstat", "400 500 6");
        write("proc/self/task/9/comm", "kvorum-ended");

        assertThat(read(Cause.STARVATION)).containsExactly("200/3");
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1000, 200", "50, 0, 0, 900", "0, 50, 0, 900", "0, 0, 20000000, 900"})
    void readsTheThreadsAgainUnlessTheProcessIsIdle(int user, int system, int waitNanos, long expected)
            throws IOException {
        write("proc/self/task/7/comm", "kvorum-raft");
        write("proc/self/task/7/schedstat", "100 200 3");
        var delays = new SystemCpuDelays(root);
        assertThat(delays.read().get(0).nanos()).isEqualTo(200);

        write("proc/self/task/7/schedstat", "100 900 4");
        write("proc/self/stat", "7 (a b) S 1 7 7 0 -1 4194304 90 90 90 90 " + user + " " + system + " 90 90 20 0");
        write("proc/thread-self/schedstat", "5 " + waitNanos + " 5");
        assertThat(delays.read().get(0).nanos()).isEqualTo(expected);
    }

    @Test
    void readsACgroupOfVersion2AndItsParents() throws IOException {
        write("proc/self/cgroup", "0::/pod/member");
        write("sys/fs/cgroup/cpu.stat", "usage_usec 9");
        write("sys/fs/cgroup/pod/cpu.stat", "usage_usec 9\nnr_throttled 4\nthrottled_usec 5");
        write("sys/fs/cgroup/pod/member/cpu.stat", "nr_throttled 0\nthrottled_usec 0");

        assertThat(read(Cause.THROTTLING)).containsExactly("0/0", "5000/4");
    }

    @Test
    void readsACgroupOfVersion1ThatIsMountedAsTheRoot() throws IOException {
        write("proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/docker/1f\n0::/");
        write("sys/fs/cgroup/cpu/cpu.stat", "nr_periods 8\nnr_throttled 4\nthrottled_time 5");

        assertThat(read(Cause.THROTTLING)).containsExactly("5/4");
    }

    @Test
    void otherSystemsHaveOnlyTheCollectors() {
        assertThat(new SystemCpuDelays(root).read()).extracting(Total::cause).containsOnly(Cause.GC);
    }

    static boolean hasSchedulerStatistics() {
        return Files.exists(Path.of("/proc/self/schedstat"));
    }

    @Test
    @EnabledIf("hasSchedulerStatistics")
    void findsARealLoop() {
        var environment = new SystemEnvironment();
        try (var loop = environment.newEventLoop("kvorum-test", failure -> {})) {
            var totals = CompletableFuture.supplyAsync(environment.cpuDelays().orElseThrow()::read, loop);

            assertThat(totals.join()).extracting(Total::cause).contains(Cause.STARVATION);
        }
    }
}
