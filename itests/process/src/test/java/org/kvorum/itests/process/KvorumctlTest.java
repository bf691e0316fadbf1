// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** The client as users have it: the built start script with only PATH set, against a built member. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class KvorumctlTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The bit of SIGINT in a signal mask. */
    private static final long INTERRUPT_BIT = 1 << 1;

    private Path directory;
    private KvorumProcess member;
    private final List<Process> started = new ArrayList<>();
    private int files;

    /** The result of a command. */
    record Said(int code, String output, String errors) {}

    /** A command that is still running. */
    private record Running(Process process, Path output) {
        String awaitLine(String pattern) throws IOException {
            return Await.every(50)
                    .until(
                            () -> pattern + " in " + Files.readString(output),
                            () -> Pattern.compile(pattern).matcher(Files.readString(output)),
                            Matcher::find)
                    .group();
        }

        /**
         * Interrupts the command, like Ctrl-C. A shell makes its background processes and their children ignore SIGINT;
         * those receive SIGTERM.
         */
        int interrupt() throws IOException, InterruptedException {
            MemberProcess.signal(process.pid(), ignoresInterrupts() ? "TERM" : "INT");
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return process.exitValue();
        }

        private boolean ignoresInterrupts() throws IOException {
            var status = Path.of("/proc", Long.toString(process.pid()), "status");
            if (!Files.exists(status)) {
                return false;
            }
            Matcher ignored = Pattern.compile("(?m)^SigIgn:\\s*([0-9a-f]+)$").matcher(Files.readString(status));
            return ignored.find() && (Long.parseUnsignedLong(ignored.group(1), 16) & INTERRUPT_BIT) != 0;
        }
    }

    @BeforeAll
    void startMember(@TempDir Path dir) {
        directory = dir;
        member = KvorumProcess.start(dir);
    }

    /** A failed test must not leave commands running. */
    @AfterEach
    void endCommands() {
        started.forEach(Process::destroyForcibly);
        started.clear();
    }

    @AfterAll
    void stopMember() {
        member.close();
    }

    private Running start(String... words) throws IOException {
        Path script = KvorumProcess.script().resolveSibling("distro/target/kvorum/bin/kvorumctl");
        // the default timeout of five seconds may be too short to load a client on a busy machine
        var command = new ArrayList<String>(List.of(
                script.toString(),
                "--command-timeout",
                "1m",
                "--dial-timeout",
                "1m",
                "--endpoints",
                member.clientUrls().get(0)));
        command.addAll(List.of(words));
        return run(command);
    }

    private Running run(List<String> command) throws IOException {
        Path output = directory.resolve("output" + files++);
        var builder =
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors(output));
        String path = System.getenv("PATH");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        var process = builder.start();
        started.add(process);
        return new Running(process, output);
    }

    private static File errors(Path output) {
        return Path.of(output + ".errors").toFile();
    }

    private Said say(String input, String... words) throws IOException, InterruptedException {
        Running running = start(words);
        try (var stdin = running.process().getOutputStream()) {
            stdin.write(input.getBytes(UTF_8));
        }
        assertThat(running.process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return new Said(
                running.process().exitValue(),
                Files.readString(running.output()),
                Files.readString(errors(running.output()).toPath()));
    }

    private String output(String... words) throws IOException, InterruptedException {
        Said said = say("", words);
        assertThat(said.errors()).isEmpty();
        assertThat(said.code()).isZero();
        return said.output();
    }

    @Test
    void readsAPutValue() throws Exception {
        assertThat(output("put", "greeting", "grüß dich")).isEqualTo("OK\n");
        assertThat(output("get", "greeting")).isEqualTo("greeting\ngrüß dich\n");
        assertThat(say("from stdin", "put", "piped").output()).isEqualTo("OK\n");
        assertThat(output("get", "piped", "--print-value-only")).isEqualTo("from stdin\n");
        assertThat(output("get", "piped", "-w", "json")).contains("\"value\":\"ZnJvbSBzdGRpbg==\"");
    }

    @Test
    void watchShowsChangesUntilItIsInterrupted() throws Exception {
        output("put", "watched/before", "x");
        Running watch = start("watch", "watched/", "--prefix", "--rev=1");
        watch.awaitLine("watched/before");
        output("put", "watched/key", "value");
        watch.awaitLine("PUT\nwatched/key\nvalue\n");
        output("del", "watched/key");
        watch.awaitLine("DELETE\nwatched/key\n\n");
        assertThat(watch.interrupt()).isEqualTo(130);
    }

    @Test
    void leaseDeletesItsKeys() throws Exception {
        String granted = output("lease", "grant", "600");
        assertThat(granted).matches("lease [0-9a-f]{16} granted with TTL\\(600s\\)\n");
        String id = granted.split(" ", 3)[1];
        output("put", "leased", "v", "--lease=" + id);
        assertThat(output("lease", "timetolive", id, "--keys")).contains("attached keys([leased])");
        assertThat(output("lease", "keep-alive", "--once", id))
                .isEqualTo("lease " + id + " keepalived with TTL(600)\n");
        assertThat(output("lease", "revoke", id)).isEqualTo("lease " + id + " revoked\n");
        assertThat(output("get", "leased")).isEmpty();
    }

    @Test
    void lockIsHeldUntilItsHolderIsInterrupted() throws Exception {
        Running first = start("lock", "one");
        first.awaitLine("one/[0-9a-f]+\n");
        Running second = start("lock", "one");
        assertThat(first.interrupt()).isZero();
        second.awaitLine("one/[0-9a-f]+\n");
        assertThat(second.interrupt()).isZero();
        assertThat(output("get", "one/", "--prefix")).isEmpty();
    }

    @Test
    void lockRunsAProgramAndEndsWithItsStatus() throws Exception {
        Said said = say("", "lock", "two", "--", "sh", "-c", "echo $ETCD_LOCK_KEY; exit 7");
        assertThat(said.output()).startsWith("two/");
        assertThat(said.code()).isEqualTo(7);
        assertThat(said.errors()).isEqualTo("Error: exit status 7\n");
    }

    /** Mirrors to the same member, with another prefix. */
    @Test
    void mirrorFollowsUntilItIsInterrupted() throws Exception {
        output("put", "mirrored/one", "1");
        Running watch = start("watch", "there/", "--prefix", "--rev=1");
        Running mirror = start(
                "make-mirror",
                "--prefix=mirrored/",
                "--dest-prefix=there/",
                member.clientUrls().get(1));
        watch.awaitLine("PUT\nthere/one\n1\n");
        output("del", "mirrored/one");
        watch.awaitLine("DELETE\nthere/one\n\n");
        assertThat(mirror.interrupt()).isEqualTo(130);
        assertThat(mirror.output()).isEmptyFile();
        watch.interrupt();
    }

    @Test
    void transactionIsReadFromTheInput() throws Exception {
        output("put", "counted", "1");
        Said said = say("value(\"counted\") = \"1\"\n\nput counted 2\n\nget counted\n\n", "txn");
        assertThat(said.output()).isEqualTo("SUCCESS\n\nOK\n");
        assertThat(output("get", "counted", "--print-value-only")).isEqualTo("2\n");
    }

    @Test
    void membersAndTheirStatusAreShown() throws Exception {
        assertThat(output("member", "list")).contains(", started, etcd0, " + member.peerUrl());
        assertThat(output("endpoint", "status", "-w", "table")).contains("│ STORAGE VERSION │");
        assertThat(output("endpoint", "health")).contains(" is healthy: successfully committed proposal: took = ");
    }

    @Test
    void measuresTheMemoryOfData() throws Exception {
        assertThat(output("check", "datascale"))
                .startsWith("Start data scale check for work load [10000 key-value pairs, 1024 bytes per key-value, 50")
                .containsPattern("\nPASS: Approximate system memory used : -?\\d+\\.\\d\\d MB\\.\n$");
        assertThat(output("get", "/etcdctl-check", "--prefix")).isEmpty();
    }

    @Test
    void failuresHaveATextAndAnExitStatus() throws Exception {
        assertThat(say("", "get")).extracting(Said::code).isEqualTo(128);
        assertThat(say("", "get", "a", "-w", "nonsense")).extracting(Said::code).isEqualTo(4);
        assertThat(say("", "nonsense").errors()).startsWith("Error: unknown command \"nonsense\" for \"kvorumctl\"");
        Said refused = say("", "put", "a", "b", "--lease=1");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.errors()).endsWith("Error: etcdserver: requested lease not found\n");
    }

    @Test
    void aGatewayForwardsToTheMember() throws Exception {
        String address = "127.0.0.1:" + FreePorts.of(1)[0];
        Running gateway = run(List.of(
                KvorumProcess.script().toString(),
                "gateway",
                "start",
                "--listen-addr=" + address,
                "--endpoints",
                "127.0.0.1:1," + member.clientUrls().get(0)));
        new Running(gateway.process(), errors(gateway.output()).toPath())
                .awaitLine("\"msg\":\"ready to proxy client requests\"");
        assertThat(output("--endpoints", address, "put", "forwarded", "yes")).isEqualTo("OK\n");
        assertThat(output("get", "forwarded", "--print-value-only")).isEqualTo("yes\n");
        assertThat(gateway.interrupt()).isIn(130, 143);
    }

    @Test
    void anotherEndpointIsTriedIfOneIsDown() throws Exception {
        output("put", "reached", "yes");
        Said said = say(
                "",
                "get",
                "reached",
                "--endpoints",
                "127.0.0.1:1," + member.clientUrls().get(1));
        assertThat(said.output()).isEqualTo("reached\nyes\n");
    }

    @Test
    void aMemberIsSelectedByItsName() throws Exception {
        var name = output("member", "list").split(", ", -1)[2];

        assertThat(say("", "member", "promote", name).errors()).contains("can only promote a learner");
        assertThat(say("", "member", "remove", "nobody").errors())
                .contains("in Hex or the name of a member (" + name + ")");
    }

    @Test
    @Needs(Program.SCRIPT)
    void aTerminalGetsTheErrorWithoutALogLine() throws Exception {
        Path script = KvorumProcess.script().resolveSibling("distro/target/kvorum/bin/kvorumctl");
        var command = "'" + script + "' --command-timeout 1m --endpoints "
                + member.clientUrls().get(0) + " lease revoke 1 >/dev/null";

        var running = run(List.of("script", "-qec", command, "/dev/null"));

        assertThat(running.process().waitFor()).isOne();
        assertThat(Files.readString(running.output()))
                .contains("Error: ", "lease not found")
                .doesNotContain("{");
    }
}
