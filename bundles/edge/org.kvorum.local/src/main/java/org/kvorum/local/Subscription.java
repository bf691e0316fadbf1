// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.spi.WatchSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener service and its current watch. The next watch starts after the previous one has delivered all its events,
 * so that no revision is delivered twice or by two threads. Guarded by itself; the listener is called without the lock.
 */
final class Subscription implements WatchListener {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

    private final WatchListener listener;
    private final Runnable lookForSource;
    private WatchRequest request;
    private Optional<String> member;
    private long next;
    private boolean over;
    private @Nullable WatchedMember source;
    private Watch.@Nullable Watching watching;

    /**
     * Creates a subscription that does not watch yet.
     *
     * @param firstRevision the first revision to deliver, 0 for only future ones
     * @param lookForSource requests a call of {@link #attach} with the available sources
     */
    Subscription(
            WatchListener listener,
            WatchRequest request,
            Optional<String> member,
            long firstRevision,
            Runnable lookForSource) {
        this.listener = listener;
        this.request = request;
        this.member = member;
        this.next = firstRevision;
        this.lookForSource = lookForSource;
    }

    /** Starts to watch on one of the sources, if there is no current watch. */
    synchronized void attach(Collection<WatchedMember> sources) {
        if (over || watching != null) {
            return;
        }
        sources.stream().filter(this::fits).findFirst().ifPresent(this::attach);
    }

    private boolean fits(WatchedMember candidate) {
        return candidate.isWanted(member) && (source == null || candidate.succeeds(source));
    }

    private void attach(WatchedMember found) {
        if (source != null && !found.continues(source)) {
            LOG.atWarn()
                    .addKeyValue("listener", this)
                    .addKeyValue("kvorum.member", found.member())
                    .log(
                            "the member now belongs to another cluster; the listener receives its history from the beginning");
            next = request.startRevision();
        }
        source = found;
        watching = found.watch().watch(request.from(next), this);
    }

    /**
     * Continues with another request, at the first revision that was not delivered yet. The current watch ends after a
     * running call of the listener.
     */
    void change(WatchRequest wanted, Optional<String> wantedMember) {
        synchronized (this) {
            if (wanted.from(0).equals(request.from(0)) && wantedMember.equals(member)) {
                return;
            }
            request = wanted;
            member = wantedMember;
            if (watching instanceof WatchSession session) {
                session.end(new KvorumException(ErrorCode.STOPPED));
                return;
            }
        }
        lookForSource.run();
    }

    synchronized void close() {
        over = true;
        if (watching != null) {
            watching.close();
        }
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
        listener.changed(revision, events);
    }

    @Override
    public void compacted(long fromRevision, long nextRevision) {
        listener.compacted(fromRevision, nextRevision);
    }

    @Override
    public void ended(KvorumException reason) {
        synchronized (this) {
            if (watching != null) {
                next = watching.nextRevision();
                watching = null;
            }
            over |= !reason.isRetryable();
        }
        if (reason.isRetryable()) {
            lookForSource.run();
        } else {
            listener.ended(reason);
        }
    }

    /** Returns the class name of the listener, for log messages. */
    @Override
    public String toString() {
        return listener.getClass().getName();
    }
}
