// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs a program in a JVM that has only the jars of the client, and no logging library. */
final class ClientJvm {
    private static final Pattern NEEDED = Pattern.compile(
            ".*org\\.kvorum\\.(client|api\\.client|bytes|command|concurrent|frames|text|tls)[-/](?!.*test).*");

    private ClientJvm() {}

    static List<String> jars() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(NEEDED.asMatchPredicate())
                .toList();
    }

    static ProcessBuilder command(List<String> options, Class<?> program, Object... arguments)
            throws URISyntaxException {
        var own = Path.of(
                program.getProtectionDomain().getCodeSource().getLocation().toURI());
        return command(options, own, program.getName(), arguments);
    }

    /** Returns the command for a class or a source file, with a further directory on the class path. */
    static ProcessBuilder command(List<String> options, Path own, String program, Object... arguments) {
        var words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                String.join(File.pathSeparator, jars()) + File.pathSeparator + own));
        words.addAll(options);
        words.add(program);
        Stream.of(arguments).map(String::valueOf).forEach(words::add);
        return new ProcessBuilder(words);
    }

    /** Runs a program that must succeed, and returns its output. */
    static String run(List<String> options, Class<?> program, Object... arguments)
            throws IOException, InterruptedException, URISyntaxException {
        var log = Files.createTempFile("client", ".log");
        var process = command(options, program, arguments)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int status = process.waitFor();
            var output = Files.readString(log, StandardCharsets.UTF_8);
            assertThat(status).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
            Files.delete(log);
        }
    }
}
