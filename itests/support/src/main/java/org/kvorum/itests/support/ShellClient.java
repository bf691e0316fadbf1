// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** A client of the socket that {@code --shell-listen} opens. */
public final class ShellClient implements AutoCloseable {
    private static final String PROMPT = "kvorum> ";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 50;

    private final Socket socket;
    private final String greeting;

    /** Waits until the shell listens at {@code HOST:PORT}, and sends the token of the data directory. */
    public ShellClient(String address, Path dataDirectory) throws IOException, InterruptedException {
        socket = connect(address.split(":", 2));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        until("token: ");
        greeting = run(Files.readString(dataDirectory.resolve("member/kvorum/shell.token"))
                .strip());
    }

    private static Socket connect(String[] address) throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return new Socket(address[0], Integer.parseInt(address[1]));
            } catch (ConnectException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    /** Returns the text before the first prompt. */
    public String greeting() {
        return greeting;
    }

    /** Sends a line and returns the output until the next prompt. */
    public String run(String line) throws IOException {
        socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        return until(PROMPT);
    }

    /** Repeats a command until its output is as wanted, and returns that output. */
    public String await(String line, Predicate<String> wanted) throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        var output = run(line);
        while (!wanted.test(output)) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError(line + " still prints:\n" + output);
            }
            Thread.sleep(PAUSE_MILLIS);
            output = run(line);
        }
        return output;
    }

    private String until(String mark) throws IOException {
        var said = new ByteArrayOutputStream();
        var piece = new byte[8192];
        var text = "";
        while (!text.endsWith(mark)) {
            int length = socket.getInputStream().read(piece);
            if (length < 0) {
                throw new IOException("the shell ended after: " + text);
            }
            said.write(piece, 0, length);
            text = said.toString(StandardCharsets.UTF_8);
        }
        return text.substring(0, text.length() - mark.length());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
