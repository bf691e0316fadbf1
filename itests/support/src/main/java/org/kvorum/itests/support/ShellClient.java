// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A client of the socket that {@code --shell-socket} opens. */
public final class ShellClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 50;
    private static final int EXECUTE = 0, COMPLETE = 1, INPUT = 2, READ = 6, PASSWORD = 7, DONE = 8;

    private final SocketChannel socket;
    private final DataInputStream in;
    private final String greeting;

    /** Waits until the shell listens in the data directory. */
    public ShellClient(Path dataDirectory) throws IOException, InterruptedException {
        socket = connect(dataDirectory.resolve("member/kvorum/shell/socket"));
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(socket)));
        greeting = response("");
    }

    private static SocketChannel connect(Path path) throws IOException, InterruptedException {
        return Await.every(PAUSE_MILLIS)
                .atMost(TIMEOUT)
                .ignoring(SocketException.class::isInstance)
                .until(path::toString, () -> SocketChannel.open(UnixDomainSocketAddress.of(path)), channel -> true);
    }

    /** Returns the text before the first prompt. */
    public String greeting() {
        return greeting;
    }

    /** Runs the first line with the others as its input, and returns its output and its errors. */
    public String run(String lines) throws IOException {
        return run(lines, 0);
    }

    /** Like {@link #run(String)}, at a terminal of this width. */
    public String run(String lines, int columns) throws IOException {
        var parts = lines.split("\n", 2);
        send(EXECUTE, columns, parts[0]);
        return response(parts.length == 1 ? "" : parts[1] + "\n");
    }

    /** Returns the candidates for the last word of a line. */
    public List<String> complete(String line) throws IOException {
        send(COMPLETE, 0, line.replace(' ', '\n'));
        return response("").lines().toList();
    }

    /** Repeats a command until its output is as wanted, and returns that output. */
    public String await(String line, Predicate<String> wanted) throws IOException, InterruptedException {
        return Await.every(PAUSE_MILLIS).atMost(TIMEOUT).until(() -> line, () -> run(line), wanted);
    }

    private void send(int type, int number, String text) throws IOException {
        var data = text.getBytes(StandardCharsets.UTF_8);
        socket.write(ByteBuffer.allocate(9 + data.length)
                .put((byte) type)
                .putInt(number)
                .putInt(data.length)
                .put(data)
                .flip());
    }

    private String response(String input) throws IOException {
        var text = new ByteArrayOutputStream();
        var unread = input;
        for (int type = -1; type != DONE; ) {
            type = in.readByte();
            in.readInt();
            var data = in.readNBytes(in.readInt());
            if (type == READ || type == PASSWORD) {
                send(INPUT, unread.isEmpty() ? -1 : 0, unread);
                unread = "";
            } else {
                text.write(data);
            }
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
