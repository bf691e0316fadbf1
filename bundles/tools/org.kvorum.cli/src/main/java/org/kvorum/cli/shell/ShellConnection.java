// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kvorum.cli.StandardStreams;
import org.osgi.annotation.versioning.ProviderType;

/** A session of a member's shell, in this process or in another one. Only {@link #interrupt} is thread-safe. */
@ProviderType
public interface ShellConnection extends AutoCloseable {
    /** The result of a line that ends the session. */
    int ENDED = -1;

    /** The result of a line that ends inside a block. Nothing has run; send it again together with the next line. */
    int INCOMPLETE = -2;

    /**
     * The user's side of a session. The session never closes the streams.
     *
     * @param passwords prompts for a password without echo; returns empty if it cannot
     */
    record ShellUser(StandardStreams streams, Function<String, Optional<String>> passwords) {}

    /** Returns a line that names the version and the members. */
    String greeting();

    /**
     * Runs a line, and waits until it has ended. Its output and its errors go to the user's streams.
     *
     * @param columns the width of the terminal; 0 for none
     * @return the exit code, {@link #ENDED} or {@link #INCOMPLETE}
     * @throws IOException if the connection is lost; the command may have run
     */
    int execute(String line, int columns) throws IOException;

    /**
     * Returns the words that can follow; not all of them need to begin with the typed letters.
     *
     * @param before the complete words of the line
     * @param begun the typed letters of the next word
     */
    List<String> candidates(List<String> before, String begun);

    /** Interrupts the running command, if there is one. */
    void interrupt();

    @Override
    void close() throws IOException;
}
