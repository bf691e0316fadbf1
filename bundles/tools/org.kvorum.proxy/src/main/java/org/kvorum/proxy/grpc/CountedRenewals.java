// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.bytes.Bytes;

/**
 * A stream of renewals that counts each request until its response, because they pile up if the cluster does not read
 * them. Thread-safe.
 */
final class CountedRenewals implements RequestStream, ResponseStream {

    /** The objects of a request in the queues of the client. */
    private static final int OVERHEAD_BYTES = 128;

    private final RpcContext context;
    private final ResponseStream responses;
    private final Queue<Integer> unanswered = new ConcurrentLinkedQueue<>();
    private final RequestStream requests;

    CountedRenewals(RpcContext context, ResponseStream responses, Upstream upstream) {
        this.context = context;
        this.responses = responses;
        this.requests = upstream.open(ApiMethod.LEASE_KEEP_ALIVE, ClientMetadata.of(context), this);
    }

    @Override
    public void next(Bytes request) {
        int bytes = request.length() + OVERHEAD_BYTES;
        if (context.hold(bytes)) {
            unanswered.add(bytes);
            requests.next(request);
        } else {
            fail(RpcException.of(ErrorCode.TOO_MANY_REQUESTS));
            cancelled();
        }
    }

    @Override
    public void send(Bytes response) {
        context.hold(-Objects.requireNonNullElse(unanswered.poll(), 0));
        responses.send(response);
    }

    @Override
    public void halfClosed() {
        requests.halfClosed();
    }

    @Override
    public void cancelled() {
        requests.cancelled();
    }

    @Override
    public void ready() {
        requests.ready();
    }

    @Override
    public boolean isReady() {
        return responses.isReady();
    }

    @Override
    public void complete() {
        responses.complete();
    }

    @Override
    public void fail(RpcException error) {
        responses.fail(error);
    }
}
