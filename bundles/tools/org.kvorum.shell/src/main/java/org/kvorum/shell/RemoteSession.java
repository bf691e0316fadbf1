// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.kvorum.concurrent.Ticker;

/**
 * A shell session on a connection: first the token, then one command on each line until {@code exit} or the end of the
 * connection.
 */
final class RemoteSession {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final BiFunction<InputStream, OutputStream, ShellSession> sessions;
    private final Socket connection;
    private final ShellToken token;
    private final Ticker ticker;
    private final Executor threads;

    /**
     * Creates a session.
     *
     * @param ticker measures the timeout of the token
     * @param threads runs one task as long as the session lasts
     */
    RemoteSession(
            BiFunction<InputStream, OutputStream, ShellSession> sessions,
            Socket connection,
            ShellToken token,
            Ticker ticker,
            Executor threads) {
        this.sessions = sessions;
        this.connection = connection;
        this.token = token;
        this.ticker = ticker;
        this.threads = threads;
    }

    void run() throws IOException {
        var out = new PrintStream(connection.getOutputStream(), true, StandardCharsets.UTF_8);
        out.print("token: ");
        out.flush();
        // an unauthenticated client gets neither more memory than a token needs nor more time than the timeout
        var said = ConnectionInput.line(new InTime(connection, ticker), ShellToken.BYTES_MAX + 1);
        if (said == null || !token.is(said.strip())) {
            out.println("refused: the first line must be the content of the token file");
            return;
        }
        connection.setSoTimeout(0);
        var input = new ConnectionInput(connection);
        try (var session = sessions.apply(input.stream(), out)) {
            threads.execute(() -> input.pump(session::interrupt));
            serve(session, input.stream(), out);
        } finally {
            input.end();
        }
    }

    /** An input stream with one timeout for everything read from it, not one for each read. */
    private static final class InTime extends FilterInputStream {
        private final Socket connection;
        private final Ticker ticker;
        private final long endNanos;

        InTime(Socket connection, Ticker ticker) throws IOException {
            super(connection.getInputStream());
            this.connection = connection;
            this.ticker = ticker;
            this.endNanos = ticker.nanos() + TIMEOUT.toNanos();
        }

        @Override
        public int read() throws IOException {
            limit();
            return super.read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            limit();
            return super.read(bytes, offset, length);
        }

        private void limit() throws IOException {
            long millis = Duration.ofNanos(endNanos - ticker.nanos()).toMillis();
            if (millis <= 0) {
                throw new SocketTimeoutException("no token within " + TIMEOUT);
            }
            connection.setSoTimeout((int) millis);
        }
    }

    private static void serve(ShellSession session, InputStream in, PrintStream out) throws IOException {
        String line;
        do {
            out.print(ShellSession.PROMPT);
            out.flush();
            line = ConnectionInput.line(in);
        } while (line != null
                && session.execute(line)
                && !Thread.currentThread().isInterrupted());
    }
}
