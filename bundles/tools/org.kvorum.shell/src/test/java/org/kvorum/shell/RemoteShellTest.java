// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.felix.gogo.shell.Posix;
import org.apache.felix.service.command.CommandSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.shell.ShellConnection;
import org.kvorum.cli.shell.ShellConnection.ShellUser;
import org.kvorum.cli.shell.SocketShell;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.support.ShellSocket;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** Tests the shell on a socket, with the real Gogo and the real client. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
final class RemoteShellTest {
    /**
     * Shared by all tests, since the thread of an interrupted command may reset the streams after its session has
     * ended.
     */
    static final ThreadIOImpl STREAMS = new ThreadIOImpl();

    @TempDir
    Path directory;

    private final TestCommands commands = new TestCommands();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private ServerSocketChannel listener;
    private RemoteShell server;

    @BeforeAll
    static void divideTheStreams() {
        STREAMS.start();
    }

    @AfterAll
    static void giveTheStreamsBack() {
        STREAMS.stop();
    }

    @BeforeEach
    void listen() throws IOException {
        var processor = new CommandProcessorImpl(STREAMS);
        processor.addCommand("gogo", new Posix());
        processor.addCommand("test", commands, "linger");
        processor.addCommand("test", commands, "read");
        processor.addCommand("test", commands, "fail");
        var context = idle(BundleContext.class);
        listener = ShellSocket.listen(directory);
        server = new RemoteShell(
                listener,
                new ShellSessions(
                        context,
                        processor,
                        STREAMS,
                        new LocalMembers(new MemberDefinitions(context)),
                        idle(Environment.class)),
                idle(Environment.class));
        server.start();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        listener.close();
    }

    @Test
    void outputErrorsAndExitCodesAreSeparate() throws Exception {
        try (var shell = connect("")) {
            assertThat(shell.execute("echo 5", 0)).isZero();
            assertThat(shell.execute("nosuch", 0)).isOne();
            assertThat(shell.candidates(List.of(), "l")).contains("lease", "linger", "test:linger");
            assertThat(shell.execute("fail ; echo 6", 0)).isEqualTo(12);
            assertThat(shell.execute("fail | grep x", 0)).isOne();
            assertThat(shell.execute("exit", 0)).isEqualTo(ShellConnection.ENDED);
        }

        assertThat(output.toString(StandardCharsets.UTF_8)).isEqualTo("5\n");
        assertThat(errors.toString(StandardCharsets.UTF_8)).startsWith("Error: unknown command \"nosuch\"");
    }

    @Test
    void aCommandReadsStandardInput() throws Exception {
        try (var shell = connect("two\nlines")) {
            assertThat(shell.execute("read", 0)).isZero();
        }

        assertThat(output.toString(StandardCharsets.UTF_8)).isEqualTo("read: two\nlines\n");
    }

    @Test
    void anInterruptEndsTheCommandButNotTheSession() throws Exception {
        try (var shell = connect("")) {
            var running = linger(shell);
            shell.interrupt();

            assertThat(running.get()).isEqualTo(130);
            assertThat(shell.execute("echo 5", 0)).isZero();
        }
    }

    @Test
    void aDisconnectInterruptsTheCommand() throws Exception {
        var shell = connect("");
        var running = linger(shell);

        shell.close();

        commands.interrupted.acquire();
        assertThatThrownBy(running::get).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void anotherProtocolIsDisconnected() throws Exception {
        try (var socket = ShellSocket.connect(directory)) {
            socket.write(ByteBuffer.wrap("put k v\n\n".getBytes(StandardCharsets.UTF_8)));
            int read;
            do {
                read = socket.read(ByteBuffer.allocate(1024));
            } while (read >= 0);
        }
        connect("").close();
    }

    @Test
    void sessionsAreLimited() throws Exception {
        var open = new ArrayList<SocketShell>();
        for (int i = 0; i < 16; i++) {
            open.add(connect(""));
        }

        assertThatThrownBy(() -> connect("")).hasMessageContaining("16 sessions are open");
        for (var shell : open) {
            shell.close();
        }
    }

    @Test
    void theSocketIsPrivateAndReplacedOnlyWhenStale() throws Exception {
        var permissions = Files.getPosixFilePermissions(
                directory.resolve(ShellSocket.PATH).getParent());
        assertThat(PosixFilePermissions.toString(permissions)).isEqualTo("rwx------");
        assertThatThrownBy(() -> ShellSocket.listen(directory)).hasMessageContaining("another process listens");

        var deep = directory.resolve("d".repeat(200));
        ShellSocket.listen(deep).close();
        try (var again = ShellSocket.listen(deep);
                var client = ShellSocket.connect(deep)) {
            assertThat(again.isOpen() && client.isConnected()).isTrue();
        }
    }

    private FutureTask<Integer> linger(SocketShell shell) throws InterruptedException {
        var running = new FutureTask<>(() -> shell.execute("linger", 0));
        new Thread(running).start();
        commands.started.acquire();
        return running;
    }

    private SocketShell connect(String input) throws IOException {
        var streams =
                new StandardStreams(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), output, errors);
        return new SocketShell(ShellSocket.connect(directory), new ShellUser(streams, prompt -> Optional.empty()));
    }

    /** Returns a fake whose methods return null, {@code true} or another fake. */
    static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> result(method.getReturnType())));
    }

    private static @Nullable Object result(Class<?> type) {
        if (type == MemoryBudget.class) {
            return new MemoryBudget(1L << 30);
        }
        return type == Bundle.class ? idle(type) : type == boolean.class ? true : null;
    }

    public static final class TestCommands {
        private final Semaphore started = new Semaphore(0);
        private final Semaphore interrupted = new Semaphore(0);

        public void linger() {
            try {
                started.release();
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.release();
            }
        }

        public String read(CommandSession session) throws IOException {
            return "read: " + new String(session.getKeyboard().readAllBytes(), StandardCharsets.UTF_8);
        }

        public void fail() {
            throw new ShellException("failed", 12);
        }
    }
}
