// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShortLived;

/**
 * The end of the process as a service manager sees it. Java and shells report both the signal TERM and the status 143
 * as 143, so Perl is the parent.
 */
@Needs(Program.PERL)
class ExitTest {
    private static final String PARENT = """
            my $child = fork or exec @ARGV;
            waitpid $child, 0;
            print $? & 127 ? "signal " . ($? & 127) : "status " . ($? >> 8), "\\n";
            """;

    private static final String READY = "ready to serve client requests";
    private static final List<String> NAMESPACE =
            List.of("unshare", "--user", "--map-root-user", "--pid", "--mount-proc", "--kill-child");

    private final int[] ports = FreePorts.of(3);
    private final Map<String, String> variables = new HashMap<>(Map.of("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS));

    @TempDir
    private Path directory;

    private @Nullable Process parent;

    @AfterEach
    void end() {
        if (parent != null) {
            parent.descendants().forEach(ProcessHandle::destroyForcibly);
            parent.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"TERM, 15, terminated", "INT, 2, interrupt"})
    void memberShutsDownAndIsThenTerminatedByTheSignal(String signal, int number, String name) throws Exception {
        // a shutdown hook of the JDK writes the recording
        var recording = directory.resolve("exit.jfr");
        variables.merge("KVORUM_JAVA_OPTS", " -XX:StartFlightRecording=filename=" + recording, String::concat);
        start(List.of(), member(), READY);

        assertThat(stop(child(), signal)).isEqualTo("signal " + number);
        assertThat(log())
                .contains("received signal; shutting down\",\"signal\":\"" + name)
                .doesNotContain("\"level\":\"fatal\"", "cannot raise");
        assertThat(RecordingFile.readAllEvents(recording)).isNotEmpty();
    }

    @Test
    void memberThatWaitsForItsPeersIsTerminatedByTheSignal() throws Exception {
        var flags = member();
        flags.add("--initial-cluster=default=" + url(1) + ",absent=" + url(2));
        start(List.of(), flags, "starting an etcd server");

        assertThat(stop(child(), "TERM")).isEqualTo("signal 15");
        assertThat(log()).doesNotContain("\"level\":\"fatal\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway", "grpc-proxy"})
    void proxyIsTerminatedByTheSignal(String proxy) throws Exception {
        start(
                List.of(),
                List.of(proxy, "start", "--listen-addr=127.0.0.1:" + ports[0], "--endpoints=" + url(1)),
                "prox");

        assertThat(stop(child(), "TERM")).isEqualTo("signal 15");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    @Needs(Program.NAMESPACES)
    void firstProcessOfAContainerExitsWithZero(String signal) throws Exception {
        start(NAMESPACE, member(), READY);

        assertThat(stop(child().children().findFirst().orElseThrow(), signal)).isEqualTo("status 0");
        assertThat(log()).contains("received signal; shutting down");
    }

    @Test
    void crashOfTheJvmIsLogged() throws Exception {
        variables.merge("KVORUM_JAVA_OPTS", " -XX:-CreateCoredumpOnCrash", String::concat);
        start(List.of(), member(), READY);

        assertThat(stop(child(), "SEGV")).endsWith("status 1");
        assertThat(log()).containsPattern("(?m)^\\{\"level\":\"fatal\",.*\"msg\":\"the JVM has crashed\",.*}$");
    }

    @Test
    void memberThatCannotJoinExitsWithOneAndSaysSoAtAnyLogLevel() throws Exception {
        var flags = member();
        flags.add("--log-level=fatal");
        flags.add("--initial-cluster=default=" + url(1) + ",absent=" + url(2));
        flags.add("--initial-cluster-state=existing");
        start(List.of(), flags, "\"level\":\"fatal\"");

        assertThat(ending()).isEqualTo("status 1");
    }

    /** The second value is rejected when most of the member has been assembled. */
    @ParameterizedTest
    @ValueSource(strings = {"--max-cluster-version=three", "--unsafe-skip-entries=x"})
    void memberWithAnInvalidValueExitsWithoutWaiting(String flag) throws Exception {
        var flags = member();
        flags.add(flag);
        start(List.of(), flags, "\"level\":\"fatal\"");

        assertThat(ending()).isEqualTo("status 1");
        assertThat(log()).contains(flag.substring(0, flag.indexOf('=')) + ": ").doesNotContain("still busy");
    }

    @Test
    void memberWithAMisspelledEngineNamesTheEnginesAndExits() throws Exception {
        var flags = member();
        flags.add("--storage-engine=bolt");
        start(List.of(), flags, "storage-engines");

        assertThat(log()).contains("\"fatal\"", "\"installed-storage-engines\":[\"bbolt\",\"memory\",\"xodus\"]");
        assertThat(ending()).isEqualTo("status 1");
    }

    private String url(int port) {
        return "http://127.0.0.1:" + ports[port];
    }

    private List<String> member() {
        return new ArrayList<>(List.of(
                "--data-dir=data",
                "--listen-client-urls=" + url(0),
                "--advertise-client-urls=" + url(0),
                "--listen-peer-urls=" + url(1),
                "--initial-advertise-peer-urls=" + url(1),
                "--initial-cluster=default=" + url(1)));
    }

    private void start(List<String> wrapper, List<String> arguments, String awaited) throws Exception {
        var command = new ArrayList<>(List.of("perl", "-e", PARENT, "--"));
        command.addAll(wrapper);
        command.add(MemberProcess.program().toString());
        command.addAll(arguments);
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("stdout").toFile())
                .redirectError(directory.resolve("stderr").toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(variables);
        var started = builder.start();
        parent = started;
        Await.every(10).until(this::log, () -> {
            boolean alive = started.isAlive();
            boolean logged = log().contains(awaited);
            assertThat(logged || alive).as(log()).isTrue();
            return logged;
        });
    }

    private ProcessHandle child() {
        return Objects.requireNonNull(parent).children().findFirst().orElseThrow();
    }

    private String stop(ProcessHandle process, String signal) throws Exception {
        MemberProcess.signal(process.pid(), signal);
        return ending();
    }

    private String ending() throws Exception {
        Objects.requireNonNull(parent).waitFor();
        var lines = Files.readAllLines(directory.resolve("stdout"));
        return lines.get(lines.size() - 1);
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("stderr"));
    }
}
