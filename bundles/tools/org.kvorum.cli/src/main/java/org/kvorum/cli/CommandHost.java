// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.kvorum.cli.reply.Reply;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The operating system as commands see it, without streams and connections. The default methods use the terminal of the
 * process, and have no variables, external commands or passwords.
 */
@ConsumerType
public interface CommandHost {
    /** Returns the environment variables; empty for a shell, which takes no {@code ETCDCTL_*}. */
    default Map<String, String> variables() {
        return Map.of();
    }

    /** Returns the wall-clock time, for log lines. */
    Instant now();

    /** Returns a monotonic time in nanoseconds. */
    long nanoTime();

    /** Returns the runner of external commands; empty if commands must not run any. */
    default Optional<ProcessRunner> processRunner() {
        return Optional.empty();
    }

    /** Returns whether the output is a terminal, which can show a progress bar. */
    @SuppressWarnings("SystemConsoleNull")
    default boolean isTerminal() {
        return System.console() != null;
    }

    /** Returns whether an operator reads standard error at a terminal, so that log lines are written as plain text. */
    default boolean isErrorTerminal() {
        return false;
    }

    /** Returns why a member on this host has not opened this client endpoint; empty if there is no such member. */
    default Optional<String> waitReason(String endpoint, Duration timeout) {
        return Optional.empty();
    }

    /** Returns the width that tables must fit; 0 for any, as in etcdctl. */
    default int columns() {
        return 0;
    }

    /** Gets each reply that a command has printed. */
    default void shown(Reply reply) {}

    /** Asks for a password without echo; empty if there is no input. */
    default Optional<String> askPassword(String prompt) {
        return Optional.empty();
    }
}
