// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.proto.etcdserverpb.LeaseLeasesResponse;
import org.kvorum.proto.etcdserverpb.LeaseStatus;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;
import org.kvorum.rpc.fake.FakeContext;
import org.kvorum.rpc.fake.FakeMember;

final class LeaseServiceTest {
    private static final int MANY = 100_000;

    private final FakeMember member = new FakeMember();
    private final AtomicInteger answers = new AtomicInteger();
    private final AtomicInteger ends = new AtomicInteger();

    @Test
    void renewsLeasesWhileThousandsOfRequestsWait() {
        var slow = new CompletableFuture<Long>();
        member.answerNextRenewalWith(slow);
        var renewals = keepAlive().handler().open(new FakeContext(Caller.process(), ""), new Responses());

        for (int i = 1; i <= MANY; i++) {
            renewals.next(new WireWriter(16).varint(1, i).toBytes());
        }
        renewals.halfClosed();
        assertThat(answers).hasValue(0);
        slow.complete(60L);

        assertThat(answers).hasValue(MANY);
        assertThat(ends).hasValue(1);
    }

    @Test
    void endsAStreamWithTooManyPendingRequests() {
        member.answerNextRenewalWith(new CompletableFuture<>());
        var failures = new ArrayList<String>();
        var renewals = keepAlive().handler().open(new FakeContext(Caller.process(), ""), new Responses() {
            @Override
            public void fail(RpcException error) {
                failures.add(error.text());
            }
        });

        for (int i = 1; i <= 2 * MANY; i++) {
            renewals.next(new WireWriter(16).varint(1, i).toBytes());
        }

        assertThat(failures).containsExactly("etcdserver: too many requests");
    }

    @Test
    void streamsTheKeysOfALease() throws Exception {
        member.propose(new LeaseGrantRequest(60, 1), Caller.process()).join();
        var keys = new ArrayList<ByteString>();
        for (int i = 10; i < 60; i++) {
            var key = i + "k".repeat(i % 7 * 20_000);
            keys.add(ByteString.copyFromUtf8(key));
            member.propose(new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 1, false, false, false), Caller.process())
                    .join();
        }

        var request = new WireWriter(16).varint(1, 1).bool(2, true).toBytes();
        var lease = LeaseTimeToLiveResponse.parseFrom(streamed("LeaseTimeToLive", request));

        assertThat(lease.getGrantedTTL()).isEqualTo(60);
        assertThat(lease.getKeysList()).isEqualTo(keys);
    }

    @Test
    void streamsTheListOfLeases() throws Exception {
        var ids = LongStream.rangeClosed(1, MANY)
                .map(i -> i % 2 == 0 ? i : -i)
                .boxed()
                .toList();
        ids.forEach(id ->
                member.propose(new LeaseGrantRequest(60, id), Caller.process()).join());

        var list = LeaseLeasesResponse.parseFrom(streamed("LeaseLeases", Bytes.EMPTY));

        assertThat(list.hasHeader()).isTrue();
        assertThat(list.getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .sorted()
                        .toList())
                .isEqualTo(ids.stream().sorted().toList());
    }

    /** Returns the response, which must be sent in small parts. */
    private byte[] streamed(String name, Bytes request) {
        var method = (RpcMethod.Unary) new LeaseService(member, new Random(1), new MemoryBudget(4L << 30))
                .methods().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow();
        var sent = new ArrayList<LargeMessage>();
        method.handler().handle(new FakeContext(Caller.process(), ""), request, new UnaryReply() {
            @Override
            public void send(Bytes response) {}

            @Override
            public void send(LargeMessage response) {
                sent.add(response);
            }

            @Override
            public void fail(RpcException error) {
                throw new AssertionError(error);
            }
        });
        assertThat(sent).hasSize(1);
        var message = sent.get(0);
        assertThat(message.partBytesMax()).isLessThan(message.length() / 10);
        var whole = ByteBuffer.allocate((int) message.length());
        while (whole.hasRemaining()) {
            var part = ByteBuffer.allocate((int) Math.min(whole.remaining(), message.partBytesMax()));
            message.read(part);
            assertThat(part.position()).isPositive();
            whole.put(part.flip());
        }
        return whole.array();
    }

    private RpcMethod.Bidirectional keepAlive() {
        return new LeaseService(member, new Random(1), new MemoryBudget(4L << 30))
                .methods().stream()
                        .filter(RpcMethod.Bidirectional.class::isInstance)
                        .map(RpcMethod.Bidirectional.class::cast)
                        .findFirst()
                        .orElseThrow();
    }

    private class Responses implements ResponseStream {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {
            answers.incrementAndGet();
        }

        @Override
        public void complete() {
            ends.incrementAndGet();
        }

        @Override
        public void fail(RpcException error) {
            throw new AssertionError(error);
        }
    }
}
