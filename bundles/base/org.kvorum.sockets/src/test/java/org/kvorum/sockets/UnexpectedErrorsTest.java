// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.MessageToMessageEncoder;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UnexpectedErrorsTest {
    private final Logger log = Logger.getLogger(UnexpectedErrors.class.getName());
    private final List<Throwable> logged = new ArrayList<>();
    private final Error defect = new NoSuchMethodError("of another version");

    @BeforeEach
    void listen() {
        log.setFilter(line -> !logged.add(line.getThrown()));
    }

    @AfterEach
    void stopListening() {
        log.setFilter(null);
    }

    @Test
    void whatTheOtherSideCausesStaysQuiet() {
        List.of(
                        new IOException("Connection reset"),
                        new NotYetConnectedException(),
                        ReadTimeoutException.INSTANCE,
                        new DecoderException(new SSLException("Received fatal alert: unknown_ca")),
                        new DecoderException(new RejectedExecutionException()),
                        new CorruptedFrameException("bad frame", new IllegalArgumentException()),
                        new CompletionException(new IOException()))
                .forEach(failure -> UnexpectedErrors.log("failed", failure));
        assertThat(logged).isEmpty();
    }

    @Test
    void defectsAreLoggedInAnyWrapper() {
        var defects = List.of(
                defect,
                new IllegalStateException(),
                new DecoderException(new IndexOutOfBoundsException()),
                new DecoderException(new SSLException("failed", defect)),
                new CompletionException(new IllegalStateException()));
        defects.forEach(failure -> UnexpectedErrors.log("failed", failure));
        assertThat(logged).isEqualTo(defects);
    }

    @Test
    void whatACallbackThrowsIsLogged() {
        var unused = CompletableFuture.completedFuture("")
                .whenComplete(UnexpectedErrors.logged((result, failure) -> fail()));
        assertThat(logged).containsExactly(defect);
    }

    @Test
    void whatATimerThrowsIsLogged() {
        var channel = new EmbeddedChannel();
        UnexpectedErrors.watched(channel.eventLoop().schedule(this::fail, 1, TimeUnit.DAYS))
                .cancel(false);
        var unused = UnexpectedErrors.watched(channel.eventLoop().schedule(this::fail, 0, TimeUnit.DAYS));
        channel.runPendingTasks();
        assertThat(logged).containsExactly(defect);
    }

    @Test
    void whatAnEncoderThrowsIsLoggedAndEndsTheConnection() {
        var encoder = new MessageToMessageEncoder<String>() {
            @Override
            protected void encode(ChannelHandlerContext ctx, String message, List<Object> out) {
                fail();
            }
        };
        var channel = new EmbeddedChannel(encoder, FailedWrites.INSTANCE);
        var unused = channel.writeAndFlush("answer");
        assertThat(logged)
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasCause(defect));
        assertThat(channel.isOpen()).isFalse();
    }

    private void fail() {
        throw defect;
    }
}
