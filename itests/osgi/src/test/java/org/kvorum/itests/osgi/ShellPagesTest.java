// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.osgi.Builder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.osgi.brought.faulty.StillbornEngine;
import org.kvorum.itests.osgi.brought.logging.TalkativeComponent;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.itests.support.ShortLived;

/**
 * Runs the {@code kvorum>} lines of all pages, and the {@code $} lines of the pages about the shell and about plugins.
 * Only the ports differ from the pages. The lines after a command are its output, with any numbers and with more lines.
 */
@Needs(Program.JQ)
class ShellPagesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path SHELL = ROOT.resolve("docs/operate/shell.md");
    private static final Path PLUGINS = ROOT.resolve("docs/operate/plugins.md");
    private static final String PROMPT = "kvorum> ";
    private static final String JAR = "examples/storage-engine/target/example.journal-1.0.0.jar";

    @TempDir
    private static Path built;

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();
    private final List<ShellClient> clients = new ArrayList<>();
    private Seat seat;
    private boolean isolated;

    /** A command of a page with its prompt, and the output that the page shows. */
    private record Step(String line, List<String> output) {
        boolean isInShell() {
            return line.startsWith(PROMPT);
        }

        String command() {
            return line.substring(line.indexOf(' ') + 1);
        }
    }

    @BeforeAll
    static void buildTheExample() throws Exception {
        var classes = Files.createDirectory(built.resolve("classes"));
        var arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        files(ROOT.resolve("examples/storage-engine/src/main"), ".java")
                .forEach(file -> arguments.add(file.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        try (var builder = new Builder()) {
            builder.addClasspath(classes.toFile());
            builder.addClasspath(Distribution.bundle("org.kvorum.spi").toFile());
            builder.addClasspath(Distribution.bundle("org.kvorum.bytes").toFile());
            builder.setProperty("Bundle-SymbolicName", "example.journal");
            builder.setProperty("Bundle-Version", "1.0.0");
            builder.setProperty("Private-Package", "!org.kvorum.*,*");
            builder.build().write(built.resolve("journal.jar").toFile());
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        seat = Seat.free(directory, "default");
        Files.createDirectories(directory.resolve(JAR).getParent());
        Files.copy(built.resolve("journal.jar"), directory.resolve(JAR));
    }

    @AfterEach
    void end() throws Exception {
        for (var client : clients) {
            client.close();
        }
        for (var process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void thePageAboutTheShell() throws Exception {
        var scripts =
                Pattern.compile("(?s)`(\\w+\\.gogo)`[^`]*```gogo\n(.*?)```").matcher(Files.readString(SHELL));
        while (scripts.find()) {
            Files.writeString(directory.resolve(scripts.group(1)), scripts.group(2));
        }
        var steps = steps(SHELL);
        // The member with a terminal runs first, because it needs the ports of the other one.
        var start = steps.stream()
                .filter(step -> step.command().startsWith("kvorum --shell "))
                .findFirst()
                .orElseThrow();
        int index = steps.indexOf(start);
        var terminal =
                steps.stream().skip(index + 1L).takeWhile(Step::isInShell).toList();

        var typed = terminal.stream().map(step -> step.command() + "\n").collect(Collectors.joining());
        var shown = terminal.stream().flatMap(step -> step.output().stream()).toList();
        assertThat(runToEnd(start.command(), typed).replace(PROMPT, "").lines()).containsSubsequence(shown);

        steps.subList(index, index + 1 + terminal.size()).clear();
        for (var step : steps) {
            run(step);
        }

        assertThat(runToEnd("kvorumctl shell", "put a 1\ntxn\n\nput a 2\n\n\nget a\n"))
                .endsWith("OK\na\n2\n");
        assertThat(runToEnd("kvorumctl shell 2>/dev/null; echo $?", "get\nput a 3\n"))
                .isEqualTo("128\n");
        assertThat(runToEnd("kvorumctl shell", "each [x y] {\n  echo $it\n}\ntxn <<END\n\nget a\n\n\nEND\n"))
                .isEqualTo("x\ny\nSUCCESS\n\na\n2\n");
        assertThat(runToEnd("kvorumctl shell; echo $?", "each [x y] {\n")).endsWith("here document\n1\n");
        // Other tests may run members too. Then the error lists this one.
        assertThat(runToEnd("kvorumctl 'shell' -c 'config members' || true", ""))
                .contains("default.etcd");
    }

    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void thePageAboutPluginsAndAllOthers(boolean mode) throws Exception {
        isolated = mode;
        for (var step : steps(PLUGINS)) {
            run(step);
        }
        shell().await("platform", shown -> !shown.contains("journal") && !shown.contains("junk"));
        awaitLog("installed plugin", "started plugin", "plugin could not be loaded", "removed plugin");

        anEngineInUseIsReplacedAndRemoved();
        aComponentFails();
        aComponentDescriptionIsMalformed();

        var pages = new ArrayList<>(files(ROOT.resolve("docs"), ".md"));
        pages.add(ROOT.resolve("README.md"));
        pages.removeAll(List.of(SHELL, PLUGINS));
        for (var page : pages) {
            for (var step : steps(page)) {
                if (step.isInShell()) {
                    run(step);
                }
            }
        }
    }

    /** The Log Service is a platform bundle, which a first start has not installed yet when it starts the plugins. */
    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void aPluginUsesTheLogService(boolean mode) throws Exception {
        isolated = mode;
        TestBundles.makeOf(
                Files.createDirectory(directory.resolve("plugins")), "test.logging", TalkativeComponent.class);
        run(new Step(
                "$ env KVORUM_CACHE_DIR=$PWD/cache kvorum --shell-socket --plugins-dir plugins --logger-levels example.verbose=debug &",
                List.of()));

        shell().await("platform", shown -> shown.matches("(?s).*test.logging.jar +active .*"));
        assertThat(log())
                .contains(
                        "\"msg\":\"placeholders 1 2 3\",\"error\":\"java.lang.IllegalStateException: the cause\"",
                        "a debug line",
                        "formatted 007",
                        "the old method {}")
                .doesNotContain("a hidden line", "could not be loaded");
    }

    private void anEngineInUseIsReplacedAndRemoved() throws Exception {
        var jar = directory.resolve("plugins/journal.jar");
        Files.copy(built.resolve("journal.jar"), jar);
        shell().await("storage list", shown -> shown.contains("journal"));
        shell().run("storage switch journal ; put kept yes");

        // a newer version under another name, then the removal of the first
        var newer = Files.move(TestBundles.newer(directory.resolve("newer"), jar), jar.resolveSibling("newer.jar"));
        shell().await("platform", shown -> shown.contains("example.journal 1.0.1"));
        Files.delete(jar);
        shell().await("platform", shown -> !shown.contains("journal.jar"));
        shell().await("get kept", "kept\nyes\n"::equals);

        Files.delete(newer);
        // The rows are read one after the other, so the first output without the plugin may have an older state.
        shell().await(
                        "platform",
                        shown -> !shown.contains("newer.jar")
                                && shown.matches(
                                        "(?s).*member +default +waiting +for its engine.*engine +journal +missing.*"));
        awaitLog("the member stopped because the bundle of its storage engine stopped");

        Files.copy(built.resolve("journal.jar"), jar);
        shell().await("get kept", "kept\nyes\n"::equals);
        shell().run("storage switch bbolt");
    }

    private void aComponentFails() throws Exception {
        var jar = TestBundles.makeOf(directory.resolve("plugins"), "test.stillborn", StillbornEngine.class);

        shell().await("platform", shown -> shown.matches("(?s).*test.stillborn.jar +failed .*never activated.*"));
        awaitLog("this engine is never activated");
        Files.delete(jar);
        shell().await("platform", shown -> !shown.contains("stillborn"));
    }

    private void aComponentDescriptionIsMalformed() throws Exception {
        var jar = directory.resolve("malformed.jar");
        Files.copy(built.resolve("journal.jar"), jar);
        try (var zip = FileSystems.newFileSystem(jar)) {
            Files.writeString(zip.getPath("OSGI-INF/example.journal.JournalEngine.xml"), "<component name='a'>\n<");
        }
        var installed = Files.move(jar, directory.resolve("plugins/journal.jar"), StandardCopyOption.REPLACE_EXISTING);
        shell().await(
                        "platform",
                        shown -> shown.matches(
                                "(?s).*journal.jar +failed .*JournalEngine.xml is malformed in line 2.*"));
        Files.delete(installed);
        shell().await("platform", shown -> !shown.contains("journal"));
    }

    private void run(Step step) throws Exception {
        if (step.command().equals("platform")) {
            // plugins need some time
            shell().await("platform", shown -> shows(step, shown.replace("isolated", "shared")));
        } else if (step.isInShell()) {
            var shown = shell().run(step.command());
            assertThat(shown).as(step.line()).matches(text -> shows(step, text), "shows " + step.output());
        } else if (step.command().endsWith(" &")) {
            sh("exec " + step.command().substring(0, step.command().length() - 2), "log");
            clients.add(new ShellClient(directory.resolve("default.etcd")));
            shell().await("endpoint health", shown -> !shown.contains("Error"));
        } else {
            assertThat(runToEnd(step.command(), ""))
                    .as(step.line())
                    .matches(text -> shows(step, text), "shows " + step.output());
        }
    }

    private static boolean shows(Step step, String output) {
        var lines = output.lines().map(ShellPagesTest::general).toList();
        return output.contains("Error:") == String.join("", step.output()).contains("Error:")
                && step.output().stream()
                        .filter(line -> !line.equals("…"))
                        .allMatch(line -> lines.contains(general(line)));
    }

    private static String general(String line) {
        return line.replaceAll("\\b[0-9a-f]{14,16}\\b|\\d+", "0")
                .replace(".SNAPSHOT", ".RELEASE")
                .replaceAll(" +", " ")
                .strip();
    }

    private ShellClient shell() {
        return clients.get(clients.size() - 1);
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /** The shell may show a change before it is logged. */
    private void awaitLog(String... texts) throws Exception {
        Await.every(20)
                .atMost(KvorumFramework.TIMEOUT)
                .untilAsserted(() -> assertThat(log()).contains(texts));
    }

    private String runToEnd(String command, String input) throws Exception {
        var process = sh(command, "out");
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(process.waitFor(KvorumFramework.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(command)
                .isTrue();
        var output = Files.readString(directory.resolve("out"));
        assertThat(process.exitValue()).as("%s%n%s", command, output).isZero();
        return output;
    }

    private Process sh(String command, String output) throws IOException {
        var local = command.replace("kvorumctl shell", "kvorumctl shell --data-dir default.etcd");
        var builder = new ProcessBuilder("sh", "-c", local)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(output).toFile());
        var variables = builder.environment();
        variables.put("PATH", Distribution.home().resolve("bin") + ":" + variables.get("PATH"));
        variables.put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);
        variables.put("ETCD_ISOLATE_BUNDLES", String.valueOf(isolated));
        seat.properties().forEach((name, value) -> variables.put(variable(name), value));
        variables.remove("ETCD_DATA_DIR");
        var process = builder.start();
        processes.add(process);
        return process;
    }

    private static String variable(String property) {
        return property.replace("kvorum.config.", "ETCD_").replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static List<Step> steps(Path page) throws IOException {
        var steps = new ArrayList<Step>();
        var blocks = Pattern.compile("(?ms)^ *```[a-z]*\n(.*?)^ *```").matcher(Files.readString(page));
        while (blocks.find()) {
            List<String> output = new ArrayList<>();
            for (var line : blocks.group(1).lines().map(String::strip).toList()) {
                if (line.startsWith(PROMPT) || line.startsWith("$ ")) {
                    output = new ArrayList<>();
                    steps.add(new Step(line, output));
                } else if (!line.isEmpty()) {
                    output.add(line);
                }
            }
        }
        return steps;
    }

    private static List<Path> files(Path dir, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }
}
