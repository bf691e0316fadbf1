// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import java.util.Objects;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * The data of a normal log entry ({@code etcdserverpb.InternalRaftRequest}): a request and its user.
 *
 * @param requestId identifies the waiting caller on the member that proposed the request
 * @param username the authenticated user, empty for none
 * @param authRevision the auth revision at the time of the proposal
 * @param command the request
 */
public record Envelope(long requestId, String username, long authRevision, Command command) {
    private static final int HEADER = 100;

    /** The tags of an envelope without a user and a trace, and the length of its header. */
    private static final int TAGS_BYTES = 6;

    /**
     * An additional field with the context of a trace. etcd ignores it. It is always the last one, so that
     * {@link #trace} finds it without decoding the rest.
     */
    private static final int TRACE = 2000;

    /** An additional field with the time of the proposal, for the backup. etcd ignores it. */
    private static final int PROPOSED = 1999;

    private static final int PROPOSED_TAG_BYTES = 2;
    private static final int TRACE_BYTES = 25;
    /** The tag and the length of the field. */
    private static final Bytes TRACE_BEGIN = Bytes.of((byte) 0x82, (byte) 0x7d, (byte) TRACE_BYTES);

    /**
     * The requests in the order in which etcd looks for them. If an envelope contains several, the first of this order
     * counts.
     */
    private static final int[] PRECEDENCE = {
        2, 1300, 1301, 1302, 9900, 3, 4, 5, 6, 7, 8, 9, 11, 10, 1012, 1000, 1011, 1013, 1100, 1101, 1103, 1104, 1102,
        1105, 1200, 1203, 1202, 1204, 1201, 1106, 1107
    };

    /** Returns the canonical encoding. */
    public Bytes encode() {
        return encode(0, Bytes.EMPTY);
    }

    /**
     * Returns the canonical encoding, followed by a time and the context of a trace.
     *
     * @param proposedMillis the time of the proposal, since 1970; 0 for none
     * @param trace 25 bytes, or nothing
     */
    public Bytes encode(long proposedMillis, Bytes trace) {
        assert trace.isEmpty() || trace.length() == TRACE_BYTES;
        var user = Bytes.utf8(username);
        int field = command.field();
        int size = WireWriter.sizeOf(command::writeTo);
        // Almost the exact size, with space for one more number, which the writer reserves: a larger array would be
        // copied at the end.
        var out = new WireWriter(TAGS_BYTES
                + WireWriter.varintSize(size)
                + size
                + WireWriter.varintSize(requestId)
                + user.length()
                + WireWriter.varintSize(authRevision)
                + (proposedMillis == 0 ? 0 : PROPOSED_TAG_BYTES + WireWriter.varintSize(proposedMillis))
                + trace.length()
                + WireWriter.VARINT_BYTES_MAX);
        if (field < HEADER) {
            command.writeTo(out.beginMessage(field, size));
        }
        out.message(HEADER, header -> header.varint(1, requestId).bytes(2, user).varint(3, authRevision));
        if (field > HEADER) {
            command.writeTo(out.beginMessage(field, size));
        }
        return out.varint(PROPOSED, proposedMillis).bytes(TRACE, trace).toBytes();
    }

    /** Returns the time of the proposal in an encoded envelope, in milliseconds since 1970; 0 if it has none. */
    public static long proposedMillis(Bytes message) {
        for (var in = new WireReader(message); in.next(); in.skip()) {
            if (in.tag() == VARINT + PROPOSED) {
                return in.varint();
            }
        }
        return 0;
    }

    /**
     * Returns an encoded envelope without the token of a login. A login stores nothing, so it becomes one that fails,
     * with the same request id.
     */
    public static Bytes withoutToken(Bytes message) {
        var nobody = new AuthCommand.Authenticate("", "");
        for (var in = new WireReader(message); in.next(); in.skip()) {
            if (in.tag() == BYTES + nobody.field()) {
                var envelope = decode(message);
                var command = envelope.command instanceof AuthCommand.Authenticate ? nobody : envelope.command;
                return new Envelope(envelope.requestId, envelope.username, envelope.authRevision, command).encode();
            }
        }
        return message;
    }

