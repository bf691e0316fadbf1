// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Headers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.StatusCode;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;

final class HeaderWriterTest {
    private final HeaderWriter writer = new HeaderWriter();
    private final FrameOutput out = new FrameOutput(16);
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 4096, 65_536})
    void writesWhatOtherDecodersRead(int tableBytes) throws Exception {
        decoder.configuration().maxHeaderTableSize(tableBytes);
        writer.tableSize(tableBytes);
        for (int call = 0; call < 5; call++) {
            writer.headers(out, 1, call == 3);
            var headers = decode();
            assertThat(headers.status()).hasToString("200");
            assertThat(headers.get("content-type")).hasToString("application/grpc");
            assertThat(headers.contains("grpc-encoding", "gzip")).isEqualTo(call == 3);

            writer.trailers(
                    out,
                    1,
                    call == 2 ? StatusCode.UNAVAILABLE : StatusCode.OK,
                    call == 2 ? "100 % für alle" : "",
                    false);
            var trailers = decode();
            assertThat(trailers.get("grpc-status")).hasToString(call == 2 ? "14" : "0");
            assertThat(trailers.get("grpc-message", "")).hasToString(call == 2 ? "100 %25 f%C3%BCr alle" : "");
        }
        writer.trailers(out, 1, StatusCode.NOT_FOUND, "x".repeat(100_000), true);
        var refusal = decode();
        assertThat(refusal.get("content-type")).hasToString("application/grpc");
        assertThat(refusal.get("grpc-message")).hasSize(4_096);
    }

    @Test
    void namesTheFieldsOfSuccessfulCallsByNumber() {
        writer.trailers(out, 1, StatusCode.OK, "", true);
        out.clear();

        writer.headers(out, 3, false);
        writer.trailers(out, 3, StatusCode.OK, "", false);

        assertThat(out.length()).isEqualTo(2 * Frames.HEADER_BYTES + 3);
    }

    private Http2Headers decode() throws Exception {
        var frame = Unpooled.copiedBuffer(out.array(), 0, out.length());
        out.clear();
        assertThat(frame.readMedium()).isEqualTo(frame.readableBytes() - 6);
        frame.skipBytes(6);
        return decoder.decodeHeaders(1, frame);
    }
}
