// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.text.Utf8;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;

/** A member for one test class, with a client of its own for preparation and checks. */
public final class TestMember implements AutoCloseable {
    private final KvorumServer server;
    private final ManagedChannel channel;
    private final KVGrpc.KVBlockingStub kv;

    public TestMember(Path directory) {
        server = KvorumServer.start(KvorumConfig.in(directory).engine("memory"));
        channel = NettyChannelBuilder.forTarget(endpoint()).usePlaintext().build();
        kv = KVGrpc.newBlockingStub(channel);
    }

    public String endpoint() {
        return server.clientEndpoint().getAuthority();
    }

    /** Returns the ID of the member in hexadecimal. */
    public String id() {
        return Long.toHexString(
                kv.range(RangeRequest.newBuilder().setKey(KeySpan.ZERO).build())
                        .getHeader()
                        .getMemberId());
    }

    /** Creates a lease for a minute with this ID. */
    public void grant(long lease) {
        var unused = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build());
    }

    /** Writes a key and returns the revision. */
    public long put(String key, String value) {
        return kv.put(putOf(key, value)).getHeader().getRevision();
    }

    public void delete(String key) {
        kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build());
    }

    /** Runs the operations in one transaction. */
    public void txn(RequestOp... ops) {
        kv.txn(TxnRequest.newBuilder().addAllSuccess(Arrays.asList(ops)).build());
    }

    public static RequestOp putting(String key, String value) {
        return RequestOp.newBuilder().setRequestPut(putOf(key, value)).build();
    }

    public static RequestOp deleting(String key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build();
    }

    private static PutRequest putOf(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    public void compact(long revision) {
        var unused =
                kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /** Returns the keys with a prefix. */
    public List<String> keys(String prefix) {
        KeySpan span = KeySpan.below(Utf8.bytes(prefix));
        return kv
                .range(RangeRequest.newBuilder()
                        .setKey(span.key())
                        .setRangeEnd(span.end())
                        .setKeysOnly(true)
                        .build())
                .getKvsList()
                .stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .toList();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.close();
    }
}
