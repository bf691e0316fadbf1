// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.CompactionResponse;
import org.kvorum.proto.etcdserverpb.DefragmentRequest;
import org.kvorum.proto.etcdserverpb.DefragmentResponse;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.DeleteRangeResponse;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;

/** The keys that a check writes, below a prefix that is empty before and after. Not thread-safe. */
final class CheckKeys {
    /** The timeout for compaction and defragmentation, and for the deletion after an interrupt. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(30);

    private final Invocation call;
    private final String prefix;
    private final ByteString root;
    private final KeySpan span;
    private final ByteString value;
    private final byte[] rest;
    private final Duration deletion;
    private final RandomGenerator random;

    /**
     * Sizes in bytes.
     *
     * @param key the size of a key without the prefix
     * @param value the size of a value
     */
    record Sizes(int key, int value) {
        int sum() {
            return key + value;
        }
    }

    /**
     * Creates keys below {@code --prefix}.
     *
     * @param deletion the timeout for deleting them
     */
    CheckKeys(Invocation call, Sizes sizes, Duration deletion) {
        this.call = call;
        this.prefix = call.values().text("prefix");
        this.root = Utf8.bytes(prefix);
        this.span = KeySpan.below(root);
        this.value = ByteString.copyFrom(new byte[sizes.value()]);
        this.rest = new byte[sizes.key()];
        this.deletion = deletion;
        this.random = new SplittableRandom(call.nanoTime());
    }

    /** Fails if there are keys below the prefix. */
    void requireNone() {
        RangeResponse found = call.ask(
                ApiMethod.RANGE,
                RangeResponse.parser(),
                RangeRequest.newBuilder()
                        .setKey(span.key())
                        .setRangeEnd(span.end())
                        .setLimit(1)
                        .build());
        if (found.getKvsCount() > 0) {
            throw new CommandFailure(
                    CommandFailure.INVALID_INPUT,
                    "keys with the prefix " + GoQuote.quote(prefix)
                            + " exist: delete them, or choose another --prefix");
        }
    }

    /** Returns a request that writes another random key. */
    PutRequest next() {
        ByteBuffer.wrap(rest).putLong(random.nextLong());
        return PutRequest.newBuilder()
                .setKey(root.concat(ByteString.copyFrom(rest)))
                .setValue(value)
                .build();
    }

    /** Deletes all keys, then compacts and defragments if the flags ask for it. Does so after an interrupt as well. */
    void clear() {
        Duration time = call.stopped() ? AFTERWARDS : deletion;
        boolean interrupted = Thread.interrupted();
        try {
            var request = DeleteRangeRequest.newBuilder()
                    .setKey(span.key())
                    .setRangeEnd(span.end())
                    .build();
            var deleted = call.client()
                    .ask(time, CommandFailure.ERROR, "", ApiMethod.DELETE_RANGE, DeleteRangeResponse.parser(), request);
            if (call.values().is("auto-compact")) {
                compact(deleted.getHeader().getRevision());
            }
            if (call.values().is("auto-defrag")) {
                call.client().endpoints().forEach(this::defragment);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void compact(long revision) {
        call.output().print("Compacting with revision " + revision);
        var request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        call.client()
                .ask(AFTERWARDS, CommandFailure.ERROR, "", ApiMethod.COMPACT, CompactionResponse.parser(), request);
        call.output().print("Compacted with revision " + revision);
    }

    private void defragment(String endpoint) {
        call.output().print("Defragmenting " + GoQuote.quote(endpoint));
        call.client()
                .askOne(
                        endpoint,
                        AFTERWARDS,
                        ApiMethod.DEFRAGMENT,
                        DefragmentResponse.parser(),
                        DefragmentRequest.getDefaultInstance());
        call.output().print("Defragmented " + GoQuote.quote(endpoint));
    }
}
