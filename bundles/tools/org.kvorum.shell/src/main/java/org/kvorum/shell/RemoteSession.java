// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.RawArguments;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.shell.ShellChannel;
import org.kvorum.cli.shell.ShellChannel.FrameType;
import org.kvorum.cli.shell.ShellChannel.ShellFrame;
import org.kvorum.cli.shell.ShellConnection;
import org.kvorum.cli.shell.ShellConnection.ShellUser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The member's side of a connection to the shell socket. */
final class RemoteSession {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSession.class);
    private static final int PIECE_BYTES = 64 << 10;

    private final ShellChannel channel;

    /** Runs the requests, so that an interrupt or a disconnect is noticed meanwhile. */
    private final ExecutorService worker = Executors.newSingleThreadExecutor(RemoteSession::thread);

    /** Sends all frames. A command's own thread would close the connection when it is interrupted. */
    private final ExecutorService sender = Executors.newSingleThreadExecutor(RemoteSession::thread);

    private final BlockingQueue<ShellFrame> inputs = new LinkedBlockingQueue<>();
    private volatile InputStream unread = InputStream.nullInputStream();

    RemoteSession(ShellChannel channel) {
        this.channel = channel;
    }

    static Thread thread(Runnable task) {
        var thread = new Thread(task, "kvorum-shell");
        thread.setDaemon(true);
        return thread;
    }

    /** Serves requests until the connection fails or is closed. Then interrupts the running command. */
    void run(Function<ShellUser, ShellSession> sessions) throws IOException {
        var streams = new StandardStreams(
                new RemoteInput(), new RemoteOutput(FrameType.OUTPUT), new RemoteOutput(FrameType.ERRORS));
        try (var session = sessions.apply(new ShellUser(streams, this::password))) {
            try {
                send(FrameType.DONE, 0, Bytes.utf8(session.greeting()));
                while (true) {
                    var frame = channel.receive();
                    switch (frame.type()) {
                        case INPUT -> inputs.add(frame);
                        case INTERRUPT -> session.interrupt();
                        case EXECUTE, COMPLETE -> worker.execute(() -> respond(session, frame));
                        default -> throw new IOException("unexpected frame " + frame.type());
                    }
                }
            } finally {
                channel.close();
                end(session);
            }
        }
    }

    private void respond(ShellSession session, ShellFrame request) {
        var text = RawArguments.text(request.data().toByteArray());
        try {
            if (request.type() == FrameType.EXECUTE) {
                inputs.clear();
                unread = InputStream.nullInputStream();
                send(FrameType.DONE, session.execute(text, request.number()), Bytes.EMPTY);
            } else {
                var words = List.of(text.split("\n", -1));
                var found = session.candidates(words.subList(0, words.size() - 1), words.getLast());
                send(FrameType.DONE, 0, Bytes.utf8(String.join("\n", found)));
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to respond to a shell client");
        }
    }

    /** Repeats the interrupt, because the command may not have begun at the first one. */
    private void end(ShellConnection session) {
        worker.shutdown();
        try {
            do {
                session.interrupt();
            } while (!worker.awaitTermination(100, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sender.shutdown();
    }

    private void send(FrameType type, int number, Bytes data) throws IOException {
        try {
            sender.submit(() -> {
                        channel.send(type, number, data);
                        return true;
                    })
                    .get();
        } catch (ExecutionException | RejectedExecutionException e) {
            throw new IOException("the client has disconnected", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private Optional<Bytes> ask(FrameType type, String prompt) throws IOException {
        send(type, 0, Bytes.utf8(prompt));
        try {
            var response = inputs.take();
            return response.number() < 0 ? Optional.empty() : Optional.of(response.data());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private Optional<String> password(String prompt) {
        try {
            return ask(FrameType.PASSWORD, prompt).map(Bytes::toStringUtf8);
        } catch (IOException e) {
            throw new ShellException(String.valueOf(e.getMessage()));
        }
    }

    /** Asks the client whenever a command reads. A disconnect is an error, not the end of the input. */
    private final class RemoteInput extends InputStream {
        @Override
        public int read() throws IOException {
            return fill() ? unread.read() : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return fill() ? unread.read(bytes, offset, length) : -1;
        }

        private boolean fill() throws IOException {
            if (unread.available() > 0) {
                return true;
            }
            var input = ask(FrameType.READ, "");
            if (input.filter(Bytes::isEmpty).isPresent()) {
                throw new InterruptedIOException("interrupted");
            }
            input.ifPresent(bytes -> unread = new ByteArrayInputStream(bytes.toByteArray()));
            return input.isPresent();
        }
    }

    private final class RemoteOutput extends OutputStream {
        private final FrameType type;

        RemoteOutput(FrameType type) {
            this.type = type;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int from = offset; from < offset + length; from += PIECE_BYTES) {
                send(
                        type,
                        0,
                        Bytes.wrap(Arrays.copyOfRange(bytes, from, Math.min(offset + length, from + PIECE_BYTES))));
            }
        }
    }
}
