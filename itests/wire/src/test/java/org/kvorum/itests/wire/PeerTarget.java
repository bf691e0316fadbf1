// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.transport.codec.StreamKind;
import org.kvorum.transport.net.LeaseMessages;

/**
 * Messages of peers: both kinds of streams, single messages with the commands in their entries, and the messages about
 * leases.
 */
final class PeerTarget implements FuzzTarget {
    private static final int APPEND_STREAM = 0, MESSAGE_STREAM = 1, MESSAGE = 2, COMMAND = 3, OTHERS = 4;

    private static final List<Function<Bytes, Object>> OTHER_DECODERS = List.of(
            LeaseMessages::readRenewal,
            LeaseMessages::readRenewed,
            LeaseMessages::readInternal,
            LeaseMessages::readAlive,
            RaftCodec::decodeConfChange,
            RaftCodec::decodeConfState);

    private static int kind(FuzzInput in) {
        return in.u8() % (OTHERS + OTHER_DECODERS.size());
    }

    @Override
    public void run(byte[] input) {
        var in = new FuzzInput(input);
        int kind = kind(in);
        try {
            switch (kind) {
                case APPEND_STREAM, MESSAGE_STREAM -> {
                    var decoder = (kind == APPEND_STREAM ? StreamKind.APPEND : StreamKind.MESSAGE).newDecoder(1, 2);
                    in.inPieces(piece -> decoder.decode(piece, PeerTarget::check));
                }
                case MESSAGE -> check(RaftCodec.decodeMessage(Bytes.wrap(in.rest())));
                case COMMAND -> Objects.requireNonNull(Envelope.decode(Bytes.wrap(in.rest())));
                default ->
                    Objects.requireNonNull(OTHER_DECODERS.get(kind - OTHERS).apply(Bytes.wrap(in.rest())));
            }
        } catch (WireFormatException e) {
            // the documented refusal
        }
    }

    /** A member forwards some messages, so the next member must understand the same. */
    private static void check(Message message) {
        try {
            var again = RaftCodec.decodeMessage(RaftCodec.encode(message));
            if (!again.equals(message)) {
                throw new AssertionError(message + " has become " + again);
            }
        } catch (WireFormatException e) {
            throw new AssertionError(message + " is accepted, but its encoding is not", e);
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // A stream believes the length of its last frame up to 1 MiB.
        return (kind(new FuzzInput(input)) <= MESSAGE_STREAM ? 1 << 20 : 0) + (32 << 10) + 256L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var put = Bytes.wrap(HexFormat.of().parseHex("22060a016b120176a206020801"));
        var seeds = new ArrayList<byte[]>();
        seeds.add(FuzzInput.of(put.toByteArray(), COMMAND));
        for (var kind : StreamKind.values()) {
            var encoder = kind.newEncoder();
            var out = Unpooled.buffer();
            for (int index = 1; index <= 2; index++) {
                var append = new Message.Append(1, 2, 3, index, 3, List.of(Entry.normal(3, index + 1, put)), index);
                encoder.encode(append, out);
                encoder.heartbeat(out);
                seeds.add(FuzzInput.of(RaftCodec.encode(append).toByteArray(), MESSAGE));
            }
            seeds.add(FuzzInput.of(
                    ByteBufUtil.getBytes(out), kind == StreamKind.APPEND ? APPEND_STREAM : MESSAGE_STREAM, 0));
        }
        return seeds;
    }
}
