// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Origin;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.HostPort;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shell on a TCP socket, enabled by {@code --shell-listen}. A client authenticates with the token of
 * {@link ShellToken}. The protocol is plain text, so that {@code nc} is a sufficient client.
 */
@Component(
        service = {},
        immediate = true)
public final class RemoteShell {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShell.class);

    private static final int SESSIONS_MAX = 4;
    private static final String BUSY =
            "refused: " + SESSIONS_MAX + " sessions are open, or the process has too few free file descriptors\n";

    /** The backoff after accept has failed, for example because the process has no free file descriptors. */
    private static final long BACKOFF_NANOS = 100_000_000;

    private final ShellSessions sessions;
    private final Environment environment;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newFixedThreadPool(1 + 2 * SESSIONS_MAX, task -> {
        var thread = new Thread(task, "kvorum-shell");
        thread.setDaemon(true);
        return thread;
    });
    private final @Nullable ServerSocket listener;

    /**
     * Opens the socket if it is configured. An invalid configuration is logged, and the member runs without the shell.
     */
    @Activate
    public RemoteShell(BundleContext context, @Reference ShellSessions sessions, @Reference Environment environment) {
        this.sessions = sessions;
        this.environment = environment;
        var address = property(context, Setting.SHELL_LISTEN);
        ServerSocket opened = null;
        if (!address.isEmpty()) {
            var dataDirectory = Path.of(property(context, Setting.DATA_DIR));
            var file = property(context, Setting.SHELL_TOKEN_FILE);
            var path = file.isEmpty()
                    ? MemberSettings.ownDirectory(dataDirectory).resolve(ShellToken.FILE)
                    : Path.of(file);
            try {
                if (file.isEmpty()) {
                    environment.disk().createDirectories(MemberSettings.ownDirectory(dataDirectory));
                }
                var token = ShellToken.readOrMake(path);
                opened = listen(address);
                var socket = opened;
                LOG.atInfo()
                        .addKeyValue("address", socket.getLocalSocketAddress())
                        .addKeyValue("token-file", path)
                        .log("remote shell is listening");
                threads.execute(() -> accept(socket, token));
            } catch (IOException | IllegalArgumentException e) {
                LOG.atWarn()
                        .addKeyValue("shell-listen", address)
                        .addKeyValue("error", e.getMessage())
                        .log("remote shell is disabled");
            }
        }
        this.listener = opened;
    }

    private static String property(BundleContext context, Setting<?> setting) {
        return Objects.requireNonNullElse(context.getProperty(MemberDefinitions.PREFIX + setting.flag()), "");
    }

    private static ServerSocket listen(String address) throws IOException {
        HostPort parsed;
        try {
            parsed = HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--shell-listen must be HOST:PORT, not \"" + address + "\"", e);
        }
        var host = InetAddress.getByName(parsed.host());
        if (!host.isLoopbackAddress()) {
            throw new IllegalArgumentException("--shell-listen must be a loopback address, not " + parsed.host());
        }
        var socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(host, parsed.port()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        return socket;
    }

    /** Accepts connections until the socket is closed. */
    void accept(ServerSocket socket, ShellToken token) {
        while (!socket.isClosed()) {
            try {
                take(socket.accept(), token);
            } catch (IOException e) {
                // the socket was closed by close(), or the client has disconnected early
                LOG.atDebug().setCause(e).log("remote shell failed to accept a connection");
                if (!socket.isClosed()) {
                    LockSupport.parkNanos(BACKOFF_NANOS);
                }
            }
        }
    }

    private void take(Socket connection, ShellToken token) throws IOException {
        if (open.size() == SESSIONS_MAX || !environment.admits(Origin.OPERATION)) {
            try (connection) {
                connection.getOutputStream().write(BUSY.getBytes(StandardCharsets.UTF_8));
            }
            return;
        }
        open.add(connection);
        try {
            threads.execute(() -> serve(connection, token));
        } catch (RejectedExecutionException e) {
            // close() has run meanwhile and did not see this connection
            open.remove(connection);
            connection.close();
        }
    }

    private void serve(Socket connection, ShellToken token) {
        try (connection) {
            new RemoteSession(sessions::open, connection, token, environment.ticker(), threads).run();
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("shell session failed");
        } finally {
            open.remove(connection);
        }
    }

    @Deactivate
    void close() throws IOException {
        if (listener != null) {
            listener.close();
        }
        // shut the executor down first: a connection accepted from now on is either rejected or in the set below
        threads.shutdownNow();
        for (var connection : open) {
            connection.close();
        }
    }
}
