// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.kvorum.bytes.WireReader.BYTES;
import static org.kvorum.bytes.WireReader.VARINT;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.command.KeyRange;

/**
 * A message of a client on a watch stream ({@code etcdserverpb.WatchRequest}). At most one of its parts is set.
 *
 * @param create the watch to create
 * @param cancel the id of the watch to cancel
 * @param progress whether the client asks for the current revision
 */
public record WatchRequest(
        @Nullable WatchCreate create, @Nullable Long cancel, boolean progress) {
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;

    /** Reads the message of this caller. */
    public static WatchRequest decode(Bytes message, Caller caller) {
        int variant = 0;
        var body = Bytes.EMPTY;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1, BYTES + 2, BYTES + 3 -> {
                    if (variant != in.field()) {
                        // The last variant counts, but an earlier one must be valid too.
                        var unused = of(variant, body, caller);
                        variant = in.field();
                        body = Bytes.EMPTY;
                    }
                    body = in.merged(body);
                }
                default -> in.skip();
            }
        }
        return of(variant, body, caller);
    }

    private static WatchRequest of(int variant, Bytes body, Caller caller) {
        if (variant == 1) {
            return new WatchRequest(decodeCreate(body, caller), null, false);
        }
        if (variant == 2) {
            return new WatchRequest(null, WireReader.findNumber(1, body), false);
        }
        WireReader.check(body);
        return new WatchRequest(null, null, variant == 3);
    }

    private static WatchCreate decodeCreate(Bytes message, Caller caller) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        long startRevision = 0;
        boolean progressNotify = false;
        var filters = new boolean[2];
        boolean prevKv = false;
        long watchId = 0;
        boolean fragment = false;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case BYTES + 2 -> rangeEnd = in.bytes();
                case VARINT + 3 -> startRevision = in.varint();
                case VARINT + 4 -> progressNotify = in.bool();
                case VARINT + 5, BYTES + 5 ->
                    in.varints(filter -> {
                        filters[NO_PUT] |= (int) filter == NO_PUT;
                        filters[NO_DELETE] |= (int) filter == NO_DELETE;
                    });
                case VARINT + 6 -> prevKv = in.bool();
                case VARINT + 7 -> watchId = in.varint();
                case VARINT + 8 -> fragment = in.bool();
                default -> in.skip();
            }
        }
        return new WatchCreate(
                new KeyRange(key, rangeEnd),
                startRevision,
                progressNotify,
                filters[NO_PUT],
                filters[NO_DELETE],
                prevKv,
                watchId,
                fragment,
                caller);
    }
}
