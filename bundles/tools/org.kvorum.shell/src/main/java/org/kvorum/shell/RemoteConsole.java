// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.felix.service.command.CommandProcessor;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Origin;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.text.HostPort;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console on a TCP socket, enabled by {@code --console-listen}. A client authenticates with the token of
 * {@link ConsoleToken}. The protocol is plain text, so that {@code nc} is a sufficient client.
 */
@Component(
        service = {},
        immediate = true)
public final class RemoteConsole {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteConsole.class);
    private static final String PREFIX = "kvorum.config.";
    private static final int SESSIONS_MAX = 4;

    /** The pause after accept has failed, for example because the process has no free file descriptors. */
    private static final long PAUSE_NANOS = 100_000_000;

    private final CommandProcessor processor;
    private final Environment environment;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newFixedThreadPool(1 + 2 * SESSIONS_MAX, task -> {
        var thread = new Thread(task, "kvorum-console");
        thread.setDaemon(true);
        return thread;
    });
    private final @Nullable ServerSocket listener;

    /**
     * Opens the socket if it is configured. An invalid configuration is logged, and the member runs without the
     * console.
     */
    @Activate
    public RemoteConsole(
            BundleContext context, @Reference CommandProcessor processor, @Reference Environment environment) {
        this.processor = processor;
        this.environment = environment;
        var address = property(context, Setting.CONSOLE_LISTEN.flag());
        ServerSocket opened = null;
        if (!address.isEmpty()) {
            var dataDirectory = Path.of(property(context, Setting.DATA_DIR.flag()));
            var file = property(context, Setting.CONSOLE_TOKEN_FILE.flag());
            var path = file.isEmpty()
                    ? MemberSettings.ownDirectory(dataDirectory).resolve(ConsoleToken.FILE)
                    : Path.of(file);
            try {
                if (file.isEmpty()) {
                    environment.disk().createDirectories(MemberSettings.ownDirectory(dataDirectory));
                }
                var token = ConsoleToken.readOrMake(path);
                opened = listen(address);
                var socket = opened;
                LOG.atInfo()
                        .addKeyValue("address", socket.getLocalSocketAddress())
                        .addKeyValue("token-file", path)
                        .log("console listens");
                threads.execute(() -> accept(socket, token));
            } catch (IOException | IllegalArgumentException e) {
                LOG.atWarn()
                        .addKeyValue("console-listen", address)
                        .addKeyValue("error", e.getMessage())
                        .log("console disabled");
            }
        }
        this.listener = opened;
    }

    private static String property(BundleContext context, String flag) {
        var value = context.getProperty(PREFIX + flag);
        return value == null ? "" : value;
    }

    private static ServerSocket listen(String address) throws IOException {
        HostPort parsed;
        try {
            parsed = HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--console-listen takes HOST:PORT, not \"" + address + "\"", e);
        }
        var host = InetAddress.getByName(parsed.host());
        if (!host.isLoopbackAddress()) {
            throw new IllegalArgumentException("--console-listen takes a loopback address, not " + parsed.host());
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
    void accept(ServerSocket socket, ConsoleToken token) {
        while (!socket.isClosed()) {
            try {
                take(socket.accept(), token);
            } catch (IOException e) {
                // the socket was closed by close(), or the client has disconnected early
                LOG.atDebug().setCause(e).log("console cannot accept a connection");
                if (!socket.isClosed()) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }

    private void take(Socket connection, ConsoleToken token) throws IOException {
        if (open.size() == SESSIONS_MAX || !environment.admits(Origin.OPERATION)) {
            connection.close();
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

    private void serve(Socket connection, ConsoleToken token) {
        try (connection) {
            new ConsoleSession(processor, connection, token, environment.ticker(), threads).run();
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("console session failed");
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
