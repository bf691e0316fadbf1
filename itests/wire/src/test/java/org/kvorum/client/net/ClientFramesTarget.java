// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Hpack;
import org.kvorum.itests.wire.FuzzInput;
import org.kvorum.itests.wire.FuzzTarget;
import org.kvorum.tls.TlsFiles;

/**
 * What a server sends to a connection of the client that has three calls. The input is either the bytes on the wire, or
 * a list of frames with headers of four bytes. Each call must end exactly once, and not because of a bug.
 */
public final class ClientFramesTarget implements FuzzTarget {
    private static final Scheduler SCHEDULER = Scheduler.system();
    private static final ConnectionOptions OPTIONS = new ConnectionOptions(
            ConnectionOptions.tls(TlsFiles.NONE, "", false),
            false,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            false,
            Integer.MAX_VALUE);

    @Override
    public void run(byte[] input) {
        var socket = socket(onTheWire(new FuzzInput(input)));
        Connection connection;
        try {
            connection = new Connection(Endpoint.parse("server:1"), socket, socket, OPTIONS, SCHEDULER, false);
        } catch (IOException refused) {
            return;
        }
        var calls = new ArrayList<Call>();
        for (var method : List.of(ApiMethod.PUT, ApiMethod.WATCH, ApiMethod.LEASE_KEEP_ALIVE)) {
            var call = new Call();
            calls.add(call);
            connection.open(method.path(), Map.of(), call).next(Bytes.utf8("request"));
        }
        connection.run();
        assertThat(connection.closed()).isDone();
        for (var call : calls) {
            assertThat(call.ends).singleElement().asString().doesNotStartWith("java.");
        }
    }

    private static byte[] onTheWire(FuzzInput in) {
        if (in.u8() % 2 != 0) {
            return in.rest();
        }
        var out = new FrameOutput(64);
        out.frame(0, Frames.SETTINGS, 0, 0);
        while (in.hasMore()) {
            int start = out.beginFrame();
            int type = in.u8() % 11;
            int flags = in.u8();
            int stream = in.u8() % 8;
            var content = in.take(in.u8());
            out.bytes(content, 0, content.length);
            out.endFrame(start, type, flags, stream);
        }
        return Arrays.copyOf(out.array(), out.length());
    }

    private static Socket socket(byte[] received) {
        return new Socket() {
            @Override
            public InputStream getInputStream() {
                return new ByteArrayInputStream(received);
            }

            @Override
            public OutputStream getOutputStream() {
                return OutputStream.nullOutputStream();
            }
        };
    }

    private static final class Call implements ResponseStream {
        private final List<String> ends = new ArrayList<>();

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {
            assertThat(ends).isEmpty();
        }

        @Override
        public void complete() {
            ends.add("complete");
        }

        @Override
        public void fail(RpcException error) {
            ends.add(error.text());
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // One byte of a header block can stand for a field of the table.
        return (512 << 10) + 1024L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var head = headers(Frames.END_HEADERS, ":status", "200", "content-type", "application/grpc");
        int last = Frames.END_HEADERS | Frames.END_STREAM;
        return Stream.of(
                        head + step(Frames.DATA, 0, 1, "000000000161") + headers(last, "grpc-status", "0"),
                        head + step(Frames.DATA, Frames.PADDED, 1, "01007ffffff06100"),
                        headers(0, "grpc-status", "14", "grpc-message", "%C3%A4")
                                + step(Frames.CONTINUATION, Frames.END_HEADERS, 1, "88"),
                        headers(last, "grpc-status", "99") + step(Frames.RST_STREAM, 0, 3, "00000007"),
                        step(Frames.SETTINGS, 0, 0, "000300000001" + "000400000002")
                                + step(Frames.WINDOW_UPDATE, 0, 1, "00000002")
                                + step(Frames.PING, 0, 0, "00".repeat(8))
                                + step(Frames.GOAWAY, 0, 0, "00000001" + "00000000"))
                .map(steps -> HexFormat.of().parseHex("00" + steps))
                .toList();
    }

    private static String headers(int flags, String... fields) {
        var block = new FrameOutput(64);
        for (int i = 0; i < fields.length; i += 2) {
            Hpack.literal(block, fields[i], fields[i + 1]);
        }
        return step(Frames.HEADERS, flags, 1, HexFormat.of().formatHex(block.array(), 0, block.length()));
    }

    private static String step(int type, int flags, int stream, String content) {
        return HexFormat.of().formatHex(FuzzInput.of(new byte[0], type, flags, stream, content.length() / 2)) + content;
    }
}
