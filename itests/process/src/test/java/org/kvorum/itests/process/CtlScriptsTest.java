// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Runs the same shell scripts with etcdctl and with kvorumctl as {@code $ctl}, against one member. */
@Needs({Program.ETCD, Program.BASH})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CtlScriptsTest {
    static final Path HOME = Path.of(System.getProperty("kvorum.distribution", "../../distro/target/kvorum"))
            .toAbsolutePath();

    private Path directory;
    private KvorumProcess member;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        member = KvorumProcess.start(directory);
        run(Program.ETCD.path("etcdctl"), "yes | head -c 1000000 | $ctl put large");
    }

    @AfterAll
    void stop() {
        member.close();
    }

    /** The names are those that the start scripts assign, and some that a shell drops or sets. */
    @Test
    void theChildGetsTheEnvironmentAndTheArgumentsOfTheCaller() throws Exception {
        long seed = Long.getLong("kvorum.seed", 1);
        var random = new Random(seed);
        var names = new ArrayList<>(List.of("a.b", "a-b", "LC_ALL", "LANG", "IFS", "OPTIND", "PWD", "key", "release"));
        for (var script : List.of("bin/kvorumctl", "lib/java.sh", "lib/jdk.sh")) {
            Pattern.compile("\\b([a-z_]+)=")
                    .matcher(Files.readString(HOME.resolve(script)))
                    .results()
                    .forEach(found -> names.add(found.group(1)));
        }
        for (int round = 0; round < 2; round++) {
            var variables = names.stream()
                    .distinct()
                    .filter(_ -> random.nextInt(4) > 0)
                    .map(name -> name + "=" + (name.equals("OPTIND") ? "7" : word(random, false)))
                    .collect(Collectors.joining(
                            " ", "env -i \"PATH=$PATH\" \"ETCDCTL_ENDPOINTS=$ETCDCTL_ENDPOINTS\" ", " "));
            var arguments = random.ints(6).mapToObj(_ -> word(random, true)).collect(Collectors.joining(" "));
            var show = "| grep -av '^ETCD_' | sort";
            assertThat(compare(variables + "bytes=$'\\xff' $ctl lock l" + seed + " -- env " + show))
                    .as("seed %d", seed)
                    .contains("bytes=\u00ff");
            compare("$ctl lock m -- printf '<%s>' @file -jar '' " + arguments);
            compare("$ctl put w v >/dev/null; " + variables
                    + "$ctl watch w --rev 1 -- sh -c 'env | grep -av ^PWD=; exit 1' 2>/dev/null " + show + " -u");
        }
    }

    private static String word(Random random, boolean anyBytes) {
        var pieces =
                List.of("a", " ", "\\n", "\\'", "\"", "$x", "*", "\\\\", "=", "%s", "\\xc3\\xa9", "\\x01", "\\xff");
        return random.ints(random.nextInt(6), 0, pieces.size() - (anyBytes ? 0 : 1))
                .mapToObj(pieces::get)
                .collect(Collectors.joining("", "$'", "'"));
    }

    @ParameterizedTest
    @CsvSource({"lock a", "elect b proposal"})
    void sigintEndsACommandInTheBackground(String command) throws Exception {
        assertThat(compare("$ctl " + command + """
                 >out & until [ -s out ]; do sleep 0.1; done
                kill -INT $!
                for _ in $(seq 600); do kill -0 $! 2>/dev/null && sleep 0.1; done
                kill -KILL $! 2>/dev/null; wait $!; echo $?
                $ctl get --prefix "$(head -n 1 out)"
                """)).isEqualTo("0\n");
    }

    @Test
    void aReaderMayLeaveEarly() throws Exception {
        assertThat(compare("$ctl get large | head -n 1; echo ${PIPESTATUS[0]}")).isEqualTo("large\n141\n");
    }

    @Test
    void passwordsComeFromPipes(@TempDir Path other) throws Exception {
        try (var secured = KvorumProcess.start(other, "--bcrypt-cost=4")) {
            var endpoint = "export ETCDCTL_ENDPOINTS=" + secured.clientUrls().getFirst() + "\n";
            run(Program.ETCD.path("etcdctl"), endpoint + "$ctl user add root:secret; $ctl auth enable");
            // etcdctl prompts on standard output
            assertThat(compare(endpoint + """
                    {
                        printf 'secret\\r\\n' | $ctl --user root put p v
                        echo wrong | $ctl --user root put p v || echo refused
                        printf '\\303\\251\\n\\303\\251\\n' | $ctl --user root:secret user add u
                        printf 'one\\ntwo\\n' | $ctl --user root:secret user passwd u || echo $?
                        printf '\\303\\251' | $ctl --user u user get u
                    } 2>/dev/null | grep -av assword
                    $ctl --user root:secret user delete u
                    """))
                    .isEqualTo("OK\nrefused\nUser u created\n128\nUser: u\nRoles:\nUser u deleted\n");
        }
    }

    @Test
    @Needs(Program.SCRIPT)
    void aPasswordIsTypedWithoutEchoWhileTheOutputIsPiped() throws Exception {
        assertThat(compare("""
                mkfifo keys; : >screen
                script -qec "$ctl --user root put t v | cat; stty -a" /dev/null <keys >screen & exec 3>keys
                until grep -q Password screen || ! kill -0 $! 2>/dev/null; do sleep 0.1; done
                # etcdctl prompts before it turns the echo off
                case $ctl in *etcdctl) printf '\\n' ;; *) echo secret ;; esac >&3
                wait $!; grep -ao 'secret\\|^OK\\| -\\?echo ' screen
                """)).isEqualTo("OK\n echo \n");
    }

    @Test
    @Needs(Program.NGHTTP2)
    void aProxyAndAServerMayHaveNoHeaderTable() throws Exception {
        var ports = FreePorts.of(2);
        var output = compare("""
                trap 'kill $(jobs -p); wait' EXIT
                # The response has no content type, which both clients report.
                mkdir etcdserverpb.KV; printf '\\0\\0\\0\\0\\0' >etcdserverpb.KV/Put
                nghttpd --no-tls -a 127.0.0.1 -c 0 --trailer 'grpc-status: 0' %1$d >/dev/null 2>&1 &
                nghttpx --conf=/dev/null --single-process --no-ocsp -f "127.0.0.1,%2$d;no-tls" \\
                        -b "127.0.0.1,${ETCDCTL_ENDPOINTS##*:};;proto=h2" \\
                    --frontend-http2-decoder-dynamic-table-size=0 2>/dev/null &
                for port in %1$d %2$d; do until (: </dev/tcp/127.0.0.1/$port) 2>/dev/null; do sleep 0.1; done; done
                ETCDCTL_ENDPOINTS=127.0.0.1:%1$d $ctl put k v 2>&1 | grep -q 'content.type' && echo responded
                export ETCDCTL_ENDPOINTS=127.0.0.1:%2$d
                $ctl put h v; $ctl lock h -- echo locked; $ctl get large | wc -c
                """.formatted(ports[0], ports[1]));
        assertThat(output).isEqualTo("responded\nOK\nlocked\n1000007\n");
    }

    private String compare(String script) throws Exception {
        var expected = run(Program.ETCD.path("etcdctl"), script);
        assertThat(run(HOME.resolve("bin/kvorumctl"), script)).as(script).isEqualTo(expected);
        return expected;
    }

    private String run(Path program, String script) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(directory, "script");
        var output = work.resolve("output");
        var builder = new ProcessBuilder("bash", "-c", script)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("ctl", program.toString());
        builder.environment().put("ETCDCTL_ENDPOINTS", member.clientUrls().getFirst());
        builder.environment().put("ETCDCTL_COMMAND_TIMEOUT", "1m");
        var process = builder.start();
        try {
            process.waitFor();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.ISO_8859_1);
    }
}
