// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.kvorum.bytes.Bytes;

/**
 * The protocol of the shell socket. A frame has a type (one byte), a number and a length (four bytes each), and data.
 * The member begins with a {@link FrameType#DONE} that has the greeting. Then the client sends one request at a time.
 *
 * <p>One thread may receive while others send. An interrupt of either closes the connection.
 */
public final class ShellChannel implements Closeable {
    /** The largest data of a frame. */
    public static final int BYTES_MAX = 16 << 20;

    private static final int HEADER_BYTES = 9;

    private final SocketChannel socket;

    /** The type of a frame. Its ordinal is sent. */
    public enum FrameType {
        /** A request to run a line. The number is the width of the terminal. */
        EXECUTE,
        /** A request to complete a line. The data is its words, each on a line; the last is incomplete. */
        COMPLETE,
        /**
         * The response to {@link #READ} or {@link #PASSWORD}. The number is -1 at the end of the input. No data means
         * Ctrl-C.
         */
        INPUT,
        /** Interrupts the running command. */
        INTERRUPT,
        /** Standard output. Background jobs send it at any time. */
        OUTPUT,
        /** Standard error. */
        ERRORS,
        /** Asks the client for standard input. */
        READ,
        /** Asks the client for a password. The data is the prompt. */
        PASSWORD,
        /** Ends a request. The number is the exit code, and the data has the candidates of a completion. */
        DONE
    }

    /** A frame. */
    public record ShellFrame(FrameType type, int number, Bytes data) {}

    /** Takes over a blocking connection. */
    public ShellChannel(SocketChannel socket) {
        this.socket = socket;
    }

    /** Sends a frame; blocks while the peer does not read. */
    public synchronized void send(FrameType type, int number, Bytes data) throws IOException {
        if (data.length() > BYTES_MAX) {
            throw new IOException("a line may have at most " + BYTES_MAX + " bytes");
        }
        var frame = ByteBuffer.allocate(HEADER_BYTES + data.length());
        frame.put(code(type))
                .putInt(number)
                .putInt(data.length())
                .put(data.asByteBuffer())
                .flip();
        while (frame.hasRemaining()) {
            socket.write(frame);
        }
    }

    @SuppressWarnings("EnumOrdinal") // see FrameType
    private static byte code(FrameType type) {
        return (byte) type.ordinal();
    }

    /**
     * Waits for the next frame.
     *
     * @throws EOFException if the peer has closed the connection
     */
    @SuppressWarnings("EnumOrdinal") // see FrameType
    public ShellFrame receive() throws IOException {
        var header = read(HEADER_BYTES);
        int type = header.get();
        int number = header.getInt();
        int length = header.getInt();
        if (type < 0 || type >= FrameType.values().length || length < 0 || length > BYTES_MAX) {
            throw new IOException("the peer does not use the protocol of kvorumctl shell");
        }
        return new ShellFrame(
                FrameType.values()[type], number, Bytes.wrap(read(length).array()));
    }

    private ByteBuffer read(int length) throws IOException {
        var buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (socket.read(buffer) < 0) {
                throw new EOFException("the connection was closed");
            }
        }
        return buffer.flip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
