// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** With three members of each release of etcd. */
@Needs(Program.ETCD)
final class DoctorOfEtcdTest {
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    static List<Path> programs() {
        return List.of(Program.OLDER_ETCD.path(), Program.ETCD.path());
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (var process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Returns the client URL of the first member. */
    private String start(Path program) throws IOException {
        var urls = IntStream.of(FreePorts.of(6))
                .mapToObj(port -> "http://127.0.0.1:" + port)
                .toList();
        for (int i = 0; i < 3; i++) {
            processes.add(new ProcessBuilder(
                            program.toString(),
                            "--name=e" + i,
                            "--initial-cluster=e0=" + urls.get(0) + ",e1=" + urls.get(1) + ",e2=" + urls.get(2),
                            "--listen-peer-urls=" + urls.get(i),
                            "--initial-advertise-peer-urls=" + urls.get(i),
                            "--listen-client-urls=" + urls.get(3 + i),
                            "--advertise-client-urls=" + urls.get(3 + i),
                            "--quota-backend-bytes=100000")
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("e" + i + ".log").toFile())
                    .start());
        }
        return urls.get(3);
    }

    @ParameterizedTest
    @MethodSource("programs")
    void findsAnAlarmAndALostMajority(Path program) throws Exception {
        var ctl = new Ctl(start(program));
        ctl.runUntil("OK", "put", "kept", "yes");
        ctl.runUntil("Failure tolerance: 1 (", "doctor", "--hashes");
        assertThat(ctl.output())
                .contains(" etcd │")
                .doesNotContain("Kvorum 0", "CRITICAL", "auto-repair", "(access", "(clock");

        ctl.runUntil("database space exceeded", "put", "large", "x".repeat(200_000));
        assertThat(ctl.runUntil("The NOSPACE alarm is active for e0", "doctor")).isEqualTo(11);

        processes.get(1).destroyForcibly();
        processes.get(2).destroyForcibly();
        assertThat(ctl.runUntil("The surviving member with the most recent data is e0", "doctor"))
                .isEqualTo(12);
    }
}
