// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kvorum.api.env.Environment;
import org.kvorum.cli.reply.Reply;

/**
 * The host of a command that runs inside a member: it has the member's clocks, and no variables, external commands or
 * terminal.
 *
 * @param passwords prompts for a password; returns empty if there is no terminal
 * @param columns the width that tables must fit; 0 for any
 * @param replies gets each reply that the command has printed
 */
public record MemberHost(
        Environment environment, Function<String, Optional<String>> passwords, int columns, Consumer<Reply> replies)
        implements CommandHost {

    @Override
    public Instant now() {
        return environment.clock().instant();
    }

    @Override
    public long nanoTime() {
        return environment.ticker().nanos();
    }

    @Override
    public void shown(Reply reply) {
        replies.accept(reply);
    }

    @Override
    public boolean isTerminal() {
        return false;
    }

    @Override
    public Optional<String> askPassword(String prompt) {
        return passwords.apply(prompt);
    }
}
