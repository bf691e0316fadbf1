// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.mirror;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * Copies the keys below a prefix to another cluster, as of one revision, then replays every later change there. All
 * changes of one revision are written in one transaction, or in several if there are too many. Not thread-safe, except
 * for {@link #total()}.
 */
final class Mirror {
    private static final long PAGE = 1000;
    private static final ByteString NEXT = KeySpan.ZERO;

    private final BlockingClient source;
    private final BlockingClient destination;
    private final ByteString replacement;
    private final int prefixBytes;
    private final KeySpan span;
    private final int opsMax;
    private final AtomicLong total = new AtomicLong();

    /**
     * Creates a mirror.
     *
     * @param replacement replaces the prefix in the other cluster
     * @param opsMax the largest number of operations in a transaction
     */
    Mirror(BlockingClient source, BlockingClient destination, ByteString prefix, ByteString replacement, int opsMax) {
        this.source = source;
        this.destination = destination;
        this.replacement = replacement;
        this.prefixBytes = prefix.size();
        this.span = KeySpan.below(prefix);
        this.opsMax = opsMax;
    }

    /** Returns the number of keys written or deleted. */
    long total() {
        return total.get();
    }

    /**
     * Mirrors until the command is stopped.
     *
     * @param revision the first one to follow; if it is 0 or 1, all keys are copied first
     * @throws CommandFailure if one of the clusters rejects a request
     */
    void run(Invocation call, long revision) {
        follow(call, revision > 1 ? revision : copy() + 1);
    }

    /** Copies all keys and returns the revision at which they were read. */
    private long copy() {
        long revision = 0;
        ByteString from = span.key();
        while (true) {
            RangeResponse page = source.askPatiently(
                    CommandFailure.ERROR,
                    ApiMethod.RANGE,
                    RangeResponse.parser(),
                    RangeRequest.newBuilder()
                            .setKey(from)
                            .setRangeEnd(span.end())
                            .setRevision(revision)
                            .setLimit(PAGE)
                            .build());
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            page.getKvsList().forEach(this::put);
            if (!page.getMore()) {
                return revision;
            }
            from = page.getKvs(page.getKvsCount() - 1).getKey().concat(NEXT);
        }
    }

    private void put(KeyValue pair) {
        write(ApiMethod.PUT, PutResponse.parser(), copyOf(pair).build(), 1);
    }

    private void follow(Invocation call, long revision) {
        var request = WatchCreateRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setStartRevision(revision)
                .build();
        try (var stream = call.client().watch(request)) {
            for (Optional<WatchResponse> next = stream.next(); next.isPresent(); next = stream.next()) {
                if (next.get().getCanceled()) {
                    throw new CommandFailure(CommandFailure.ERROR, BlockingWatch.reason(next.get()));
                }
                apply(next.get().getEventsList());
            }
        }
    }

    /** Replays the events of several revisions; the list contains all events of each. */
    private void apply(List<Event> events) {
        List<RequestOp> ops = new ArrayList<>();
        long revision = 0;
        for (Event event : events) {
            boolean more = event.getKv().getModRevision() == revision && ops.size() < opsMax;
            if (!more && !ops.isEmpty()) {
                commit(ops);
                ops.clear();
            }
            revision = event.getKv().getModRevision();
            ops.add(op(event));
        }
        if (!ops.isEmpty()) {
            commit(ops);
        }
    }

    private RequestOp op(Event event) {
        if (event.getType() == Event.EventType.DELETE) {
            return RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(renamed(event.getKv())))
                    .build();
        }
        return RequestOp.newBuilder().setRequestPut(copyOf(event.getKv())).build();
    }

    private PutRequest.Builder copyOf(KeyValue pair) {
        return PutRequest.newBuilder().setKey(renamed(pair)).setValue(pair.getValue());
    }

    private void commit(List<RequestOp> ops) {
        write(
                ApiMethod.TXN,
                TxnResponse.parser(),
                TxnRequest.newBuilder().addAllSuccess(ops).build(),
                ops.size());
    }

    private void write(ApiMethod method, Parser<?> parser, MessageLite request, int keys) {
        destination.askPatiently(CommandFailure.ERROR, method, parser, request);
        total.addAndGet(keys);
    }

    private ByteString renamed(KeyValue pair) {
        return replacement.concat(pair.getKey().substring(prefixBytes));
    }
}
