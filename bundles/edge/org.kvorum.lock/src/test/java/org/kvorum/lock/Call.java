// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;

/** A call like from the edge, and its result. */
final class Call implements RpcContext, UnaryReply, ResponseStream {
    final List<byte[]> responses = new ArrayList<>();

    /** The longest message that the client can take. */
    long readyBytes = Long.MAX_VALUE;

    @Nullable
    RpcException error;

    boolean completed;
    private final List<Runnable> onCancel = new ArrayList<>();
    private boolean cancelled;
    private @Nullable RequestStream requests;

    static Call to(RpcService service, String method, byte[] request) {
        var call = new Call();
        var found = service.methods().stream()
                .filter(each -> each.name().equals(method))
                .findFirst()
                .orElseThrow();
        try {
            if (found instanceof RpcMethod.Unary unary) {
                unary.handler().handle(call, Bytes.of(request), call);
            } else if (found instanceof RpcMethod.ServerStreaming streaming) {
                call.requests = streaming.handler().open(call, call);
                call.requests.next(Bytes.of(request));
                call.requests.halfClosed();
            }
        } catch (RpcException e) {
            call.error = e;
        }
        return call;
    }

    boolean isPending() {
        return responses.isEmpty() && error == null && !completed;
    }

    /** Returns the single answer of a successful call. */
    byte[] response() {
        if (error != null) {
            throw new AssertionError(error.code() + " " + error.text());
        }
        return responses.get(0);
    }

    /** Returns code and text of a call that failed. */
    String failure() {
        return error == null ? "none" : error.code().number() + " " + error.text();
    }

    void cancel() {
        cancelled = true;
        onCancel.forEach(Runnable::run);
        if (requests != null) {
            requests.cancelled();
        }
    }

    @Override
    public void send(Bytes response) {
        responses.add(response.toByteArray());
    }

    @Override
    public void fail(RpcException failure) {
        error = failure;
    }

    @Override
    public void complete() {
        completed = true;
    }

    @Override
    public boolean isReady() {
        return readyBytes == Long.MAX_VALUE;
    }

    @Override
    public boolean isReady(long bytes) {
        return bytes <= readyBytes;
    }

    void becomeReady() {
        readyBytes = Long.MAX_VALUE;
        Objects.requireNonNull(requests).ready();
    }

    @Override
    public Optional<String> metadata(String name) {
        return Optional.empty();
    }

    @Override
    public Caller caller() {
        return Caller.process();
    }

    @Override
    public String remoteAddress() {
        return "test";
    }

    @Override
    public void onCancel(Runnable action) {
        if (cancelled) {
            action.run();
        } else {
            onCancel.add(action);
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }
}
