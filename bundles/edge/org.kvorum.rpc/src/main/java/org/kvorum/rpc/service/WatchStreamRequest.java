// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.kvorum.bytes.wire.WireReader.BYTES;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;

/**
 * A message of a client on a watch stream ({@code etcdserverpb.WatchRequest}). At most one of its parts is set.
 *
 * @param create the watch to create
 * @param cancel the id of the watch to cancel
 * @param progress whether the client asks for the current revision
 */
public record WatchStreamRequest(
        @Nullable WatchCreate create, @Nullable Long cancel, boolean progress) {
    /** Reads the message of this caller. */
    public static WatchStreamRequest decode(Bytes message, Caller caller) {
        int variant = 0;
        var body = Bytes.EMPTY;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1, BYTES + 2, BYTES + 3 -> {
                    if (variant != in.field()) {
                        // The last variant counts, but an earlier one must be valid too.
                        var _ = of(variant, body, caller);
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

    private static WatchStreamRequest of(int variant, Bytes body, Caller caller) {
        if (variant == 1) {
            return new WatchStreamRequest(WatchCreate.decode(body, caller), null, false);
        }
        if (variant == 2) {
            return new WatchStreamRequest(null, WireReader.findNumber(1, body), false);
        }
        WireReader.check(body);
        return new WatchStreamRequest(null, null, variant == 3);
    }
}
