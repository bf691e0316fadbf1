// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartMissingException;
import org.kvorum.api.client.Client;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberFactory;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartedMember;
import org.kvorum.api.rpc.ClientEdgeFactory;
import org.kvorum.api.rpc.ClientEdgeFactory.Edge;
import org.kvorum.api.rpc.RpcServiceFactory;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Uninterruptible;
import org.kvorum.local.LocalServices;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member in this JVM that serves all etcd clients: gRPC, the JSON gateway, health and metrics on its client URLs, and
 * other members on its peer URLs. Several servers can run in one JVM. Their threads keep the JVM alive until they are
 * closed. Thread-safe. Interrupting a caller does not affect a running server.
 */
public final class KvorumServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumServer.class);

    private final KvorumConfig config;
    private final MemberSettings settings;
    private final ServiceLoaderParts parts;
    private final EventLoop loop;
    private final LocalServices.Group clients = new LocalServices.Group();
    private final CompletableFuture<KvorumServer> ready = new CompletableFuture<>();

    /** Completes when the server is closed. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    private final Object lock = new Object();
    private volatile StartedMember started;
    private volatile @Nullable Edge edge;
    private volatile @Nullable KvorumMember member;
    private boolean ended;

    private KvorumServer(KvorumConfig config, ServiceLoaderParts parts) {
        this.config = config;
        this.parts = parts;
        this.settings = Settings.checked(config);
        var factory = parts.part(MemberFactory.class);
        this.loop = parts.part(Environment.class)
                .newEventLoop("kvorum-embed", failure -> LOG.error("embedded server failed", failure));
        // The member may fail at once, and restart on the loop.
        synchronized (lock) {
            this.started = start(factory);
            serveWhenReady();
        }
    }

    private StartedMember start(MemberFactory factory) {
        try {
            return factory.start(settings, parts, this::failed);
        } catch (RuntimeException | Error e) {
            loop.close();
            throw e;
        }
    }

    /**
     * Starts a server and waits until it serves clients. This requires a running quorum of the initial members; to
     * start all of them on one thread, use {@link #launch} or {@link #startAll}.
     *
     * @throws KvorumServerException if it cannot start, or is not ready in time; nothing is left open then
     */
    public static KvorumServer start(KvorumConfig config) {
        return launch(config).awaitReady();
    }

    /**
     * Starts servers in parallel and waits until all serve clients.
     *
     * @param configs the settings, in the order of the returned servers
     * @throws KvorumServerException if one cannot start; all are closed then
     */
    public static List<KvorumServer> startAll(List<KvorumConfig> configs) {
        var servers = new ArrayList<KvorumServer>();
        try {
            configs.forEach(config -> servers.add(launch(config)));
            servers.forEach(KvorumServer::awaitReady);
            return servers;
        } catch (RuntimeException e) {
            servers.forEach(KvorumServer::close);
            throw e;
        }
    }

    /**
     * Starts a server and returns after it has read its data directory. The caller must close it even if it never
     * becomes ready.
     *
     * @throws KvorumServerException if it cannot start; nothing is left open then
     */
    public static KvorumServer launch(KvorumConfig config) {
        return Uninterruptible.call(() -> open(config));
    }

    private static KvorumServer open(KvorumConfig config) {
        try {
            Libraries.check();
            var parts = new ServiceLoaderParts();
            return new KvorumServer(Settings.completed(config), parts).unlessRefused();
        } catch (PartMissingException | LinkageError e) {
            throw KvorumServerException.of(e);
        }
    }

    private void serveWhenReady() {
        var _ = started.ready()
                .thenApplyAsync(this::serve, loop)
                .thenCompose(KvorumMember::joined)
                .thenRunAsync(() -> {}, loop)
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        ready.complete(this);
                    } else if (!(Futures.unwrap(failure) instanceof CancellationException)
                            && !ready.completeExceptionally(KvorumServerException.of(Futures.unwrap(failure)))
                            && !over.isDone()) {
                        failed(Futures.unwrap(failure));
                    }
                });
    }

    /** Restarts the member for self-repair. */
    private void restart() {
        Edge closing;
        synchronized (lock) {
            closing = edge;
            edge = null;
            member = null;
        }
        if (closing != null) {
            closing.close();
        }
        synchronized (lock) {
            if (!ended) {
                started = started.restart();
                serveWhenReady();
            }
        }
    }

    private KvorumMember serve(KvorumMember running) {
        synchronized (lock) {
            if (ended) {
                throw closedEarly();
            }
            member = running;
            edge = parts.part(ClientEdgeFactory.class)
                    .open(
                            running,
                            settings,
                            parts.part(Environment.class),
                            parts.telemetry(),
                            parts.parts(RpcServiceFactory.class));
        }
        return running;
    }

    private KvorumServerException closedEarly() {
        return new KvorumServerException("server " + name() + " was closed before it was ready");
    }

    private KvorumServer unlessRefused() {
        return ready.isCompletedExceptionally() ? awaitReady() : this;
    }

    /**
     * Waits until the server serves clients.
     *
     * @throws KvorumServerException if it cannot start, or is not ready in time; it is closed then
     */
    public KvorumServer awaitReady() {
        try {
            return ready.get(config.startTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            close();
            throw new KvorumServerException(
                    "not ready within " + config.startTimeout() + ": is a quorum of the members in "
                            + settings.get(Setting.INITIAL_CLUSTER) + " running and connected?",
                    e);
        } catch (ExecutionException e) {
            close();
            throw KvorumServerException.of(Futures.unwrap(e));
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new KvorumServerException("interrupted while the server was starting", e);
        }
    }

    /**
     * Completes when clients are served; fails with a {@link KvorumServerException} if that is impossible. Dependent
     * stages may block, and may close the server.
     */
    public CompletableFuture<KvorumServer> ready() {
        if (ready.isDone()) {
            return ready.copy();
        }
        return ready.whenCompleteAsync((server, failure) -> {}, task -> new Thread(task, "kvorum-ready").start());
    }

    /**
     * Returns the current settings, with the chosen ports. A server that is started again with them uses the same
     * addresses.
     */
    public KvorumConfig config() {
        return config;
    }

    /** Returns the member's name. */
    public String name() {
        return settings.get(Setting.NAME);
    }

    /** Returns the actual client URLs, as in {@code http://127.0.0.1:39321}. The server must be ready. */
    public List<URI> clientEndpoints() {
        var urls = Stream.of(Setting.LISTEN_CLIENT_URLS, Setting.LISTEN_CLIENT_HTTP_URLS)
                .flatMap(setting -> settings.get(setting).stream())
                .toList();
        return running(edge).addresses().stream()
                .map(address -> ClientUris.uri(address, urls))
                .toList();
    }

    /** Returns the first client URL. The server must be ready. */
    public URI clientEndpoint() {
        return clientEndpoints().get(0);
    }

    /** Returns the member's id. The server must be ready. */
    public long memberId() {
        return running(member).memberId();
    }

    /** Returns the id of the member's cluster. The server must be ready. */
    public long clusterId() {
        return running(member).clusterId();
    }

    /** Returns the member itself. The server must be ready. */
    KvorumMember member() {
        return running(member);
    }

    /**
     * Returns a new in-process client of this member. It has all permissions, even if authentication is enabled. The
     * server keeps it in memory, and closes it when it stops, so reuse it. The server must be ready.
     */
    public Client client() {
        var client = clients.newClient(running(member));
        var _ = over.thenRun(client::close);
        return client;
    }

    /** Returns the id of the cluster's leader, 0 if none is known. The server must be ready. */
    public long leaderId() {
        return running(member).leader();
    }

    /** Returns whether this member is the leader. The server must be ready. */
    public boolean isLeader() {
        return running(member).isLeader();
    }

    private <T> T running(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("server " + name() + " is not ready yet, or has stopped");
        }
        return part;
    }

    private void failed(Throwable cause) {
        if (cause instanceof RestartException) {
            loop.execute(this::restart);
            return;
        }
        LOG.atError().addKeyValue("name", name()).setCause(cause).log("stopping the member after a fatal error");
        ready.completeExceptionally(KvorumServerException.of(cause));
        new Thread(() -> config.onFailure().accept(cause), "kvorum-failure").start();
    }

    /**
     * Transfers leadership if this member is the leader, ends all calls, and closes all files. Blocks until that is
     * done, also if another thread is already closing the server. Idempotent.
     */
    @Override
    public void close() {
        Uninterruptible.run(() -> {
            started.stepDown();
            end(StartedMember::close);
        });
    }

    /**
     * Stops as if the process had crashed: does not transfer leadership or notify the peers. For tests. Acknowledged
     * writes are on disk, unless {@code unsafe-no-fsync} is set or the engine is not durable.
     */
    public void kill() {
        Uninterruptible.run(() -> end(StartedMember::abort));
    }

    private void end(Consumer<StartedMember> how) {
        Edge closing;
        boolean first;
        synchronized (lock) {
            first = !ended;
            ended = true;
            closing = edge;
            edge = null;
            member = null;
        }
        if (first) {
            try {
                if (closing != null) {
                    closing.close();
                }
                how.accept(started);
                loop.close();
            } finally {
                clients.close();
                over.complete(null);
            }
            ready.completeExceptionally(closedEarly());
        } else {
            over.join();
        }
    }
}
