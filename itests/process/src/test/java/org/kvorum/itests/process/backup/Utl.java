// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/**
 * A run of {@code kvorumutl}.
 *
 * @param output its standard output and standard error
 */
public record Utl(int status, String output) {
    /** Runs the program of the distribution with these variables and no others, until it ends. */
    public static Utl run(Map<String, String> variables, List<String> arguments)
            throws IOException, InterruptedException {
        return run("kvorumutl", variables, arguments);
    }

    /** Runs another program of the distribution in the same way. */
    public static Utl run(String name, Map<String, String> variables, List<String> arguments)
            throws IOException, InterruptedException {
        var member = MemberProcess.program();
        var installed = member.resolveSibling(name);
        var program = Files.exists(installed) ? installed : member.resolveSibling("distro/target/kvorum/bin/" + name);
        var builder = new ProcessBuilder(
                Stream.concat(Stream.of(program.toString()), arguments.stream()).toList());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);
        builder.environment().putAll(variables);
        var process = builder.redirectErrorStream(true).start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Utl(process.waitFor(), output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns the output of a run that must have succeeded. */
    public String success() {
        assertThat(status).as(output).isZero();
        return output;
    }

    /** Returns the output of a run that must have failed. */
    public String failure() {
        assertThat(status).as(output).isNotZero();
        return output;
    }
}
