// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Http2Error;
import org.kvorum.itests.wire.FuzzInput;
import org.kvorum.itests.wire.FuzzTarget;

/**
 * Header blocks of one connection, each after a byte with its length. Netty's decoder is the control: it must accept
 * what {@link HeaderReader} accepts, with the same fields. This class is in the package of the reader because that is
 * not public.
 */
public final class HpackTarget implements FuzzTarget {
    @Override
    public void run(byte[] input) throws Http2Exception {
        var in = new FuzzInput(input);
        var reader = new HeaderReader(1 << 20);
        var control = new DefaultHttp2HeadersDecoder(false, false, 1 << 24);
        while (in.hasMore()) {
            var block = in.take(in.u8());
            var frame = new FrameInput(block);
            RequestHead head;
            try {
                head = reader.read(frame, block.length);
            } catch (Http2Error e) {
                return;
            }
            if (frame.remaining() != 0) {
                throw new AssertionError(frame.remaining() + " bytes are left");
            }
            var expected = new HashMap<String, String>();
            try {
                control.decodeHeaders(1, Unpooled.wrappedBuffer(block))
                        .forEach(field -> expected.put(text(field.getKey()), text(field.getValue())));
            } catch (Http2Exception e) {
                // Netty also refuses empty names while it decodes.
                if (head.isValidRequest() || head.isValidTrailers()) {
                    throw e;
                }
                return;
            }
            // Cookies are joined.
            expected.computeIfPresent(
                    "cookie",
                    (name, last) -> head.headers().getOrDefault(name, "").endsWith(last) ? head.header(name) : last);
            if ((head.isValidRequest() || head.isValidTrailers()) && !expected.equals(head.headers())) {
                throw new AssertionError(head.headers() + " instead of " + expected);
            }
        }
    }

    private static String text(CharSequence bytes) {
        return new String(bytes.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.US_ASCII);
    }

    @Override
    public long allowedBytes(byte[] input) {
        // The fixed part is for an exception of the control.
        return (160 << 10) + 2048L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        // The requests of RFC 7541, appendix C.4, and a cookie that is named again
        return List.of(
                HexFormat.of()
                        .parseHex("11828684418cf1e3c2e5f23a6ba0ab90f4ff" + "0c828684be5886a8eb10649cbf"
                                + "18828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf"),
                HexFormat.of().parseHex("0d3fe11f8286846003613d62bebe"));
    }
}
