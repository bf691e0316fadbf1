// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.UnaryInvoker;
import org.kvorum.concurrent.Futures;

/**
 * The maintenance of a cluster and its members ({@code etcdserverpb.Maintenance}). A call with an endpoint opens a
 * connection of its own, with the client's credentials; the endpoint need not be one of the client's. Thread-safe;
 * errors and threads are those of {@link KvorumClient}.
 */
public final class MaintenanceAdmin {
    private static final long SNAPSHOT_BUFFER_BYTES = 1 << 20;

    private final UnaryInvoker calls;
    private final RpcClient rpc;
    private final MemberConnector connector;

    /**
     * The status of a member. IDs are unsigned numbers.
     *
     * @param memberId the member that has responded
     * @param leaderId the leader as this member knows it; 0 for none
     * @param version the etcd version that the member implements
     * @param revision the revision of its store
     * @param raftTerm its Raft term
     * @param raftIndex its commit index
     * @param raftAppliedIndex its applied index
     * @param dbBytes the size of its database file
     * @param dbBytesInUse the part of that size which is in use
     * @param learner whether it does not vote
     * @param errors its alarms and other problems
     */
    public record Status(
            long memberId,
            long leaderId,
            String version,
            long revision,
            long raftTerm,
            long raftIndex,
            long raftAppliedIndex,
            long dbBytes,
            long dbBytesInUse,
            boolean learner,
            List<String> errors) {
        public Status {
            errors = List.copyOf(errors);
        }
    }

    /**
     * The hash of a member's keys. Two hashes can be compared if both revisions are equal.
     *
     * @param hash the CRC-32C, an unsigned number
     * @param revision the last revision that it covers
     * @param compactRevision the revision of the last compaction; -1 for none
     */
    public record Hash(long hash, long revision, long compactRevision) {}

    /**
     * An active alarm.
     *
     * @param memberId the member that has raised it
     * @param kind its cause
     */
    public record Alarm(long memberId, Kind kind) {
        /** The causes of alarms, with etcd's names. */
        public enum Kind {
            NOSPACE,
            CORRUPT
        }
    }

    MaintenanceAdmin(UnaryInvoker calls, RpcClient rpc, MemberConnector connector) {
        this.calls = calls;
        this.rpc = rpc;
        this.connector = connector;
    }

    /** Completes with the active alarms of the cluster. */
    public CompletableFuture<List<Alarm>> alarms() {
        return calls.request(
                ApiMethod.ALARM,
                new WireWriter(0),
                response -> WireReader.findAll(2, response).stream()
                        .map(MaintenanceAdmin::alarm)
                        .toList());
    }

    /** Deactivates an alarm. */
    public CompletableFuture<Void> disarm(Alarm alarm) {
        var request = new WireWriter(16)
                .varint(1, 2)
                .varint(2, alarm.memberId())
                .varint(3, alarm.kind() == Alarm.Kind.NOSPACE ? 1 : 2);
        return calls.request(ApiMethod.ALARM, request, Futures.toVoid());
    }

    /** Completes with the status of a member. It needs no leader. */
    public CompletableFuture<Status> status(String endpoint) {
        return call(
                endpoint,
                ApiMethod.STATUS,
                new WireWriter(0),
                calls.options().timeout(),
                response -> new Status(
                        WireReader.findNumber(2, WireReader.findMessageOrEmpty(1, response)),
                        WireReader.findNumber(4, response),
                        WireReader.findText(2, response),
                        Messages.revision(response),
                        WireReader.findNumber(6, response),
                        WireReader.findNumber(5, response),
                        WireReader.findNumber(7, response),
                        WireReader.findNumber(3, response),
                        WireReader.findNumber(9, response),
                        WireReader.findNumber(10, response) != 0,
                        Messages.strings(8, response)));
    }

    /** Completes with the hash of a member's keys up to a revision; 0 for the current one. It has no timeout. */
    public CompletableFuture<Hash> hashKv(String endpoint, long revision) {
        return call(
                endpoint,
                ApiMethod.HASH_KV,
                new WireWriter(16).varint(1, revision),
                Duration.ZERO,
                response -> new Hash(
                        WireReader.findNumber(2, response),
                        WireReader.findNumber(4, response),
                        WireReader.findNumber(3, response)));
    }

