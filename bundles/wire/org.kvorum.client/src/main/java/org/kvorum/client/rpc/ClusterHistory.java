// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;

/**
 * What one client knows about the history of its cluster. It detects a restore or a replacement of the cluster: by
 * another cluster ID, or by a revision that has decreased. It also records the revisions of the client's writes, for
 * watches that are being created. Thread-safe.
 */
public final class ClusterHistory {
    private final Runnable served;
    private final List<Consumer<KvorumException>> listeners = new CopyOnWriteArrayList<>();

    /** This object's monitor guards all state. */
    private Position position = new Position(0, 0);

    private long clusterId;
    private Write lastWrite = new Write(CompletableFuture.completedFuture(0L));

    /**
     * A point in the history.
     *
     * @param generation increases whenever the history changes
     * @param revision the highest revision that the client has seen in this generation
     */
    public record Position(long generation, long revision) {}

    /** A node in the list of writes. The list has no head, so nodes are collected unless a watch refers to them. */
    private static final class Write {
        final CompletableFuture<Long> revision;

        @Nullable
        Write next;

        Write(CompletableFuture<Long> revision) {
            this.revision = revision;
        }
    }

    /** Creates an empty history. The action runs for each response that it examines, and must not block. */
    public ClusterHistory(Runnable served) {
        this.served = served;
    }

    /** Returns whether a response comes from the cluster that has served the client so far. */
    public synchronized boolean isSameCluster(Bytes response) {
        return clusterId == 0 || clusterId == WireReader.findNumber(1, WireReader.findMessageOrEmpty(1, response));
    }

    /** Returns the current position. */
    public synchronized Position position() {
        return position;
    }

    /** Adds a listener for changes of the history. It must not block. */
    public void onChange(Consumer<KvorumException> listener) {
        listeners.add(listener);
    }

    /**
     * Examines the header of a response. Pass only responses of members with a leader: a member that is left over from
     * before a restore has none.
     *
     * @param sent the position when the request was started
     * @param linearizable whether the revision of the response must be at least that of this position
     */
    public void observe(Position sent, Bytes response, boolean linearizable) {
        served.run();
        var header = WireReader.findMessageOrEmpty(1, response);
        long id = WireReader.findNumber(1, header);
        long revision = WireReader.findNumber(3, header);
        KvorumException change;
        synchronized (this) {
            if (id == 0 || sent.generation() != position.generation()) {
                return;
            }
            if (clusterId != 0 && id != clusterId) {
                change = Errors.otherCluster();
            } else if (linearizable && revision > 0 && revision < sent.revision()) {
                change = Errors.revisionDecreased(sent.revision(), revision);
            } else {
                clusterId = id;
                position = revision > position.revision() ? new Position(position.generation(), revision) : position;
                return;
            }
            clusterId = id;
            position = new Position(position.generation() + 1, revision);
        }
        listeners.forEach(listener -> listener.accept(change));
    }

    /**
     * Records a write before it is sent.
     *
     * @param revision must complete normally: with the revision that the write has created, or with 0
     */
    public synchronized void writing(CompletableFuture<Long> revision) {
        var write = new Write(revision);
        lastWrite.next = write;
        lastWrite = write;
    }

    /**
     * Returns a function that covers the writes that start between now and its call. Its future completes with the
     * lowest revision that they have created; {@link Long#MAX_VALUE} if there is none.
     */
    public synchronized Supplier<CompletableFuture<Long>> laterWrites() {
        var before = lastWrite;
        return () -> {
            var revisions = after(before);
            return CompletableFuture.allOf(revisions.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> revisions.stream()
                            .map(CompletableFuture::join)
                            .filter(revision -> revision > 0)
                            .reduce(Long.MAX_VALUE, Math::min));
        };
    }

    private synchronized List<CompletableFuture<Long>> after(Write before) {
        var revisions = new ArrayList<CompletableFuture<Long>>();
        for (var write = before.next; write != null; write = write.next) {
            revisions.add(write.revision);
        }
        return revisions;
    }
}
