// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.gogo.jline.Posix;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jline.terminal.impl.DumbTerminal;

/**
 * Gogo's tools for pipes, such as {@code grep}. Their bundle is used as a library: starting it would open a shell of
 * its own at the terminal.
 */
final class TextTools {
    private static final List<String> NAMES = List.of("cat", "echo", "grep", "head", "sleep", "sort", "tail", "wc");

    private TextTools() {}

    static void addTo(ShellSession session) {
        for (var name : NAMES) {
            // with a scope, because the variable "echo" makes Gogo print each line
            session.put("*:" + name, (Function) (gogo, arguments) -> {
                var words = Stream.concat(Stream.of(name), arguments.stream().map(String::valueOf));
                try {
                    Library.run(gogo, words.toArray(String[]::new));
                } catch (NoClassDefFoundError e) {
                    throw new ShellException(name + " needs the bundles org.apache.felix.gogo.jline and org.jline");
                }
                return null;
            });
        }
    }

    /** A class of its own, because its imports are optional. */
    private static final class Library {
        private static final String TERMINAL = ".terminal";

        static void run(CommandSession session, String[] words) {
            if (session.get(TERMINAL) == null) {
                try {
                    // for such a terminal, the tools write no colours
                    session.put(
                            TERMINAL, new DumbTerminal(InputStream.nullInputStream(), OutputStream.nullOutputStream()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            // only tools that start other commands need a processor
            new Posix(null)._main(session, words);
        }
    }
}
