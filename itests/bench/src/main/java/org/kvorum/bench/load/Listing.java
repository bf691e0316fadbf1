// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;

/** A read of all keys with a prefix. It checks that it gets as many keys as the server has counted. Used once. */
public final class Listing {

    private static final int PAGE_KEYS = 500;

    private final Link link;
    private final byte[] end;
    private byte[] from;
    private long revision;
    private long keys;
    private long count;
    private boolean more;

    public Listing(Link link, String prefix) {
        this.link = link;
        this.from = prefix.getBytes(StandardCharsets.US_ASCII);
        this.end = end(prefix);
    }

    /** Returns the end of the interval of a prefix. */
    public static byte[] end(String prefix) {
        byte[] end = prefix.getBytes(StandardCharsets.US_ASCII);
        end[end.length - 1]++;
        return end;
    }

    /** Returns the revision at which the keys were read. */
    public long revision() {
        return revision;
    }

    /** Returns the number of keys that were received. */
    public long keys() {
        return keys;
    }

    public CompletableFuture<Listing> byStream() {
        return Exchange.start(link, Method.RANGE_STREAM, this::write, response -> {
                    if (response.find(1)) { // range_response
                        read(response.enter(response));
                    }
                })
                .thenApply(done -> checked(count));
    }

    public CompletableFuture<Listing> whole() {
        return range(3, 0).thenApply(done -> checked(count)); // no limit
    }

    /** Returns the number of keys that the member has without asking the leader, as soon as it serves. */
    public CompletableFuture<Long> localCount() {
        Payload request = out -> {
            write(out);
            Wire.number(out, 7, 1); // serializable
            Wire.number(out, 9, 1); // count_only
        };
        var local = new AtomicLong();
        return Exchange.untilOk(link, Method.RANGE, request, response -> local.set(response.findNumber(4)))
                .thenApply(_ -> local.get());
    }

    public CompletableFuture<Listing> keysOnly() {
        return range(8, 1).thenApply(done -> checked(count)); // keys_only
    }

    public CompletableFuture<Listing> byPages() {
        return nextPage().thenCompose(first -> otherPages(count));
    }

    private CompletableFuture<Void> nextPage() {
        return range(3, PAGE_KEYS); // limit
    }

    private CompletableFuture<Listing> otherPages(long total) {
        return more
                ? nextPage().thenCompose(done -> otherPages(total))
                : CompletableFuture.completedFuture(checked(total));
    }

    private CompletableFuture<Void> range(int field, long value) {
        Payload request = out -> {
            write(out);
            Wire.number(out, field, value);
        };
        return Exchange.start(link, Method.RANGE, request, this::read);
    }

    private void write(ByteBuf out) {
        Wire.bytes(out, 1, from);
        Wire.bytes(out, 2, end);
        Wire.number(out, 4, revision);
    }

    private void read(WireReader response) {
        WireReader last = new WireReader();
        more = false;
        while (response.next()) {
            switch (response.field()) {
                case 1 ->
                    revision = revision == 0 ? new WireReader().enter(response).findNumber(3) : revision;
                case 2 -> {
                    keys++;
                    last.enter(response);
                }
                case 3 -> more = response.number() != 0;
                case 4 -> count = response.number();
                default -> {
                    // a RangeResponse has no other fields
                }
            }
        }
        if (last.find(1)) {
            from = new byte[last.length() + 1];
            last.content().get(from, 0, last.length());
        }
    }

    private Listing checked(long expected) {
        if (keys != expected) {
            throw new IllegalStateException("a list has " + keys + " keys, but its count is " + expected);
        }
        return this;
    }
}
