// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Origin;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.shell.ShellChannel;
import org.kvorum.cli.shell.ShellChannel.FrameType;
import org.kvorum.support.ShellSocket;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code kvorumctl shell} on the socket that the launcher opens for {@code --shell-socket}. */
@Component(
        service = {},
        immediate = true)
public final class RemoteShell {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShell.class);
    private static final int SESSIONS_MAX = 16;

    /** The backoff after accept has failed, for example because the process has no free file descriptors. */
    private static final long BACKOFF_NANOS = 100_000_000;

    private final @Nullable ServerSocketChannel listener;
    private final ShellSessions sessions;
    private final Environment environment;
    private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
    private Selector selector;

    /** Creates the component. The listener is non-blocking, and outlives this component. */
    @Activate
    public RemoteShell(
            @Reference(
                            name = "listener",
                            target = "(kvorum.shell=true)",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    ServerSocketChannel listener,
            @Reference(name = "sessions") ShellSessions sessions,
            @Reference(name = "environment") Environment environment) {
        this.listener = listener;
        this.sessions = sessions;
        this.environment = environment;
    }

    /** Starts to accept connections. */
    @Activate
    void start() throws IOException {
        selector = Selector.open();
        if (listener != null) {
            listener.register(selector, SelectionKey.OP_ACCEPT);
            RemoteSession.thread(() -> accept(listener)).start();
        }
    }

    private void accept(ServerSocketChannel listener) {
        while (selector.isOpen() && listener.isOpen()) {
            try {
                selector.select(key -> {});
                var connection = selector.isOpen() ? listener.accept() : null;
                if (connection != null) {
                    open.add(connection);
                    boolean admitted = open.size() <= SESSIONS_MAX && environment.admits(Origin.OPERATION);
                    RemoteSession.thread(() -> serve(connection, admitted)).start();
                }
            } catch (IOException | ClosedSelectorException e) {
                LOG.atDebug().setCause(e).log("failed to accept a shell connection");
                LockSupport.parkNanos(BACKOFF_NANOS);
            }
        }
    }

    private void serve(SocketChannel connection, boolean admitted) {
        try (var channel = new ShellChannel(connection)) {
            if (!ShellSocket.admits(connection)) {
                channel.send(FrameType.DONE, 1, Bytes.utf8("only root and the member's user may open its shell"));
            } else if (!admitted) {
                channel.send(
                        FrameType.DONE,
                        1,
                        Bytes.utf8(
                                SESSIONS_MAX + " sessions are open, or the member has too few free file descriptors"));
            } else if (selector.isOpen()) {
                new RemoteSession(channel).run(sessions::open);
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("a shell session has ended");
        } finally {
            open.remove(connection);
        }
    }

    @Deactivate
    void close() throws IOException {
        // first, so that a connection is either not served or in the set
        selector.close();
        for (var connection : open) {
            connection.close();
        }
    }
}
