// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ConnectionUsage;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestText;
import org.kvorum.server.auth.PermissionChecker;

/** Takes each new watch through the admission, and counts the open ones for the limit of their user. Thread-safe. */
record AdmittedWatches(WatchHub hub, Admission admission, RequestPolicy policy) implements WatchHub {
    @Override
    public WatchStream open(WatchSink sink) {
        var count = new Count(sink);
        return new Stream(hub.open(count), count, this);
    }

    @Override
    public void whenOpen(Runnable task) {
        hub.whenOpen(task);
    }

    @Override
    public boolean isMissing() {
        return hub.isMissing();
    }

    @Override
    public void accessChanged() {
        hub.accessChanged();
    }

    @Override
    public Counts counts() {
        return hub.counts();
    }

    @Override
    public void close() {
        hub.close();
    }

    private record Stream(WatchStream next, Count count, AdmittedWatches watches) implements WatchStream {
        @Override
        public void create(WatchCreate create) {
            var keys = create.keys();
            var request =
                    new AdmissionRequest(ApiMethod.WATCH, List.of(KeyAccess.read(keys)), () -> RequestText.of(keys));
            // The admission decides immediately, so the order of the requests stays.
            var _ = watches.admission
                    .run(request, create.caller(), false, caller -> {
                        if (caller.kind() != Caller.Kind.PROCESS) {
                            count.add(watches.policy, caller);
                        }
                        next.create(create.by(caller));
                        return CompletableFuture.completedFuture(null);
                    })
                    .exceptionally(failure -> {
                        var error = RpcException.of(failure);
                        boolean denied = failure instanceof RequestException refused
                                && refused.error() != ErrorCode.LIMIT_REACHED;
                        refuse(create, denied ? PermissionChecker.watchRefusal(error) : error.text());
                        return null;
                    });
        }

        @Override
        public void refuse(WatchCreate request, String reason) {
            count.addRefused();
            next.refuse(request, reason);
        }

        @Override
        public void cancel(long watchId) {
            next.cancel(watchId);
        }

        @Override
        public void requestProgress() {
            next.requestProgress();
        }

        @Override
        public void ready() {
            next.ready();
        }

        @Override
        public void close() {
            next.close();
            count.close();
        }
    }

    /** The watches of one stream. It learns of their ends from the messages. */
    private static final class Count implements WatchSink {
        private final WatchSink next;
        private RequestPolicy.@Nullable WatchCount user;
        private @Nullable ConnectionUsage connection;
        private long open;

        /** The watches that were never counted, and whose responses have not come yet. */
        private long refused;

        private boolean closed;

        Count(WatchSink next) {
            this.next = next;
        }

        synchronized void add(RequestPolicy policy, Caller caller) {
            if (!closed) {
                user = user == null ? policy.watchesOf(caller) : user;
                user.openWatch();
                open++;
                connection = caller.call() == null ? null : caller.call().connection();
                if (connection != null) {
                    connection.addWatches(1);
                }
            }
        }

        synchronized void addRefused() {
            refused++;
        }

        private synchronized void remove() {
            if (0 < refused) {
                refused--;
            } else {
                release(Math.min(1, open));
            }
        }

        synchronized void close() {
            closed = true;
            release(open);
        }

        private void release(long watches) {
            open -= watches;
            if (connection != null) {
                connection.addWatches(-watches);
            }
            if (user != null) {
                user.closeWatches(watches);
            }
        }

        @Override
        public boolean isReady(long bytes) {
            return next.isReady(bytes);
        }

        @Override
        public void send(WatchMessage message) {
            // After a compaction, the id of the watch stays in use until the client cancels it.
            if (message.canceled() && message.compactRevision() == 0) {
                remove();
            }
            next.send(message);
        }

        @Override
        public boolean hold(long bytes) {
            return next.hold(bytes);
        }

        @Override
        public void flush() {
            next.flush();
        }

        @Override
        public void ended() {
            close();
            next.ended();
        }

        @Override
        public void failed(RpcException reason) {
            close();
            next.failed(reason);
        }

        @Override
        public long messageBytesMax() {
            return next.messageBytesMax();
        }
    }
}
