// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.RawArguments;

/**
 * The input of a shell session. Its own thread reads the connection, so that a closed connection is noticed while a
 * command runs, and interrupts it. The stream is read without a buffer, so that a command such as {@code txn} finds the
 * lines after it.
 */
final class ConnectionInput {
    private static final int PIECE = 4096;

    /**
     * The interval at which to check for free space in the pipe. After a hundred checks the connection is checked as
     * well.
     */
    private static final int PAUSE_MILLIS = 10;

    private final Socket connection;
    private final PipedOutputStream said = new PipedOutputStream();
    private final PipedInputStream unread;
    private final CountDownLatch ended = new CountDownLatch(1);

    ConnectionInput(Socket connection) throws IOException {
        this.connection = connection;
        this.unread = new PipedInputStream(said, PIECE);
    }

    /** Reads a line without a buffer; null at the end of the input. */
    static @Nullable String line(InputStream in) throws IOException {
        return line(in, Integer.MAX_VALUE);
    }

    /** Reads a line, but at most {@code bytesMax} bytes; null at the end of the input. */
    static @Nullable String line(InputStream in, int bytesMax) throws IOException {
        var bytes = new ByteArrayOutputStream();
        int next = in.read();
        if (next < 0) {
            return null;
        }
        for (; next >= 0 && next != '\n' && bytes.size() < bytesMax; next = in.read()) {
            bytes.write(next);
        }
        return RawArguments.text(bytes.toByteArray());
    }

    InputStream stream() {
        return unread;
    }

    /**
     * Copies the input from the connection until the session has ended.
     *
     * @param gone called about once a second after the connection is closed
     */
    void pump(Runnable gone) {
        try {
            takeOver(gone);
            // the client may have closed only its output, and still read
            while (!ended.await(1, TimeUnit.SECONDS)) {
                if (!isHeard()) {
                    gone.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void takeOver(Runnable gone) throws InterruptedException {
        try (said) {
            var in = connection.getInputStream();
            var piece = new byte[PIECE];
            for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
                awaitSpace(read, gone);
                said.write(piece, 0, read);
                said.flush();
            }
        } catch (IOException e) {
            // the connection is closed, or the session has ended; the caller checks which
        }
    }

    /**
     * Waits for space in the pipe. A plain write would block while a command runs that reads nothing, and not notice a
     * closed connection.
     */
    private void awaitSpace(int bytes, Runnable gone) throws IOException, InterruptedException {
        for (int pauses = 1; unread.available() + bytes > PIECE; pauses++) {
            if (ended.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
            if (pauses % 100 == 0 && !isHeard()) {
                gone.run();
            }
        }
    }

    /** Sends a byte of urgent data, which fails if the connection is closed, and which clients ignore by default. */
    private boolean isHeard() {
        try {
            connection.sendUrgentData(0);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Ends {@link #pump}. */
    void end() throws IOException {
        ended.countDown();
        unread.close();
    }
}
