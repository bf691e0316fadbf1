// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.spi.LockQueue;

/**
 * One {@code Observe} call.
 *
 * <pre>
 *   read --none--> wait for the first put below the prefix --+
 *    ^ \--found----------------------------------------------+--> send --> watch that key, sending every put
 *    +------------------------------- deleted <--------------------------------+
 * </pre>
 *
 * If a compaction has removed revisions while its watch was interrupted, it reads again.
 *
 * <p>The steps follow {@code Election.Observe} of etcd's package {@code concurrency}.
 */
final class Observer implements RequestStream, ResumingWatch.Listener {
    private final LocalClient client;
    private final ResponseStream responses;

    /** Orders all events. The fields below belong to it. */
    private final SerialExecutor serial = new SerialExecutor(Runnable::run);

    private Bytes name = Bytes.EMPTY;
    private boolean ended;
    private boolean following;

    /** Whether the leader must be read again when the client can take it. */
    private boolean waiting;

    private @Nullable ResumingWatch watch;

    Observer(LocalClient client, ResponseStream responses) {
        this.client = client;
        this.responses = responses;
    }

    @Override
    public void next(Bytes request) {
        serial.execute(() -> {
            try {
                name = NameLeaseValue.decode(request).name();
                poll();
            } catch (WireFormatException e) {
                ended = true;
                responses.fail(RpcException.of(e));
            }
        });
    }

    @Override
    public void cancelled() {
        serial.execute(() -> {
            ended = true;
            stopWatching();
        });
    }

    @Override
    public void ready() {
        serial.execute(() -> {
            if (waiting && !ended) {
                poll();
            } else if (watch != null) {
                watch.ready();
            }
        });
    }

    @Override
    public boolean isReady() {
        return responses.isReady();
    }

    @Override
    public boolean isReady(long bytes) {
        return responses.isReady(bytes);
    }

    private void poll() {
        waiting = false;
        stopWatching();
        var _ = client.keyValue()
                .get(LockQueue.first(name))
                .whenComplete((found, failure) -> serial.execute(() -> {
                    if (failure != null || ended) {
                        end();
                    } else if (found.entries().isEmpty()) {
                        following = false;
                        watch(LockQueue.keys(name), found.revision());
                    } else if (isReady(found.entries().get(0).value().length())) {
                        follow(found.entries().get(0), found.revision());
                    } else {
                        // Many observers read at once when a leader resigns. They must not all keep its successor.
                        waiting = true;
                    }
                }));
    }

    private void follow(KvEntry leader, long revision) {
        tell(leader, revision);
        following = true;
        watch(KeyRange.single(leader.key()), revision + 1);
    }

    private void watch(KeyRange keys, long startRevision) {
        stopWatching();
        watch = new ResumingWatch(
                        client.watches(),
                        ResumingWatch.request(keys, startRevision).toBytes(),
                        serial,
                        this)
                .start();
    }

    private void stopWatching() {
        if (watch != null) {
            watch.close();
        }
    }

    private void tell(KvEntry leader, long revision) {
        responses.send(
                client.header(revision).bytesPresent(2, Messages.encode(leader)).toBytes());
    }

    @Override
    public void received(WatchResponse response) {
        if (response.compactRevision() > 0 && watch != null && watch.isResumed()) {
            poll();
        } else if (response.canceled()) {
            end();
        }
        for (var event : response.events()) {
            if (following && event.isDelete()) {
                poll();
                return;
            }
            if (!following && !event.isDelete()) {
                follow(event.entry(), event.entry().modRevision());
                return;
            }
            if (following) {
                tell(event.entry(), response.revision());
            }
        }
    }

    @Override
    public void ended(KvorumException reason) {
        end();
    }

    /** As in etcd, the client does not learn the reason. */
    private void end() {
        if (!ended) {
            ended = true;
            stopWatching();
            responses.complete();
        }
    }
}
