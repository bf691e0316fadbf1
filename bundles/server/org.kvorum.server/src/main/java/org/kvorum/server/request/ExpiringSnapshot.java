// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot that is closed if its client stops reading. While it is open, the store cannot reuse or free the space of
 * older records. Thread-safe.
 */
final class ExpiringSnapshot implements SnapshotContent {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiringSnapshot.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Checks are counted instead of time, because the reads may wait for a long job of the same loop. */
    private static final int IDLE_CHECKS_MAX = 6;

    private static final String REASON = "the snapshot was aborted because its client has read nothing for a minute;"
            + " check the network and the disk of the client, and save it again";

    private final long sizeBytes;
    private final EventLoop loop;
    private @Nullable SnapshotContent content;
    private int idleChecks;
    private long readBytes;

    private ExpiringSnapshot(SnapshotContent content, EventLoop loop) {
        this.sizeBytes = content.sizeBytes();
        this.content = content;
        this.loop = loop;
    }

    static SnapshotContent of(SnapshotContent content, EventLoop loop) {
        var snapshot = new ExpiringSnapshot(content, loop);
        LOG.atInfo().addKeyValue("total-bytes", snapshot.sizeBytes).log("sending database snapshot to client");
        loop.schedule(INTERVAL, snapshot::check);
        return snapshot;
    }

    private synchronized void check() {
        if (content == null) {
            return;
        }
        if (IDLE_CHECKS_MAX < ++idleChecks) {
            LOG.warn(REASON);
            close();
        } else {
            loop.schedule(INTERVAL, this::check);
        }
    }

    private SnapshotContent use() {
        if (content == null) {
            throw new RpcException(StatusCode.DEADLINE_EXCEEDED, REASON);
        }
        idleChecks = 0;
        return content;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public synchronized int read(ByteBuffer target) {
        int count = use().read(target);
        readBytes += Math.max(0, count);
        return count;
    }

    @Override
    public synchronized void rewind() {
        use().rewind();
        readBytes = 0;
    }

    @Override
    public synchronized void close() {
        if (content != null) {
            content.close();
            content = null;
            if (readBytes == sizeBytes) {
                LOG.atInfo().addKeyValue("total-bytes", sizeBytes).log("successfully sent database snapshot to client");
            }
        }
    }
}
