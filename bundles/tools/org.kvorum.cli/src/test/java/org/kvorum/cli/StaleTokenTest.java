// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.proto.etcdserverpb.AuthGrpc;
import org.kvorum.proto.etcdserverpb.AuthenticateRequest;
import org.kvorum.proto.etcdserverpb.AuthenticateResponse;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/** An expired token: the call is repeated after a new login. */
final class StaleTokenTest {
    private static final String STALE = "etcdserver: invalid auth token";

    private final List<Object> asked = new CopyOnWriteArrayList<>();
    private final AtomicInteger logins = new AtomicInteger();
    private volatile int refusals = 1;
    private Served served;

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> reply) {
            asked.add(request);
            if (asked.size() <= refusals) {
                reply.onError(Status.UNAUTHENTICATED.withDescription(STALE).asRuntimeException());
            } else {
                reply.onNext(PutResponse.getDefaultInstance());
                reply.onCompleted();
            }
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> reply) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    asked.add(request);
                    String reason = asked.size() <= refusals ? STALE : "enough";
                    reply.onNext(WatchResponse.newBuilder()
                            .setCreated(true)
                            .setCanceled(true)
                            .setCancelReason(reason)
                            .build());
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private final class Logins extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> reply) {
            reply.onNext(AuthenticateResponse.newBuilder()
                    .setToken("token" + logins.incrementAndGet())
                    .build());
            reply.onCompleted();
        }
    }

    @BeforeEach
    void serve() throws IOException {
        served = new Served(new Keys(), new Watches(), new Logins());
    }

    @AfterEach
    void end() {
        served.end();
    }

    @Test
    void callWithAnExpiredTokenIsRepeated() {
        assertThat(served.run("--user=a:b", "put", "key", "value")).isZero();

        assertThat(asked).hasSize(2);
        assertThat(logins).hasValue(2);
    }

    @Test
    void watchWithAnExpiredTokenIsRepeated() {
        assertThat(served.run("--user=a:b", "watch", "key")).isEqualTo(5);

        assertThat(served.errors()).startsWith("watch was canceled (enough)\n");
        assertThat(logins).hasValue(2);
    }

    @Test
    void callIsNotRepeatedForever() {
        refusals = Integer.MAX_VALUE;

        assertThat(served.run("--user=a:b", "put", "key", "value")).isEqualTo(1);
        assertThat(asked).hasSize(4);
        assertThat(served.run("--user=a:b", "watch", "key")).isEqualTo(5);
        assertThat(served.errors()).contains("Error: " + STALE, "watch was canceled (" + STALE + ")");
    }
}