    /** Returns the free space in a member's database to the file system. It has no timeout. */
    public CompletableFuture<Void> defragment(String endpoint) {
        return call(endpoint, ApiMethod.DEFRAGMENT, new WireWriter(0), Duration.ZERO, Futures.toVoid());
    }

    /**
     * Transfers leadership to a member. The endpoint must be the leader's; otherwise it fails with {@code NOT_LEADER}.
     */
    public CompletableFuture<Void> moveLeader(String leaderEndpoint, long memberId) {
        return call(
                leaderEndpoint,
                ApiMethod.MOVE_LEADER,
                new WireWriter(16).varint(1, memberId),
                calls.options().timeout(),
                Futures.toVoid());
    }

    /**
     * Writes a snapshot of a member's database, as {@code etcdctl snapshot save} does. It has no timeout. The stream is
     * neither flushed nor closed. After a failure, discard what was written.
     */
    public CompletableFuture<Void> snapshot(String endpoint, OutputStream out) {
        // A slow login replaces the connection, and a stream is not retried.
        return at(
                endpoint,
                member -> member.connect().thenCompose(token -> new Download(out).start(member)),
                Futures.toVoid());
    }

    private <T> CompletableFuture<T> call(
            String endpoint, ApiMethod method, WireWriter request, Duration timeout, Function<Bytes, T> decoder) {
        return at(
                endpoint,
                member -> member.call(
                        method, request.toBytes(), CallOptions.within(timeout).once()),
                decoder);
    }

    /** Runs an operation on one member. It fails as soon as the member is known to be unreachable. */
    private <R, T> CompletableFuture<T> at(
            String endpoint, Function<RpcClient, CompletableFuture<R>> operation, Function<R, T> decoder) {
        Dialer.check(endpoint);
        var member = new Balancer(List.of(endpoint), connector, Balancer.Policy.PICK_FIRST);
        member.failFast();
        member.connectEarly();
        var result = calls.track(() -> operation.apply(rpc.with(member)), decoder);
        var _ = result.whenCompleteAsync((value, failure) -> member.close(), rpc.scheduler());
        return calls.forApplication(result);
    }

    private static Alarm alarm(Bytes message) {
        return new Alarm(
                WireReader.findNumber(1, message),
                switch ((int) WireReader.findNumber(2, message)) {
                    case 1 -> Alarm.Kind.NOSPACE;
                    case 2 -> Alarm.Kind.CORRUPT;
                    default -> throw new KvorumException(StatusCode.INTERNAL, "an alarm has an unknown type");
                });
    }

    /** Copies a snapshot to a stream that may block. Closing the connection cancels it. */
    private final class Download implements ResponseStream {
        private final OutputStream out;
        private final Executor serial = new SerialExecutor(rpc.scheduler().listeners());
        private final AtomicLong bufferedBytes = new AtomicLong();
        private final CompletableFuture<RequestStream> requests = new CompletableFuture<>();
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Download(OutputStream out) {
            this.out = out;
        }

        CompletableFuture<Void> start(RpcClient member) {
            var stream = member.open(ApiMethod.SNAPSHOT, Map.of(), this);
            requests.complete(stream);
            stream.next(Bytes.EMPTY);
            stream.halfClosed();
            return done;
        }

        @Override
        public boolean isReady() {
            return bufferedBytes.get() < SNAPSHOT_BUFFER_BYTES;
        }

        @Override
        public void send(Bytes response) {
            var blob = WireReader.findBytes(3, response);
            bufferedBytes.addAndGet(blob.length());
            serial.execute(() -> {
                try {
                    if (!done.isDone()) {
                        out.write(blob.toByteArray());
                    }
                } catch (IOException | RuntimeException e) {
                    done.completeExceptionally(
                            new KvorumException(StatusCode.ABORTED, "cannot write the snapshot: " + e));
                }
                if (bufferedBytes.addAndGet(-blob.length()) < SNAPSHOT_BUFFER_BYTES) {
                    var _ = requests.thenAccept(RequestStream::ready);
                }
            });
        }

        @Override
        public void complete() {
            serial.execute(() -> done.complete(null));
        }

        @Override
        public void fail(RpcException error) {
            serial.execute(() -> done.completeExceptionally(error));
        }
    }
}
