// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.osgi.annotation.versioning.ProviderType;

/** One operation of a transaction ({@code etcdserverpb.RequestOp}). */
@ProviderType
public sealed interface RequestOp {
    /** Returns the request of this operation, or {@code null} if no variant is set. */
    @Nullable
    Command request();

    /** A read. */
    record Range(RangeRequest request) implements RequestOp {}

    /** A write. */
    record Put(PutRequest request) implements RequestOp {}

    /** A delete. */
    record DeleteRange(DeleteRangeRequest request) implements RequestOp {}

    /** A nested transaction. */
    record Txn(TxnRequest request) implements RequestOp {}

    /** An operation with no variant set, which etcd rejects. */
    record Unset() implements RequestOp {
        @Override
        public @Nullable Command request() {
            return null;
        }
    }

    /**
     * Reads the message.
     *
     * @param depth the number of transactions around it
     */
    static RequestOp decode(Bytes message, int depth) {
        int variant = 0;
        var body = Bytes.EMPTY;
        List<Bytes> nested = List.of();
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1, BYTES + 2, BYTES + 3, BYTES + 4 -> {
                    if (variant != in.field()) {
                        // The last variant counts, but an earlier one must be valid too.
                        var _ = variant == 0 ? null : of(variant, body, nested, depth);
                        variant = in.field();
                        body = Bytes.EMPTY;
                        nested = variant == 4 ? new ArrayList<>(1) : List.of();
                    }
                    if (variant == 4) {
                        nested.add(in.bytes());
                    } else {
                        body = in.merged(body);
                    }
                }
                default -> in.skip();
            }
        }
        return of(variant, body, nested, depth);
    }

    private static RequestOp of(int variant, Bytes body, List<Bytes> nested, int depth) {
        return switch (variant) {
            case 1 -> new Range(RangeRequest.decode(body));
            case 2 -> new Put(PutRequest.decode(body));
            case 3 -> new DeleteRange(DeleteRangeRequest.decode(body));
            case 4 -> new Txn(TxnRequest.decode(nested, depth + 1));
            default -> new Unset();
        };
    }

    /** Writes the fields of the message. */
    default void writeTo(WireWriter out) {
        switch (this) {
            case Range op -> out.message(1, op.request()::writeTo);
            case Put op -> out.message(2, op.request()::writeTo);
            case DeleteRange op -> out.message(3, op.request()::writeTo);
            case Txn op -> out.message(4, op.request()::writeTo);
            case Unset _ -> {}
        }
    }
}
