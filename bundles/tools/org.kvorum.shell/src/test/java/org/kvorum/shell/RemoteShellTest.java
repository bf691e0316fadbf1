// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.service.command.CommandSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.Environment;
import org.kvorum.concurrent.Ticker;
import org.kvorum.config.MemberDefinitions;
import org.osgi.framework.BundleContext;

/** Tests the shell on a socket with the real Gogo. */
final class RemoteShellTest {
    /**
     * Shared by all tests, since the thread of an interrupted command may reset the streams after its session has
     * ended.
     */
    private static final ThreadIOImpl STREAMS = new ThreadIOImpl();

    @TempDir
    Path directory;

    private final Waiting waiting = new Waiting();
    private Ticker ticker = System::nanoTime;

    @BeforeAll
    static void divideTheStreams() {
        STREAMS.start();
    }

    @AfterAll
    static void giveTheStreamsBack() {
        STREAMS.stop();
    }

    @Test
    void correctTokenOpensASession() throws Exception {
        var token = Files.readString(file()).strip();

        assertThat(talk(token + "\necho 5\nnosuch\nexit\n"))
                .startsWith("token: kvorum> ")
                .contains("5\n", "Error: unknown command \"nosuch\"")
                .endsWith("kvorum> ");
    }

    @Test
    void disconnectInterruptsAWaitingCommand() throws Exception {
        var token = Files.readString(file()).strip();

        talk(token + "\nlinger\n");

        waiting.interrupted.acquire();
    }

    @Test
    void disconnectInterruptsQueuedCommands() throws Exception {
        var token = Files.readString(file()).strip();

        talk(token + "\nlinger\nlinger\nlinger\n");

        waiting.interrupted.acquire(3);
    }

    @Test
    void disconnectIsNoticedBehindALargeInput() throws Exception {
        var token = Files.readString(file()).strip();

        talk(token + "\nlinger\n#" + "x".repeat(20_000) + "\nlinger\n");

        waiting.interrupted.acquire(2);
    }

    @Test
    void commandReadsTheLinesAfterIt() throws Exception {
        var token = Files.readString(file()).strip();

        assertThat(talk(token + "\nread\nfor the command\necho next\nexit\n"))
                .contains("read: for the command\n", "next\n");
    }

    @Test
    void wrongTokenIsRefused() throws Exception {
        var unused = file();

        assertThat(talk("guess\na = 5\n")).matches("token: refused: .*\n");
    }

    @Test
    void tooLongTokenIsRefusedEarly() throws Exception {
        var unused = file();

        // no line feed: the server must not wait for one
        assertThat(talk("x".repeat(10_000))).matches("token: refused: .*\n");
    }

    @Test
    void slowTokenTimesOut() throws Exception {
        var unused = file();
        var readings = new AtomicInteger();
        ticker = () -> Duration.ofSeconds(9).toNanos() * readings.getAndIncrement();

        assertThat(talk("guess")).isEqualTo("token: ");

        assertThat(readings).as("one more than there is time for").hasValue(5);
    }

    @Test
    void connectionAcceptedDuringCloseIsClosed() throws Exception {
        var token = ShellToken.readOrMake(directory.resolve("shell.token"));
        var shell = new RemoteShell(
                idle(BundleContext.class),
                new ShellSessions(
                        idle(BundleContext.class),
                        new CommandProcessorImpl(STREAMS),
                        new LocalMembers(new MemberDefinitions(idle(BundleContext.class)))),
                idle(Environment.class));
        var late = new Socket();
        try (var listener = new ServerSocket() {
            @Override
            public Socket accept() throws IOException {
                shell.close();
                close();
                return late;
            }
        }) {
            shell.accept(listener, token);
        }

        assertThat(late.isClosed()).isTrue();
    }

    /** Returns a fake whose methods return null, or {@code true}. */
    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getReturnType() == boolean.class ? true : null));
    }

    @Test
    void tokenIsCreatedOnceAndPrivate() throws Exception {
        var file = file();
        var first = Files.readString(file);

        ShellToken.readOrMake(file);

        assertThat(Files.readString(file)).isEqualTo(first).hasSizeGreaterThan(20);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void tokenReadableByOthersIsRefused() throws Exception {
        var file = file();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThatThrownBy(() -> ShellToken.readOrMake(file))
                .isInstanceOf(IOException.class)
                .hasMessage(file + " can be read by other users: chmod 600 " + file);
    }

    @Test
    void emptyTokenFileIsRefused() throws Exception {
        var file = file();
        Files.writeString(file, "\n");

        assertThatThrownBy(() -> ShellToken.readOrMake(file)).hasMessageContaining("is empty");
    }

    private Path file() throws IOException {
        var file = directory.resolve("shell.token");
        ShellToken.readOrMake(file);
        return file;
    }

    /**
     * Sends all lines at once and returns the output. If the last command is {@code linger}, disconnects at once
     * instead.
     */
    @SuppressWarnings("try") // a client that leaves early is closed early
    private String talk(String lines) throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
            // closed by the thread of the server, so that the client may disconnect earlier
            var served = listener.accept();
            var processor = new CommandProcessorImpl(STREAMS);
            processor.addConstant("kvorum", "test");
            processor.addCommand("test", waiting, "linger");
            processor.addCommand("test", new Reading(), "read");
            var token = ShellToken.readOrMake(directory.resolve("shell.token"));
            var server = new Thread(() -> {
                try (served) {
                    new RemoteSession(
                                    (in, out) -> new ShellSession(processor, in, out),
                                    served,
                                    token,
                                    ticker,
                                    task -> new Thread(task).start())
                            .run();
                } catch (SocketTimeoutException e) {
                    // the token came too late
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            server.start();
            client.getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
            if (lines.endsWith("linger\n")) {
                client.close();
                server.join();
                return "";
            }
            var said = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            server.join();
            return said;
        }
    }

    public static final class Waiting {
        private final Semaphore interrupted = new Semaphore(0);

        public void linger(CommandSession session) {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.release();
            }
        }
    }

    public static final class Reading {
        public Object read(CommandSession session) throws IOException {
            return "read: " + ConnectionInput.line(session.getKeyboard());
        }
    }
}
