// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;

/**
 * The additions to etcd's protocol that resume the transfer of a snapshot.
 *
 * <ol>
 *   <li>Each {@code POST /raft/snapshot} names its transfer in the header {@value #TRANSFER}. etcd ignores it.
 *   <li>After an interruption, the sender requests {@code GET} {@value #PATH} with that header. The response has the
 *       number of received bytes of the database in the header {@value #OFFSET}. etcd responds with 404, as does a
 *       member that has nothing of that transfer; the transfer has then failed.
 *   <li>The sender repeats the {@code POST} with both headers. Its body has the same message, the database from the
 *       offset on, and the CRC-32C of the whole database, big-endian.
 * </ol>
 */
public final class ResumeMessage {
    public static final String PATH = "/kvorum/transfer";
    public static final String TRANSFER = "X-Kvorum-Transfer";
    public static final String OFFSET = "X-Kvorum-Offset";
    public static final int CHECKSUM_BYTES = Integer.BYTES;

    private ResumeMessage() {}

    /** Writes the id of a transfer. */
    public static void setTransfer(HttpHeaders headers, long id) {
        headers.set(TRANSFER, Long.toHexString(id));
    }

    /** Returns the id of a transfer; empty if it is missing or malformed. */
    public static Optional<Long> transfer(HttpHeaders headers) {
        return PeerHeaders.id(headers.get(TRANSFER));
    }

    /** Writes an offset. */
    public static void setOffset(HttpHeaders headers, long offset) {
        headers.set(OFFSET, Long.toHexString(offset));
    }

    /** Returns the offset; empty if it is missing, malformed or negative. */
    public static Optional<Long> offset(HttpHeaders headers) {
        return PeerHeaders.id(headers.get(OFFSET)).filter(offset -> 0 <= offset);
    }
}
