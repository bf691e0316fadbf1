// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.InboundMessage;

/**
 * Messages of gRPC, from the frames to the real services. The input chooses a method, and is then one message, that
 * message with gzip, or the bytes of the whole stream with their prefixes.
 */
final class GrpcTarget implements FuzzTarget {
    private static final int MESSAGE = 0, COMPRESSED = 1, STREAM = 2;
    private static final int MESSAGE_BYTES_MAX = 8192;

    private final Calls calls = new Calls();
    private final List<RpcMethod> methods = calls.services().stream()
            .flatMap(service -> service.methods().stream())
            .toList();

    @Override
    public void run(byte[] input) throws IOException {
        var in = new FuzzInput(input);
        var method = methods.get(in.u8() % methods.size());
        int kind = in.u8() % (STREAM + 1);
        var limits = new GrpcLimits(MESSAGE_BYTES_MAX, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        try (var connection = FramesTarget.connect(call -> new Served(call, method), limits)) {
            var head = FramesTarget.CALL + "000d" + FramesTarget.hex("grpc-encoding") + "04" + FramesTarget.hex("gzip");
            connection.send(FramesTarget.frame(
                    FramesTarget.HEADERS,
                    FramesTarget.END_HEADERS,
                    1,
                    HexFormat.of().parseHex(head)));
            Consumer<ByteBuf> data =
                    piece -> connection.send(FramesTarget.frame(FramesTarget.DATA, 0, 1, ByteBufUtil.getBytes(piece)));
            if (kind == STREAM) {
                in.inPieces(data);
            } else {
                data.accept(prefixed(kind, in.rest()));
            }
        }
    }

    private static ByteBuf prefixed(int kind, byte[] message) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = kind == COMPRESSED ? new GZIPOutputStream(bytes) : bytes) {
            out.write(message);
        }
        return Unpooled.buffer().writeByte(kind).writeInt(bytes.size()).writeBytes(bytes.toByteArray());
    }

    private final class Served extends FramesTarget.Echo {
        private final RpcMethod method;

        Served(CallTransport call, RpcMethod method) {
            super(call);
            this.method = method;
        }

        @Override
        public void onMessage(InboundMessage request) {
            if (request.refusal() == null) {
                try {
                    var unused = calls.after(method, request.message());
                } catch (WireFormatException e) {
                    // the documented refusal
                }
            }
            super.onMessage(request);
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // Five bytes are a whole call, of which the test makes a text. A compressed stream may contain a message of the
        // largest size.
        boolean stream = input.length > 1 && (input[1] & 0xff) % (STREAM + 1) == STREAM;
        return (256 << 10) + (stream ? 16_384L : 2048L) * input.length;
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        var seeds = new ArrayList<byte[]>();
        var put = HexFormat.of().parseHex("0a016b120176");
        var txn = HexFormat.of().parseHex("0a031a016b" + "120812060a016b120176" + "1a0922071205" + "1a030a016b");
        for (int method = 0; method < methods.size(); method++) {
            seeds.add(FuzzInput.of(methods.get(method).name().equals("Txn") ? txn : put, method, MESSAGE));
        }
        seeds.add(FuzzInput.of(ByteBufUtil.getBytes(prefixed(COMPRESSED, put)), 0, STREAM, 3));
        return seeds;
    }
}
