// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Runs other programs, and knows where ours are. */
final class Programs {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final String CHART =
            System.getProperty("kvorum.chart", ROOT.resolve("distro/helm").toString());

    private Programs() {}

    /** How a program has ended, and what it has printed on both streams. */
    record Result(int status, String output) {}

    static Result call(List<String> command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** Runs a program that must succeed, and returns its output. */
    static String run(String... command) throws IOException, InterruptedException {
        var result = call(List.of(command));
        assertThat(result.status())
                .as("%s: %s", List.of(command), result.output())
                .isZero();
        return result.output();
    }
}
