// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local.queue;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.command.KeyRange;
import org.kvorum.command.KeyValue;

/**
 * One wait in a queue. It watches only the place directly before its own, so that a key that is deleted wakes one
 * waiter and not all of them. That waiter looks again, because the place before may have been given up early. It also
 * looks again after the hub has ended the watch.
 */
final class Turn {
    private final Member member;
    private final Supplier<Caller> caller;
    private final LockQueue queue;
    private final Place place;
    private final CompletableFuture<Void> come = new CompletableFuture<>();

    /** Guarded by this. */
    private @Nullable Inlet inlet;

    Turn(Member member, Supplier<Caller> caller, LockQueue queue, Place place) {
        this.member = member;
        this.caller = caller;
        this.queue = queue;
        this.place = place;
    }

    CompletableFuture<Void> begin() {
        var unused = come.whenComplete((done, failure) -> leave());
        look();
        return come;
    }

    private void look() {
        var unused = queue.before(place).thenAccept(this::found).whenComplete((done, failure) -> {
            if (failure != null) {
                come.completeExceptionally(failure);
            }
        });
    }

    private void found(RangeResult.Rows before) {
        if (before.kvs().isEmpty()) {
            come.complete(null);
        } else {
            follow(before);
        }
    }

    private synchronized void follow(RangeResult.Rows found) {
        if (!come.isDone()) {
            inlet = new Inlet();
            var key = KeyValue.decode(found.kvs().get(0)).key();
            inlet.open(WatchCreate.of(KeyRange.single(key), found.revision(), caller.get()));
        }
    }

    private void lookAgain(Inlet from) {
        if (leave(from)) {
            look();
        }
    }

    private synchronized void leave() {
        if (inlet != null) {
            inlet.close();
            inlet = null;
        }
    }

    /** Returns whether this stream was the current one. Messages of earlier streams are ignored. */
    private synchronized boolean leave(Inlet from) {
        if (inlet != from) {
            return false;
        }
        leave();
        return true;
    }

    /** The receiving end of one stream of one hub. */
    private final class Inlet implements WatchSink {
        private @Nullable WatchStream stream;

        void open(WatchCreate request) {
            stream = member.keys().watches().open(this);
            stream.create(request);
        }

        void close() {
            if (stream != null) {
                stream.close();
            }
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(WatchMessage message) {
            if (message.canceled()) {
                if (leave(this)) {
                    come.completeExceptionally(
                            message.compactRevision() > 0
                                    ? new RequestException(ErrorCode.COMPACTED)
                                    : new IllegalStateException(message.cancelReason()));
                }
            } else if (message.events().stream().anyMatch(event -> event.event().delete())) {
                lookAgain(this);
            }
        }

        @Override
        public void ended() {
            member.keys().watches().whenOpen(() -> lookAgain(this));
        }
    }
}
