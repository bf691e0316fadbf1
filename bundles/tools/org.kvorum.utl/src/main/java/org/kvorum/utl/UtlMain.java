// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.Execution;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;

/** The entry point of kvorumutl. */
public final class UtlMain {
    private UtlMain() {}

    /** Runs one command line and exits the process with its exit code. */
    public static void main(String[] words) {
        var streams = new StandardStreams(
                InputStream.nullInputStream(),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err));
        System.exit(run(List.of(words), streams));
    }

    static int run(List<String> words, StandardStreams streams) {
        var execution = new Execution(
                flags -> {
                    throw new IllegalStateException("kvorumutl does not connect to members");
                },
                streams,
                new SystemHost(),
                new Stop());
        return UtlCommands.commands().run(words, execution);
    }

    /** The clocks of the process. */
    private static final class SystemHost implements CommandHost {
        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }
}
