// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;

/** A login that completes only after the client has replaced its connection. */
@Tag("full")
final class SlowLoginTest {
    @Test
    void aSnapshotUsesTheNewConnection() throws Exception {
        var out = new ByteArrayOutputStream();
        try (var client = KvorumClient.builder()
                .endpoints("other:1")
                .user("root", "secret")
                .connect(new Member(Scheduler.system(), new CompletableFuture<>()))) {
            client.maintenance().snapshot("member:1", out).get();
        }
        assertThat(out.toByteArray()).asString().isEqualTo("data");
    }

    private record Member(Scheduler scheduler, CompletableFuture<Void> replaced) implements MemberConnector {
        @Override
        public boolean usesTls(String endpoint) {
            return false;
        }

        @Override
        public CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint) {
            return CompletableFuture.completedFuture(List.of(List.of(InetSocketAddress.createUnresolved(endpoint, 1))));
        }

        @Override
        public CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early) {
            return CompletableFuture.completedFuture(
                    new Link(replaced, new CompletableFuture<>(), new CompletableFuture<>()));
        }
    }

    private record Link(
            CompletableFuture<Void> replaced, CompletableFuture<String> unusable, CompletableFuture<Void> closed)
            implements MemberConnector.Channel, RequestStream {
        @Override
        public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
            if (isUsable()) {
                var unused = replaced.thenRun(() -> {
                    responses.send(new WireWriter(16)
                            .string(method.equals(ApiMethod.SNAPSHOT.path()) ? 3 : 2, "data")
                            .toBytes());
                    responses.complete();
                });
            } else {
                responses.fail(Errors.status(new KvorumException(ErrorCode.UNREACHABLE)));
            }
            return this;
        }

        @Override
        public boolean isUsable() {
            return !unusable.isDone();
        }

        @Override
        public void shutDown() {
            unusable.complete("replaced");
            replaced.complete(null);
        }

        @Override
        public void abort(KvorumException reason) {
            closed.complete(null);
        }

        @Override
        public void probe() {}

        @Override
        public void next(Bytes request) {}

        @Override
        public void cancelled() {}
    }
}
