// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

final class TlsFailuresTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(TlsFailures.INSTANCE);

    @Test
    void aHandshakeThatFailsIsAFailureOfTheConnection() {
        channel.pipeline().fireExceptionCaught(new DecoderException(new SSLException("bad record")));
        assertThatThrownBy(channel::checkException)
                .isInstanceOf(IOException.class)
                .hasMessage("bad record");
    }

    @Test
    void aHandshakeDuringAStopIsAFailureOfTheConnection() {
        channel.pipeline().fireExceptionCaught(new DecoderException(new RejectedExecutionException("no workers")));
        assertThatThrownBy(channel::checkException)
                .isInstanceOf(IOException.class)
                .hasMessage("TLS was closed during the handshake");
    }

    @Test
    void afterTheEndOfTheConnectionOnlyFaultsOfTheCodeAreReported() {
        var tls =
                channel.pipeline().addFirst(new ChannelInboundHandlerAdapter()).firstContext();
        var unused = channel.close();
        assertThat(tls.isRemoved()).isTrue();

        tls.fireExceptionCaught(new DecoderException(new SSLException("bad certificate")));
        channel.checkException();
        tls.fireExceptionCaught(new IllegalStateException("broken"));
        assertThatThrownBy(channel::checkException).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void faultsOfTheCodeBehindStayFaults() {
        channel.pipeline().fireExceptionCaught(new IllegalStateException("broken"));
        assertThatThrownBy(channel::checkException).isInstanceOf(IllegalStateException.class);
    }
}
