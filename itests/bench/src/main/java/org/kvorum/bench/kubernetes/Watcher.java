// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Http2Connection;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;
import org.kvorum.bench.load.Listing;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Wire;
import org.kvorum.bench.load.WireReader;

/** The watch of one API server on one resource. It checks the order of the events. Belongs to the event loop. */
final class Watcher extends Call {

    private record Waiter(long revision, CompletableFuture<Void> reached) {}

    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Run run;
    private final Resource resource;
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final WireReader response = new WireReader();
    private final WireReader event = new WireReader();
    private final WireReader pair = new WireReader();
    private @Nullable Http2Connection connection;
    private long revision;
    private boolean asking;

    Watcher(Run run, Resource resource) {
        this.run = run;
        this.resource = resource;
    }

    /** Watches the changes after a revision; completes when the server has confirmed that. */
    CompletableFuture<Void> start(Link link, long after) {
        revision = after;
        ByteBuf create = Unpooled.buffer();
        Wire.bytes(create, 1, resource.prefix().getBytes(StandardCharsets.US_ASCII));
        Wire.bytes(create, 2, Listing.end(resource.prefix()));
        Wire.number(create, 3, after + 1);
        Wire.number(create, 4, 1); // progress_notify
        Wire.number(create, 6, 1); // prev_kv
        link.whenUp(up -> {
            connection = up;
            up.open(this, Method.WATCH);
            send(out -> Wire.bytes(out, 1, ByteBufUtil.getBytes(create)));
        });
        return created;
    }

    void stop() {
        Http2Connection open = connection;
        connection = null;
        waiters.clear();
        if (open != null) {
            open.cancel(this);
            open.flush();
        }
    }

    /** Completes when the watch has reached a revision. Until then, it requests progress every 100 ms. */
    CompletableFuture<Void> reach(long wanted) {
        if (revision >= wanted) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(wanted, new CompletableFuture<>());
        waiters.add(waiter);
        requestProgress();
        if (!asking) {
            askAgainLater();
        }
        return waiter.reached;
    }

    private void askAgainLater() {
        asking = true;
        run.at(Ticks.nanos() + PROGRESS_NANOS, () -> {
            asking = false;
            if (!waiters.isEmpty()) {
                requestProgress();
                askAgainLater();
            }
        });
    }

    private void requestProgress() {
        send(out -> Wire.head(out, 3, 0));
    }

    private void send(Payload request) {
        if (connection != null) {
            connection.send(this, request, false);
            connection.flush();
        }
    }

    @Override
    protected void onMessage(ByteBuf in, int offset, int length) {
        try {
            read(response.reset(in, offset, length));
        } catch (RuntimeException wrong) {
            run.fail(wrong);
        }
        while (!waiters.isEmpty() && waiters.get(0).revision <= revision) {
            waiters.remove(0).reached.complete(null);
        }
    }

    private void read(WireReader message) {
        long progress = 0;
        boolean isProgress = true;
        while (message.next()) {
            switch (message.field()) {
                case 1 -> progress = Txns.revision(message);
                case 3 -> {
                    isProgress = false;
                    created.complete(null);
                }
                case 4 -> {
                    isProgress = false;
                    run.fail(new IOException("the server has cancelled the watch of " + resource.prefix()));
                }
                case 11 -> {
                    isProgress = false;
                    readEvent(event.enter(message));
                }
                default -> {
                    // the stream has only one watch
                }
            }
        }
        if (isProgress) {
            revision = Math.max(revision, progress);
        }
    }

    private void readEvent(WireReader fields) {
        ByteBuffer key = ByteBuffer.allocate(0);
        ByteBuffer value = key;
        long modRevision = 0;
        long previous = 0;
        while (fields.next()) {
            if (fields.field() == 2) { // kv
                pair.enter(fields);
                key = pair.find(1) ? pair.content() : key;
                modRevision = pair.findNumber(3);
                value = pair.find(5) ? pair.content() : value;
            } else if (fields.field() == 3) { // prev_kv
                previous = pair.enter(fields).findNumber(3);
            }
        }
        if (resource == Resource.EVENTS && !value.hasRemaining()) {
            return; // its lease has expired
        }
        if (modRevision <= revision) {
            throw new IllegalStateException("an event of revision " + modRevision + " came after " + revision);
        }
        revision = modRevision;
        run.ledger.seen(modRevision, Ledger.digest(key, value, previous), Ticks.nanos());
    }

    @Override
    protected void onClosed(int grpcStatus, String message) {
        if (connection != null) {
            run.fail(new IOException("a watch has ended, " + GrpcStatus.name(grpcStatus) + ": " + message));
        }
    }
}