    /** Returns the context of the trace of an encoded envelope; empty if it has none. */
    public static Bytes trace(Bytes message) {
        int at = message.length() - TRACE_BYTES;
        int begin = at - TRACE_BEGIN.length();
        return begin >= 0 && message.slice(begin, at).equals(TRACE_BEGIN)
                ? message.slice(at, message.length())
                : Bytes.EMPTY;
    }

    /** Decodes an envelope, or the bare {@link LegacyRequest} that etcd 3.5 writes without an envelope. */
    public static Envelope decode(Bytes message) {
        try {
            return decodeEnvelope(message);
        } catch (WireFormatException e) {
            // The method and the path of a bare request are not messages, as the same fields of an envelope must be.
            var legacy = LegacyRequest.decode(message);
            if (!legacy.hasKnownMethod()) {
                throw e;
            }
            return new Envelope(legacy.requestId(), "", 0, legacy);
        }
    }

    private static Envelope decodeEnvelope(Bytes message) {
        long requestId = 0;
        long headerId = 0;
        String username = "";
        long authRevision = 0;
        int rank = PRECEDENCE.length;
        Bytes body = null;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + 1 -> requestId = in.varint();
                case BYTES + HEADER -> {
                    var header = new WireReader(in.bytes());
                    while (header.next()) {
                        switch (header.tag()) {
                            case VARINT + 1 -> headerId = header.varint();
                            case BYTES + 2 -> username = header.string();
                            case VARINT + 3 -> authRevision = header.varint();
                            default -> header.skip();
                        }
                    }
                }
                default -> {
                    int found = rank(in.tag());
                    if (found == PRECEDENCE.length) {
                        in.skip();
                    } else if (found == rank) {
                        body = in.merged(body);
                    } else if (rank < found) {
                        var _ = decodeCommand(in.field(), in.bytes());
                    } else {
                        if (body != null) {
                            var _ = decodeCommand(PRECEDENCE[rank], body);
                        }
                        rank = found;
                        body = in.bytes();
                    }
                }
            }
        }
        var command = body == null ? new OtherCommand(0) : decodeCommand(PRECEDENCE[rank], body);
        if (requestId == 0) {
            requestId = headerId == 0 && command instanceof LegacyRequest legacy ? legacy.requestId() : headerId;
        }
        return new Envelope(requestId, username, authRevision, command);
    }

    private static int rank(int tag) {
        int rank = 0;
        while (rank < PRECEDENCE.length && BYTES + PRECEDENCE[rank] != tag) {
            rank++;
        }
        return rank;
    }

    private static Command decodeCommand(int field, Bytes body) {
        return switch (field) {
            case 2 -> LegacyRequest.decode(body);
            case 3 -> RangeRequest.decode(body);
            case 4 -> PutRequest.decode(body);
            case 5 -> DeleteRangeRequest.decode(body);
            case 6 -> TxnRequest.decode(body);
            case 7 -> CompactionRequest.decode(body);
            case 8 -> LeaseGrantRequest.decode(body);
            case 9 -> LeaseRevokeRequest.decode(body);
            case 10 -> AlarmRequest.decode(body);
            case 11 -> LeaseCheckpointRequest.decode(body);
            case 1300 -> ClusterVersionSet.decode(body);
            case 1301 -> ClusterMemberAttrSet.decode(body);
            case 1302 -> DowngradeInfoSet.decode(body);
            case 1102, 1202, 9900 -> {
                var _ = WireReader.findText(1, body);
                yield new OtherCommand(field);
            }
            case 1013, 1106, 1107 -> {
                WireReader.check(body);
                yield new OtherCommand(field);
            }
            default -> Objects.requireNonNull(AuthCommand.decode(field, body));
        };
    }
}
