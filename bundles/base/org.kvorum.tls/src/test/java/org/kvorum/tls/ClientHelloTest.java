// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

final class ClientHelloTest {
    private static final String NAME = "m1.example.org";

    private static byte[] hello(String host) throws Exception {
        var engine = SSLContext.getDefault().createSSLEngine(host, 2379);
        engine.setUseClientMode(true);
        var out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        return Arrays.copyOf(
                out.array(), engine.wrap(ByteBuffer.allocate(0), out).bytesProduced());
    }

    @Test
    void findsTheNameAndConsumesNothing() throws Exception {
        var in = Unpooled.wrappedBuffer(hello(NAME));

        assertThat(ClientHello.of(in).serverName()).isEqualTo(NAME);
        assertThat(in.readerIndex()).isZero();
        assertThat(ClientHello.of(Unpooled.wrappedBuffer(hello("127.0.0.1"))).serverName())
                .isEmpty();
    }

    @Test
    void acceptsTruncatedAndMalformedBytes() throws Exception {
        var hello = hello(NAME);
        for (int i = 0; i < hello.length; i++) {
            assertThat(ClientHello.of(Unpooled.wrappedBuffer(hello, 0, i)).serverName())
                    .isIn("", NAME);
            var changed = hello.clone();
            changed[i] = -1;
            assertThat(ClientHello.of(Unpooled.wrappedBuffer(changed)).serverName())
                    .hasSizeLessThan(256);
        }
    }
}
