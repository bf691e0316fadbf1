// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.cli.Execution;
import org.kvorum.cli.Host;
import org.kvorum.cli.Programs;
import org.kvorum.cli.Stop;
import org.kvorum.cli.Streams;

/** The entry point of kvorumutl. */
public final class Main {
    private Main() {}

    /** Runs one command line and ends the process with its exit code. */
    public static void main(String[] words) {
        var streams = new Streams(
                InputStream.nullInputStream(),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err));
        System.exit(run(List.of(words), streams));
    }

    static int run(List<String> words, Streams streams) {
        var execution = new Execution(
                flags -> {
                    throw new IllegalStateException("kvorumutl connects to no member");
                },
                streams,
                new SystemHost(),
                new Stop());
        return Catalogue.commands().run(words, execution);
    }

    private static final class SystemHost implements Host {
        @Override
        public Map<String, String> variables() {
            return Map.of();
        }

        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Optional<Programs> programs() {
            return Optional.empty();
        }

        /**
         * The script sets {@code jdk.console=java.base}, so that newer JDKs also return a console only at a terminal.
         */
        @Override
        @SuppressWarnings("SystemConsoleNull")
        public boolean isTerminal() {
            return System.console() != null;
        }

        @Override
        public Optional<String> askPassword(String prompt) {
            return Optional.empty();
        }
    }
}
