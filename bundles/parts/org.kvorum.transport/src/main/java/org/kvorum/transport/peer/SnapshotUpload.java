// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.raft.Message;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.ErrorText;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerUrls;
import org.kvorum.transport.net.ResumeMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Sends a snapshot to a peer. If the connection breaks, the upload keeps the database, queries how much the peer has
 * received, and continues from there; see {@link ResumeMessage}. Loop only.
 */
final class SnapshotUpload implements SnapshotRequest.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotUpload.class);

    /** The database keeps a view open, and entries in the log. So no peer may prolong a transfer forever. */
    private static final int BREAKS_MAX = 50;

    /** After an interruption, the peer must respond within this many read timeouts: a minute by default. */
    private static final int TIMEOUT_TIMEOUTS = 12;

    private static final long PAUSE_MILLIS = 250;

    private final long peerId;
    private final TransportContext local;
    private final PeerUrls urls;
    private final Activity activity;
    private final SnapshotContent database;
    private final SnapshotRequest.Content content;
    private final Consumer<SnapshotUpload> ended;
    private final long begunNanos;
    private MemberUrl url;
    private @Nullable SnapshotRequest request;
    private int breaks;
    private long brokenNanos;
    private boolean over;

    /** Creates the upload, which closes the database at its end. {@code ended} is called when nothing more is sent. */
    SnapshotUpload(
            long peerId,
            TransportContext local,
            PeerUrls urls,
            Activity activity,
            Message.InstallSnapshot message,
            SnapshotContent database,
            Consumer<SnapshotUpload> ended) {
        this.peerId = peerId;
        this.local = local;
        this.url = urls.inUse();
        this.urls = urls;
        this.activity = activity;
        this.database = database;
        this.content = new SnapshotRequest.Content(
                local.environment().random().nextLong(), message, new DatabaseReader(database), database.sizeBytes());
        this.ended = ended;
        this.begunNanos = nanos();
    }

    void start() {
        local.traffic().sentSnapshots().begun(peerId);
        about(LOG.atInfo()).addKeyValue("bytes", content.sizeBytes()).log("sending database snapshot");
        send(OptionalLong.empty());
    }

    private void send(OptionalLong offset) {
        request = new SnapshotRequest(local, url, content, offset, this);
        request.start();
    }

    @Override
    public void answered(int status, String text) {
        if (status == 204 || status == 200) {
            end(null);
            return;
        }
        if (PeerHeaders.saysRemoved(status, text)) {
            LOG.atWarn()
                    .addKeyValue("peer-id", Long.toHexString(peerId))
                    .addKeyValue("response", text)
                    .log("peer reports that this member was removed from the cluster");
            local.handler().removed();
        }
        end(status + " " + text);
    }

    @Override
    public void unreadable(String failure) {
        end(failure);
    }

    @Override
    public void broken(String failure, boolean wasOpen) {
        if ((breaks == 0 && !wasOpen) || breaks == BREAKS_MAX) {
            end(failure);
            return;
        }
        breaks++;
        brokenNanos = nanos();
        about(LOG.atWarn()).addKeyValue("error", failure).log("database snapshot was interrupted");
        askSoon(failure);
    }

    private void askSoon(String failure) {
        urls.failed(url);
        url = urls.inUse();
        var _ = UnexpectedErrors.watched(
                local.loop().executor().schedule(() -> ask(failure), PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Queries how much the peer has received. */
    private void ask(String failure) {
        if (over) {
            return;
        }
        var query = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, ResumeMessage.PATH);
        local.headers().stamp(query.headers());
        ResumeMessage.setTransfer(query.headers(), content.id());
        var timeout = local.options().readTimeout();
        var _ = local.requests().send(url, query, timeout).whenComplete(UnexpectedErrors.logged((reply, error) -> {
            if (error == null) {
                ResumeMessage.offset(reply.headers())
                        .filter(offset -> offset <= content.sizeBytes())
                        .ifPresentOrElse(this::seek, () -> end(failure));
            } else if (!over && nanos() - brokenNanos < TIMEOUT_TIMEOUTS * timeout.toNanos()) {
                askSoon(failure);
            } else {
                end(failure + "; then " + error);
            }
        }));
    }

    private void seek(long offset) {
        if (over) {
            return;
        }
        local.files().execute(() -> {
            try {
                boolean arrived = content.database().seek(offset);
                local.loop().run(arrived ? () -> resume(offset) : () -> seek(offset));
            } catch (IOException e) {
                local.loop().run(() -> unreadable(ErrorText.of(e)));
            }
        });
    }

    private void resume(long offset) {
        if (!over) {
            about(LOG.atInfo())
                    .addKeyValue("offset", offset)
                    .addKeyValue("bytes", content.sizeBytes())
                    .log("resuming database snapshot");
            send(OptionalLong.of(offset));
        }
    }

    void close() {
        end("transport or peer was closed");
    }

    private void end(@Nullable String failure) {
        if (over) {
            return;
        }
        over = true;
        ended.accept(this);
        if (request != null) {
            request.close();
        }
        long took = nanos() - begunNanos;
        local.traffic().sentSnapshots().over(peerId, failure == null, took);
        if (failure == null) {
            activity.succeeded();
            about(LOG.atInfo()).addKeyValue("took", Duration.ofNanos(took)).log("sent database snapshot");
        } else {
            urls.failed(url);
            activity.failed(failure);
            about(LOG.atWarn()).addKeyValue("error", failure).log("failed to send database snapshot");
        }
        local.files().execute(() -> {
            database.close();
            local.loop().run(() -> local.handler().reportSnapshot(peerId, failure == null));
        });
    }

    private LoggingEventBuilder about(LoggingEventBuilder line) {
        return line.addKeyValue("snapshot-index", content.message().snapshot().index())
                .addKeyValue("remote-peer-id", Long.toHexString(peerId));
    }

    private long nanos() {
        return local.environment().ticker().nanos();
    }
}
