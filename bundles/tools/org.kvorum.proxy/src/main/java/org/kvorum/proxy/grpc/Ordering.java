// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bytes.Bytes;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

/** Prevents that a serializable read is older than an earlier answer: if so, reads again through the leader. */
final class Ordering implements Calls {
    private final Calls cluster;
    private final AtomicLong newest = new AtomicLong();

    Ordering(Calls cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<Bytes> call(Method method, Identity identity, Bytes request) {
        var call = cluster.call(method, identity, request);
        return Calls.linked(call, call.thenCompose(answer -> {
            long revision = revision(Method.decode(method.response(), answer));
            long known = newest.accumulateAndGet(revision, Math::max);
            if (revision == known || !method.name().equals(Method.RANGE.name())) {
                return CompletableFuture.completedFuture(answer);
            }
            var range = Method.decode(RangeRequest.getDefaultInstance(), request);
            return range.getSerializable()
                    ? cluster.call(
                            method,
                            identity,
                            Method.encode(
                                    range.toBuilder().setSerializable(false).build()))
                    : CompletableFuture.completedFuture(answer);
        }));
    }

    private static long revision(Message answer) {
        var header = answer.getDescriptorForType().findFieldByName("header");
        return header != null && answer.getField(header) instanceof ResponseHeader known ? known.getRevision() : 0;
    }
}
