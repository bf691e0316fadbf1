// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.Serial;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.shell.ShellChannel.FrameType;
import org.kvorum.cli.shell.ShellChannel.ShellFrame;
import org.kvorum.cli.text.Utf8;

/** The client of a member's shell socket. */
public final class SocketShell implements ShellConnection {
    private static final int PIECE_BYTES = 64 << 10;

    private final ShellChannel channel;
    private final ShellUser user;
    private final String greeting;

    /** The frames for the thread that has sent a request; empty at the end of the connection. */
    private final BlockingQueue<Optional<ShellFrame>> responses = new LinkedBlockingQueue<>();

    private volatile IOException failure = new IOException("closed");

    /** Takes over a connection, and waits for the member's greeting. */
    public SocketShell(SocketChannel socket, ShellUser user) throws IOException {
        this.channel = new ShellChannel(socket);
        this.user = user;
        var reader = new Thread(this::receive, "kvorum-shell-client");
        reader.setDaemon(true);
        reader.start();
        ShellFrame first;
        try {
            first = awaitDone();
        } catch (IOException e) {
            throw new IOException(
                    "the member is stopping, or its bundle org.kvorum.shell cannot start; see the member's log", e);
        }
        this.greeting = first.data().toStringUtf8();
        if (first.number() != 0) {
            channel.close();
            throw new IOException(greeting);
        }
    }

    private void receive() {
        try (channel) {
            while (true) {
                var frame = channel.receive();
                switch (frame.type()) {
                    case OUTPUT -> print(user.streams().output(), frame);
                    case ERRORS -> print(user.streams().errors(), frame);
                    default -> responses.add(Optional.of(frame));
                }
            }
        } catch (IOException e) {
            failure = e;
            responses.add(Optional.empty());
        }
    }

    private static void print(OutputStream stream, ShellFrame frame) throws IOException {
        try {
            frame.data().writeTo(stream);
            stream.flush();
        } catch (IOException e) {
            throw new OutputException(e);
        }
    }

    /** The user's stream has failed, and not the connection. */
    static final class OutputException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        OutputException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private ShellFrame awaitDone() throws IOException {
        try {
            while (true) {
                var frame = responses.take().orElseThrow(() -> failure);
                if (frame.type() == FrameType.DONE) {
                    return frame;
                }
                var input = frame.type() == FrameType.READ
                        ? readLine()
                        : user.passwords().apply(frame.data().toStringUtf8()).map(Bytes::utf8);
                channel.send(FrameType.INPUT, input.isPresent() ? 0 : -1, input.orElse(Bytes.EMPTY));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Reads no further than the next line, because the lines after a command's input are commands again. */
    private Optional<Bytes> readLine() throws IOException {
        try {
            return Optional.of(Bytes.wrap(Lines.bytes(user.streams().input(), PIECE_BYTES)))
                    .filter(line -> !line.isEmpty());
        } catch (InterruptedIOException ctrlC) {
            // The terminal has interrupted the command. An end of input could let a transaction run.
            return Optional.of(Bytes.EMPTY);
        }
    }

    @Override
    public String greeting() {
        return greeting;
    }

    @Override
    public int execute(String line, int columns) throws IOException {
        channel.send(FrameType.EXECUTE, columns, Bytes.wrap(Utf8.bytes(line).toByteArray()));
        return awaitDone().number();
    }

    @Override
    public List<String> candidates(List<String> before, String begun) {
        var words = new ArrayList<>(before);
        words.add(begun);
        try {
            channel.send(FrameType.COMPLETE, 0, Bytes.utf8(String.join("\n", words)));
            return awaitDone().data().toStringUtf8().lines().toList();
        } catch (IOException e) {
            // the next command fails too, and reports it
            return List.of();
        }
    }

    @Override
    public void interrupt() {
        try {
            channel.send(FrameType.INTERRUPT, 0, Bytes.EMPTY);
        } catch (IOException e) {
            // the running command fails too, and reports it
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
