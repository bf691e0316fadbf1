// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.rpc.WatchSource;

/** The watches of a client. */
public final class Watches implements Watch {
    private final WatchSource source;
    private final ClientRuntime runtime;
    private final LongSupplier nextRevision;
    private final Set<WatchSession> sessions = Collections.synchronizedSet(new LinkedHashSet<>());

    /**
     * Creates the service.
     *
     * @param nextRevision returns the revision of the next write, or 0 if only the member knows it; then the client
     *     must record its writes in the history of the runtime
     */
    public Watches(WatchSource source, ClientRuntime runtime, LongSupplier nextRevision) {
        this.source = source;
        this.runtime = runtime;
        this.nextRevision = nextRevision;
    }

    @Override
    public Watching watch(WatchRequest request, WatchListener listener) {
        return watch(request, listener, runtime.scheduler().listeners());
    }

    Watching watch(WatchRequest request, WatchListener listener, Executor threads) {
        long first = request.startRevision() > 0 ? request.startRevision() : nextRevision.getAsLong();
        var session = new WatchSession(source, request.from(first), listener, threads, runtime);
        sessions.add(session);
        session.whenOver(() -> sessions.remove(session));
        runtime.closed().ifPresentOrElse(session::end, session::start);
        return session;
    }

    WatchSource source() {
        return source;
    }

    void historyChanged(KvorumException reason) {
        List.copyOf(sessions).forEach(session -> session.historyChanged(reason));
    }

    void endAll(KvorumException reason) {
        List.copyOf(sessions).forEach(session -> session.end(reason));
    }
}
