// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShortLived;

/**
 * Runs the commands of README.md and of the docs as they are written. Each page has one shell, and a network of its
 * own, in which the usual ports are free. {@code pages.sh} has the functions of that shell.
 *
 * <ul>
 *   <li>Each command of a block marked {@code sh} must succeed. If it ends with {@code # → TEXT}, it must print the
 *       text. Members run in the background, and the next command waits until they are ready.
 *   <li>A block with a file name after its language is written to that file.
 *   <li>An HTML comment that begins with {@code test:} has commands for what the page says in words.
 *   <li>Not run are blocks marked {@code shell}, the build itself, and commands with {@code sudo}.
 * </ul>
 *
 * <p>{@code -Dkvorum.pages=REGEX} selects the pages whose path contains a match.
 */
@Needs({Program.NAMESPACES, Program.BASH, Program.CURL, Program.JQ, Program.OPENSSL})
final class PagesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern PART =
            Pattern.compile("(?ms)^```(\\w+)(?: (\\S+))?\\n(.*?)^```$|^<!--\\s+test:\\s(.*?)\\s+-->$");
    private static final Pattern COMMAND_START = Pattern.compile("\\n(?!\\s|done)");
    private static final Pattern COMMENT = Pattern.compile("(?:^|\\s+)# (?:→ (.*)|.*)$");

    static List<Path> pages() throws IOException {
        var pages = new ArrayList<Path>();
        try (var docs = Files.walk(ROOT.resolve("docs"))) {
            for (var file : Stream.concat(Stream.of(ROOT.resolve("README.md")), docs.sorted())
                    .toList()) {
                if (file.toString().endsWith(".md") && Files.readString(file).contains("```sh\n")) {
                    pages.add(ROOT.relativize(file));
                }
            }
        }
        var wanted = Pattern.compile(System.getProperty("kvorum.pages", "")).asPredicate();
        return pages.stream().filter(page -> wanted.test(page.toString())).toList();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void theCommandsWork(Path page, @TempDir Path directory) throws Exception {
        var script = script(Files.readString(ROOT.resolve(page)))
                .replaceAll("(?<=[\\s='])/(var/lib|etc|opt)/", directory + "/$1/");
        var noEtcd = Program.ETCD.problem();
        if (Pattern.compile("etcdutl |[' ]etcd ").matcher(script).find()) {
            noEtcd.ifPresent(Assumptions::abort);
        }
        Files.writeString(directory.resolve("page.sh"), script);
        var output = directory.resolve("page.log");
        var builder = new ProcessBuilder(Stream.concat(Program.ISOLATION.stream(), Stream.of("bash", "page.sh"))
                        .toList())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("KVORUM_ROOT", ROOT.toString());
        builder.environment()
                .put(
                        "KVORUM_ETCD",
                        noEtcd.isPresent()
                                ? ""
                                : String.valueOf(Program.ETCD.path().getParent()));
        builder.environment().put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        var shell = builder.start();
        try {
            assertThat(shell.waitFor()).as(Files.readString(output)).isZero();
        } catch (InterruptedException e) {
            throw new AssertionError("the last command does not end:\n" + Files.readString(output), e);
        } finally {
            shell.destroyForcibly();
        }
    }

    private static String script(String page) {
        var script = new StringBuilder(". \"$KVORUM_ROOT/itests/process/src/test/resources/pages.sh\"\n");
        var part = PART.matcher(page);
        while (part.find()) {
            if (part.group(2) != null) {
                script.append("printf %s " + quote(part.group(3)) + " >" + part.group(2) + "\n");
            } else if (part.group(4) != null) {
                steps(part.group(4).stripIndent(), script);
            } else if (part.group(1).equals("sh")) {
                steps(part.group(3), script);
            }
        }
        return script.append("settle\n").toString();
    }

    private static void steps(String commands, StringBuilder script) {
        for (var command : COMMAND_START.split(commands.strip(), -1)) {
            var comment = COMMENT.matcher(command.strip());
            var expected = comment.find() && comment.group(1) != null ? comment.group(1) : "";
            script.append("step " + quote(comment.replaceFirst("")) + " " + quote(expected) + "\n");
        }
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
