// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Http2Error;

final class HeaderReaderTest {
    private static final int HEAD_BYTES_MAX = 10_000;

    private final HeaderReader reader = new HeaderReader(HEAD_BYTES_MAX);

    /** RFC 7541, appendix C.4. */
    @Test
    void readsTheExamplesOfTheStandard() throws Exception {
        var first = read("828684418cf1e3c2e5f23a6ba0ab90f4ff");
        assertThat(first.header(":authority")).isEqualTo("www.example.com");
        assertThat(first.header(":path")).isEqualTo("/");

        var second = read("828684be5886a8eb10649cbf");
        assertThat(second.header(":authority")).isEqualTo("www.example.com");
        assertThat(second.header("cache-control")).isEqualTo("no-cache");

        var third = read("828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf");
        assertThat(third.header(":authority")).isEqualTo("www.example.com");
        assertThat(third.header("custom-key")).isEqualTo("custom-value");
    }

    @Test
    void readsWhateverAnotherEncoderWrites() throws Exception {
        var random = new Random(7);
        var encoder = new DefaultHttp2HeadersEncoder();
        for (int request = 0; request < 5_000; request++) {
            if (random.nextInt(500) == 0) {
                encoder.configuration().maxHeaderTableSize(random.nextInt(4097));
            }
            var headers = new DefaultHttp2Headers(false);
            headers.method("POST").scheme("http").path("/etcdserverpb.KV/Put");
            for (int i = random.nextInt(6); i > 0; i--) {
                headers.set("name-" + random.nextInt(40), text(random));
            }
            var block = Unpooled.buffer();
            encoder.encodeHeaders(1, headers, block);
            var in = new FrameInput(ByteBufUtil.getBytes(block));

            var head = reader.read(in, in.remaining());

            assertThat(in.remaining()).isZero();
            for (var header : headers) {
                assertThat(head.header(header.getKey().toString()))
                        .as("%s of request %d", header.getKey(), request)
                        .isEqualTo(header.getValue().toString());
            }
        }
    }

    private static String text(Random random) {
        var text = new StringBuilder();
        for (int i = random.nextInt(random.nextInt(10) == 0 ? 600 : 30); i > 0; i--) {
            text.append((char) (' ' + random.nextInt(95)));
        }
        return text.toString();
    }

    @Test
    void sharesTheResultOfEqualHeadersUntilTheTableChanges() throws Exception {
        read("828684418cf1e3c2e5f23a6ba0ab90f4ff");
        var once = read("828684be");

        assertThat(read("828684be")).isSameAs(once);
        read("828684be5886a8eb10649cbf");
        assertThat(read("828684be").header("cache-control"))
                .as("the newest field has the same number now")
                .isEqualTo("no-cache");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // there is no field 0, and no field 62 yet
                "80",
                "be",
                // a string that is longer than the block
                "4105",
                // numbers that never end
                "ffffffffffffff",
                "3fffffffffffff",
                // a larger table than announced
                "3fe23f",
                // padding of zeros, and a code that ends a string
                "418200f1",
                "4184ffffffff"
            })
    void refusesMalformedBlocks(String block) {
        assertThatThrownBy(() -> read(block))
                .isInstanceOfSatisfying(
                        Http2Error.class, error -> assertThat(error.code()).isEqualTo(Http2Error.COMPRESSION));
    }

    /** One byte stands for a field of 4,000 bytes, so a small block can describe a lot of memory. */
    @Test
    void refusesHeadersThatExpandTooMuch() throws Exception {
        var first = Unpooled.buffer()
                .writeByte(0x41)
                .writeByte(0x7f)
                .writeByte(0xa1)
                .writeByte(0x1e);
        var field = new FrameInput(ByteBufUtil.getBytes(first.writeZero(4_000)));
        reader.read(field, field.remaining());

        assertThatThrownBy(() -> read("bebebe"))
                .isInstanceOfSatisfying(
                        Http2Error.class, error -> assertThat(error.code()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM));
    }

    private RequestHead read(String hex) throws Http2Error {
        var in = new FrameInput(HexFormat.of().parseHex(hex));
        return reader.read(in, in.remaining());
    }
}
