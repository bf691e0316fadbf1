// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.api.transport.Transport;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.HttpRequests;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerLoop;
import org.kvorum.transport.net.PeerSecurity;
import org.kvorum.transport.peer.Traffic;
import org.kvorum.transport.peer.TransportContext;
import org.kvorum.transport.server.PeerPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port of a starting member, with the loops that its transport will use. */
final class NettyListener implements PeerListener {
    private static final Logger LOG = LoggerFactory.getLogger(NettyListener.class);

    /** Members stay connected for months, so without this, the certificate would never be checked. */
    private static final Duration CERTIFICATE_INTERVAL = Duration.ofHours(12);

    private final Environment environment;
    private final Metrics metrics;
    private final PeerSecurity security;
    private final @Nullable EventLoop certificates;
    private final PeerLoop loop;
    private final PeerPort port;
    private boolean taken;
    private volatile @Nullable EventLoop files;

    /** Receives faults of the loops; replaced by the member. */
    private volatile Consumer<Throwable> failure = broken -> LOG.error("the peer port has failed", broken);

    /** Listens on all URLs, or on none. */
    NettyListener(List<MemberUrl> urls, Environment environment, PeerSecurity security, Metrics metrics)
            throws IOException {
        this.environment = environment;
        this.metrics = metrics;
        this.security = security;
        this.certificates = security.remainingSeconds().isPresent()
                ? environment.newEventLoop("kvorum-peer-tls", this::failed)
                : null;
        this.loop = PeerLoop.start(security);
        this.port = new PeerPort(loop, environment, this::failed);
        try {
            port.listen(urls);
        } catch (IOException | RuntimeException e) {
            closeAll();
            throw e;
        }
        if (certificates != null) {
            watchCertificate();
        }
    }

    private void watchCertificate() {
        metrics.gauge(
                "kvorum_tls_certificate_expiry_seconds",
                "Time until the first of the endpoint's certificates, intermediate CAs and trusted CAs expires.",
                List.of("endpoint", "peer"),
                () -> security.remainingSeconds().orElseThrow());
        checkCertificate();
    }

    /** Writes a warning if the certificate expires soon. */
    private void checkCertificate() {
        var _ = security.remainingSeconds();
        Objects.requireNonNull(certificates).schedule(CERTIFICATE_INTERVAL, this::checkCertificate);
    }

    private void failed(Throwable broken) {
        failure.accept(broken);
    }

    @Override
    public synchronized Transport open(TransportOptions options, PeerHandler handler, PeerService service) {
        if (taken) {
            throw new IllegalStateException("the port has a transport already");
        }
        taken = true;
        var guarded = new GuardedHandler(handler);
        failure = guarded::failed;
        return new NettyTransport(local(options, guarded), this, service);
    }

    @Override
    public void serveRecovering(RecoveringPeerHandler handler) {
        port.serveRecovering(handler);
    }

    @Override
    public StepProgress incomingSnapshot() {
        return port.incomingSnapshot();
    }

    @Override
    public synchronized void receiveDatabases(TransportOptions options, Consumer<Message.InstallSnapshot> received) {
        var inbox = new DatabaseInbox(received, this::failed);
        port.receiveSnapshots(local(options, inbox), inbox);
    }

    /** Returns the objects for the connections of a member. Call it once. */
    synchronized TransportContext local(TransportOptions options, PeerHandler handler) {
        var made = environment.newEventLoop("kvorum-peer-files", handler::failed);
        files = made;
        return new TransportContext(
                options,
                environment,
                new PeerHeaders(options),
                loop,
                made,
                new HttpRequests(loop, options.dialTimeout()),
                handler,
                new Traffic(metrics, options.localId()));
    }

    @Override
    public EventLoop newEventLoop(Environment environment, String name, Consumer<Throwable> failure) {
        return loop.share(failure);
    }

    PeerPort port() {
        return port;
    }

    /** Closes the port and the loops. */
    void closeAll() {
        port.close();
        loop.close();
        if (certificates != null) {
            certificates.close();
        }
        var writing = files;
        if (writing != null) {
            writing.close();
        }
    }

    @Override
    public synchronized void close() {
        if (!taken) {
            taken = true;
            closeAll();
        }
    }
}
