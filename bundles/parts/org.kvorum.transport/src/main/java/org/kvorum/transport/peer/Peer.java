// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.raft.Message;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.codec.StreamKind;
import org.kvorum.transport.net.PeerUrls;

/**
 * The connections to one other member. A remote, which is not in the membership yet, has no streams.
 *
 * <p>The streams, the pipeline and the remotes follow etcd's package {@code rafthttp}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
public final class Peer {
    private static final Duration PROBE_MARGIN = Duration.ofSeconds(1);

    private final long id;
    private final TransportContext local;
    private final PeerUrls urls;
    private final boolean remote;
    private final Activity activity;
    private final StreamOutlet appends;
    private final StreamOutlet messages;
    private final StreamInlet appendsIn;
    private final StreamInlet messagesIn;
    private final Pipeline pipeline;

    /** Sends one at a time: an append that overtakes another one is rejected, and so are all after it. */
    private final Pipeline appendPipeline;

    private final Prober prober;
    private final Set<SnapshotUpload> uploads = new HashSet<>();
    private @Nullable ScheduledFuture<?> heartbeats;
    private @Nullable ScheduledFuture<?> probes;
    private long timeoutNowTerm;

    /** Creates the peer without connecting to it. */
    public Peer(long id, List<MemberUrl> urls, boolean remote, TransportContext local) {
        this.id = id;
        this.local = local;
        this.urls = new PeerUrls(urls);
        this.remote = remote;
        this.activity = new Activity(id, local.environment().ticker(), local.traffic());
        this.appends = new StreamOutlet(id, StreamKind.APPEND, local, activity);
        this.messages = new StreamOutlet(id, StreamKind.MESSAGE, local, activity);
        this.appendsIn = new StreamInlet(id, StreamKind.APPEND, local, this.urls, activity);
        this.messagesIn = new StreamInlet(id, StreamKind.MESSAGE, local, this.urls, activity);
        this.pipeline = new Pipeline(id, local, this.urls, activity, Pipeline.IN_FLIGHT_MAX);
        this.appendPipeline = new Pipeline(id, local, this.urls, activity, 1);
        this.prober = new Prober(id, local, this.urls, activity);
    }

    /** Returns whether it is not in the membership yet. */
    public boolean isRemote() {
        return remote;
    }

    /** Returns whether, and since when, the peer is active; any thread. */
    public Activity activity() {
        return activity;
    }

    /** Connects, unless it is a remote. */
    public void start() {
        if (remote) {
            return;
        }
        messagesIn.dial();
        appendsIn.dial();
        long beat = local.options().readTimeout().toNanos() / 3;
        heartbeats = UnexpectedErrors.watched(local.loop()
                .executor()
                .scheduleWithFixedDelay(
                        () -> {
                            appends.heartbeat();
                            messages.heartbeat();
                            activity.publish();
                        },
                        beat,
                        beat,
                        TimeUnit.NANOSECONDS));
        long probe =
                Math.max(beat, local.options().readTimeout().minus(PROBE_MARGIN).toNanos());
        probes = UnexpectedErrors.watched(
                local.loop().executor().scheduleWithFixedDelay(prober::probe, probe, probe, TimeUnit.NANOSECONDS));
    }

    /** Returns the writing end of a stream, for a connection from the peer. */
    public StreamOutlet outlet(StreamKind kind) {
        return kind == StreamKind.APPEND ? appends : messages;
    }

    /** Called when the peer has connected to this member. Connects to it without further delay. */
    public void cameAlive() {
        dialSoon();
        if (!remote) {
            prober.probeIfNew();
        }
    }

    private void dialSoon() {
        messagesIn.dialSoon();
        appendsIn.dialSoon();
    }

    /** Sends a message in the best available way: over its stream, the other stream, or as a single request. */
    public void send(Message message) {
        if (message instanceof Message.TimeoutNow) {
            // A leader repeats it on a faulty link, where the stream may wait seconds for a retransmission.
            if (message.term() == timeoutNowTerm) {
                var _ = pipeline.offer(message);
            }
            timeoutNowTerm = message.term();
        }
        boolean append = message instanceof Message.Append;
        var offer = append ? appends.offer(message) : StreamOutlet.Offer.DETACHED;
        if (offer == StreamOutlet.Offer.DETACHED) {
            offer = messages.offer(message);
        }
        if (offer == StreamOutlet.Offer.FULL) {
            dropped(SendFailure.STREAM_FULL);
        } else if (offer == StreamOutlet.Offer.DETACHED && !(append ? appendPipeline : pipeline).offer(message)) {
            dropped(SendFailure.PIPELINE_FULL);
        } else if (offer == StreamOutlet.Offer.TAKEN && append) {
            // This one overtakes them, so Raft sends their entries again.
            appendPipeline.dropQueued();
        }
    }

    /** Flushes the messages that are still buffered. */
    public void flush() {
        appends.flush();
        messages.flush();
    }

    /** Sends a snapshot and the database. */
    public void sendSnapshot(Message.InstallSnapshot message, SnapshotContent database) {
        var upload = new SnapshotUpload(id, local, urls, activity, message, database, uploads::remove);
        uploads.add(upload);
        upload.start();
    }

    /** Changes the URLs of the peer. */
    public void update(List<MemberUrl> changed) {
        urls.replace(changed);
        dialSoon();
        if (!remote && activity.sinceNanos().isPresent()) {
            prober.urlsChanged();
        }
    }

    /** Closes all connections to the peer. */
    public void close() {
        if (heartbeats != null) {
            heartbeats.cancel(false);
        }
        if (probes != null) {
            probes.cancel(false);
        }
        prober.close();
        appendsIn.close();
        messagesIn.close();
        appends.close();
        messages.close();
        pipeline.close();
        appendPipeline.close();
        Set.copyOf(uploads).forEach(SnapshotUpload::close);
        activity.closed();
    }

    private void dropped(SendFailure cause) {
        local.traffic().sendFailed(id);
        local.handler().reportUnreachable(id, cause);
    }
}
