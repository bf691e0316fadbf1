// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.shell.Posix;
import org.apache.felix.gogo.shell.Procedural;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.cli.Commands;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.shell.ShellConnection;
import org.kvorum.config.MemberDefinitions;
import org.osgi.framework.BundleContext;

/** Runs scripts in the real Gogo. Its {@code put} prints its words, and {@code rows} stands for a table. */
final class ScriptTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final List<Object> lastWords = new ArrayList<>();
    private ShellSession session;

    @BeforeAll
    static void divideTheStreams() {
        RemoteShellTest.STREAMS.start();
    }

    @AfterAll
    static void giveTheStreamsBack() {
        RemoteShellTest.STREAMS.stop();
    }

    @BeforeEach
    void open() {
        var processor = new CommandProcessorImpl(RemoteShellTest.STREAMS);
        processor.addCommand("gogo", new Posix());
        for (var name : List.of("each", "if", "not", "throw", "try", "while")) {
            processor.addCommand("gogo", new Procedural(), name);
        }
        var context = RemoteShellTest.idle(BundleContext.class);
        session = new ShellSession(
                processor,
                RemoteShellTest.STREAMS,
                new ShellConnection.ShellUser(
                        new StandardStreams(InputStream.nullInputStream(), output, output), _ -> Optional.empty()),
                "",
                new Candidates(Commands.ofShell(), new LocalMembers(new MemberDefinitions(context)), context),
                new ScriptLimit(8 << 20));
        session.put("kvorum:put", (Function) (_, words) -> {
            lastWords.clear();
            lastWords.addAll(words);
            System.out.println(words);
            return null;
        });
        session.put("kvorum:rows", (Function) (gogo, _) -> {
            System.out.println("table");
            StatementRunner.offer(
                    gogo, () -> Optional.of(Item.ofRows(List.of(Map.of("id", 255L, "is_leader", false)))));
            return null;
        });
        session.put("kvorum:big", (Function) (gogo, _) -> {
            StatementRunner.offer(gogo, () -> Optional.of("x".repeat(1 << 20)));
            return null;
        });
        session.put("lb", (Function) (_, _) -> "bundles");
        session.put("fail", (Function) (_, _) -> {
            throw new ShellException("failed", 12);
        });
    }

    @AfterEach
    void close() {
        session.close();
    }

    /** A tilde stands for a line feed. */
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            put 'a "b' "c \\" \\\\ \\n" '' it's {"x":1} --f='a b' '|' => [a "b, c " \\ \\n, , it's, {"x":1}, --f=a b, |]
            put a|b c;d>e #f (x) %(1) $y $start // ; put g # put i   => [a|b, c;d>e, #f, (x), %(1), $y, $start, //]~[g]
            x = 5 ; put $x a${x}b "$x $x" '$x' $SCOPE               => [5, a5b, 5 5, $x, $SCOPE]
            x=5; put (echo $x y) %(x + 1)                           => [5 y, 6]
            put a;b c; --f; echo "x"; put d;                         => [a;b, c;, --f]~x~[d;]
            lb ; lb                                                 => bundles~bundles
            lb | grep b | grep u                                    => bundles
            each [a b] { echo $it; put /k/$it {"v":"$it"} }         => a~[/k/a, {"v":"a"}]~b~[/k/b, {"v":"b"}]
            each [a b] { $it length }                               => 1~1
            each [a] {~  // comment~  x=1~  put $x # comment~}      => [1]
            f = { put $args $2 } ; f a 'b c'                        => [a, b c, b c]
            if { lb | grep -q u } { echo yes } { echo no }          => yes
            i = 0 ; while { %(i < 2) } { i = %(i + 1); echo $i }    => 1~2
            each (rows) { if { $it isLeader } { echo no } { echo ($it ID) } } => ff
            each [a] { rows }                                       => table
            rows = (rows) ; $rows size                              => 1
            each [007 1.10 12d 1e3 0x1p3] { echo $it }              => 007~1.10~12d~1e3~0x1p3
            each [2 1.5] { echo (($it class) simpleName) }          => Long~Double
            i = 0 ; while { %(i < 1000) } { i = %(i + 1) } ; echo $i => 1000
            [a b] | grep b                                          => b
            try { fail } { echo ($exception message) }              => failed
            fail || echo caught                                     => failed~caught
            lb && echo next                                         => bundles~next
            cat <<END~put a {~END~echo next                         => put a {~next
            """)
    void scriptsPrint(String script, String printed) {
        assertThat(run(script.replace('~', '\n'), 0)).isEqualTo(printed.replace('~', '\n') + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            put k 'a                      => 1  => the closing quote ' is missing
            put k "a":1                   => 1  => a space must follow the closing quote
            each [a] { put $unset }       => 1  => $unset has no value
            each [a] { put $2 }           => 1  => $2 has no value
            each [a] { fail ; echo no }   => 12 => failed
            each (rows) { $it nosuch }    => 1  => no field "nosuch"; the fields are
            throw "a reason"              => 1  => a reason
            lb (                          => 1  => a bracket is not closed
            lb }                          => 1  => unexpected }
            lb >                          => 1  => a file name must follow
            grep x /no/file               => 1  => grep: /no/file
            f = { f } ; f                 => 1  => the script is nested more than
            while { true } { x = (big) }  => 1  => the script is stopped
            each [a] { exit 1 }           => 1  => exit ends the session only on a line of its own
            """)
    void scriptsFail(String script, int code, String message) {
        assertThat(run(script, code)).startsWith("Error: " + message);
        assertThat(run("echo next", 0)).isEqualTo("next\n");
    }

    @Test
    void anOpenBlockRunsNothing() {
        assertThat(run("echo a ; each [a] {\necho b", ShellConnection.INCOMPLETE))
                .isEmpty();
        assertThat(run("cat <<END", ShellConnection.INCOMPLETE)).isEmpty();
    }

    @Test
    void aFinishedStatementIsNotKept() {
        var first = new AtomicReference<WeakReference<Process>>();
        session.put("remember", (Function) (_, _) -> {
            first.set(new WeakReference<>(Process.Utils.current()));
            return null;
        });
        session.put("kept", (Function) (_, _) -> {
            System.gc();
            return !first.get().refersTo(null);
        });

        assertThat(run("each [a] { remember ; each [1 2 3 4 5] { if { kept } { } { throw freed } } }", 1))
                .isEqualTo("Error: freed\n");
    }

    /** Thread dumps and profiles show these names. */
    @Test
    void noThreadIsNamedAfterAPassword() {
        session.put("kvorum:user", (Function) (_, _) -> {
            Thread.getAllStackTraces().keySet().forEach(thread -> System.out.println(thread.getName()));
            return null;
        });

        assertThat(run("user add a:s3cret ; each [a] { user add a:s3cret }", 0))
                .isNotEmpty()
                .doesNotContain("s3cret");
    }

    @Test
    void grepChangesNoByteOfALine() throws Exception {
        long seed = Long.getLong("kvorum.seed", 1);
        var noise = new byte[20_000];
        new Random(seed).nextBytes(noise);
        var from = Files.write(directory.resolve("from"), noise);
        Files.writeString(from, "\r\né\r\n\uDBFF\uDF0D\uDBFF\uDFFF\n", StandardOpenOption.APPEND);
        var to = directory.resolve("to");

        run("cat '%s' | grep '' > '%s'".formatted(from, to.toString().replace('\\', '/')), 0);

        assertThat(Files.mismatch(from, to)).as("seed %d", seed).isEqualTo(-1);
        assertThat(run("echo é | grep -n ^é$", 0)).isEqualTo("1:é\n");
    }

    @Test
    void resultsAreRedirected() throws Exception {
        var file = directory.resolve("a #%20.txt");
        var name = file.toString().replace('\\', '/');

        assertThat(run("lb > '%1$s' ; each [a] { lb >> '%1$s' } ; [x] >> '%1$s'".formatted(name), 0))
                .isEmpty();
        assertThat(Files.readAllLines(file)).containsExactly("bundles", "bundles", "x");
        assertThat(run("cat '" + name + "'", 0)).isEqualTo(Files.readString(file));
        if (Files.exists(Path.of("/dev/full"))) {
            assertThat(run("lb > /dev/full", 1)).contains("cannot write");
        }
    }

    @Test
    void aFileIsReadAsEditorsSaveItOrRefusedWithItsLine() throws Exception {
        var clean = "# é\nx = é\neach [a] {\n\tput $x $it \\\n  b\n}\ncat <<END\n$1\nEND\nput $1\n";
        var file = directory.resolve("script");
        var source = "source '" + file + "' one";
        for (var variant : List.of(clean, "\uFEFF" + clean, clean.replace("\n", "\r\n"), clean.strip())) {
            Files.writeString(file, variant);
            assertThat(run(source, 0)).isEqualTo("[é, a, b]\n$1\n[one]\n");
        }
        for (var charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16)) {
            Files.writeString(file, clean, charset);
            assertThat(run(source, 1)).startsWith("Error: " + file + ": line 1 is not valid UTF-8");
        }
        Files.writeString(file, "\neach [a] {\n  fail\n}\necho no");
        assertThat(run(source, 12)).isEqualTo("Error: " + file + ": line 3: failed\n");
        Files.writeString(file, "echo no\neach [a] {\n");
        assertThat(run(source, 1)).isEqualTo("Error: " + file + ": line 2: a bracket is not closed\n");
    }

    @Test
    void noCharacterOfAWordOrAVariableChanges() {
        long seed = Long.getLong("kvorum.seed", 1);
        var random = new Random(seed);
        var alphabet = "ab1 \t\n\"\\$%{}[]()<>|&;#*?~=,./é\uFFFF\uDC80`!";
        for (int i = 0; i < 300; i++) {
            var word = random.ints(random.nextInt(8), 0, alphabet.length())
                    .mapToObj(index -> alphabet.substring(index, index + 1))
                    .reduce("", String::concat);
            session.put("v", word + "'");
            for (var block : List.of("%s", "each [a] { %s }")) {
                run(block.formatted("put '" + word + "' $v a${v}b \"a $v\""), 0);
                assertThat(lastWords)
                        .as("seed %d", seed)
                        .containsExactly(word, word + "'", "a" + word + "'b", "a " + word + "'");
            }
        }
    }

    @Test
    void theJobOfAnotherShellIsReadAgainUnlessItHasVariables() {
        assertThat(Script.argumentsOf("put", "kvorum:put null {\"x\":\"$y\"}"))
                .hasValue(List.of("null", "{\"x\":\"$y\"}"));
        assertThat(Script.argumentsOf("put", "put $key v")).isEmpty();
        assertThat(Script.argumentsOf("put", "put /a/$it v")).isEmpty();
        assertThat(Script.argumentsOf("put", "put k (get other)")).isEmpty();
        assertThat(Script.argumentsOf("put", "put a | put b")).isEmpty();
    }

    private String run(String script, int code) {
        output.reset();
        int result = session.execute(script, 0);
        var printed = output.toString(UTF_8).replace("\r\n", "\n");
        assertThat(result).as("%s: %s", script, printed).isEqualTo(code);
        return printed;
    }
}
