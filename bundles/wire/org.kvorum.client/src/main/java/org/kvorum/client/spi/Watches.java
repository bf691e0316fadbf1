// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.rpc.WatchSource;

/** The watches of a client. */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
public final class Watches implements Watch {
    private final WatchSource source;
    private final Scheduler scheduler;
    private final LongSupplier nextRevision;
    private final Set<WatchSession> sessions = ConcurrentHashMap.newKeySet();

    /** The creations of the watches that do not know their first revision yet. */
    private final Set<CompletableFuture<Void>> starting = ConcurrentHashMap.newKeySet();

    private volatile @Nullable KvorumException closed;

    /**
     * Creates the service.
     *
     * @param nextRevision returns the revision of the next write, or 0 if only the member knows it; then writes must
     *     wait for {@link #started()}
     */
    public Watches(WatchSource source, Scheduler scheduler, LongSupplier nextRevision) {
        this.source = source;
        this.scheduler = scheduler;
        this.nextRevision = nextRevision;
    }

    @Override
    public Watching watch(WatchRequest request, WatchListener listener) {
        long first = request.startRevision() > 0 ? request.startRevision() : nextRevision.getAsLong();
        var session = new WatchSession(source, request.from(first), listener, scheduler);
        sessions.add(session);
        session.whenOver(() -> sessions.remove(session));
        if (first == 0) {
            var creation = session.created();
            starting.add(creation);
            var unused = creation.whenComplete((done, failure) -> starting.remove(creation));
        }
        var reason = closed;
        if (reason == null) {
            session.start();
        } else {
            session.end(reason);
        }
        return session;
    }

    /** Returns a future that is done when each watch that was started so far will see the next write, or has ended. */
    public CompletableFuture<?> started() {
        return CompletableFuture.allOf(starting.toArray(CompletableFuture<?>[]::new));
    }

    WatchSource source() {
        return source;
    }

    void close(KvorumException reason) {
        closed = reason;
        sessions.forEach(session -> session.end(reason));
    }
}
