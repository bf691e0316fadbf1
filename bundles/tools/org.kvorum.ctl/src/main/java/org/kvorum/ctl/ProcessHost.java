// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.Console;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.ProcessRunner;

final class ProcessHost implements CommandHost {
    private final Map<String, String> variables;

    ProcessHost(Map<String, String> variables) {
        this.variables = Map.copyOf(variables);
    }

    @Override
    public Map<String, String> variables() {
        return variables;
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** The start script sets the property: Java cannot ask this about standard error. */
    @Override
    public boolean isErrorTerminal() {
        return Boolean.getBoolean("kvorumctl.terminal");
    }

    @Override
    public Optional<ProcessRunner> processRunner() {
        return Optional.of(ProcessHost::run);
    }

    private static int run(List<String> words, Map<String, String> variables) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(words)
                .redirectInput(ProcessBuilder.Redirect.from(ProcessBuilder.Redirect.DISCARD.file()))
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(variables);
        return builder.start().waitFor();
    }

    @Override
    public Optional<String> waitReason(String endpoint, Duration timeout) {
        return LocalMember.at(endpoint).map(member -> member.waitReason(timeout));
    }

    @Override
    public Optional<String> askPassword(String prompt) {
        Console console = System.console();
        return Optional.ofNullable(console)
                .map(terminal -> terminal.readPassword("%s", prompt))
                .map(String::new);
    }
}
