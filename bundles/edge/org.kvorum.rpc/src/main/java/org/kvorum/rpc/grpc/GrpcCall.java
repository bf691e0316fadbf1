// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Call;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.call.MountedMethod;
import org.kvorum.rpc.call.RequestBytes;
import org.kvorum.rpc.http2.CallEvents;
import org.kvorum.rpc.http2.Exchange;
import org.kvorum.sockets.AddressText;

/**
 * The common part of unary calls and streams. One object is the listener, the context and the reply of a call, to avoid
 * allocations: calls are frequent and short.
 */
abstract sealed class GrpcCall implements CallEvents, RpcContext permits UnaryCall, StreamCall {
    final Exchange call;
    final MountedMethod mounted;
    final GrpcMethods methods;

    /** The call as the member knows it. */
    final Call counted;

    private @Nullable List<Runnable> onCancel;
    private boolean cancelled;
    private volatile ClientMemory.@Nullable Claim claim;
    private volatile boolean released;

    GrpcCall(Exchange call, MountedMethod mounted, GrpcMethods methods) {
        this.call = call;
        this.mounted = mounted;
        this.methods = methods;
        this.counted = mounted.newCall(Objects.requireNonNullElse(call.certificateUser(), ""), () -> address(call));
    }

    @Override
    public Optional<String> metadata(String name) {
        return Optional.ofNullable(call.header(name));
    }

    /** A call without a socket comes from a bundle in the same process; it may still present a token. */
    @Override
    public Caller caller() {
        var caller = methods.gate().identify(this, call.certificateUser());
        var memory = call.memory();
        if (memory != null && caller.kind() == Caller.Kind.USER) {
            memory.trust();
        }
        return (!call.isInProcess() || caller.kind() != Caller.Kind.UNKNOWN ? caller : Caller.process()).in(counted);
    }

    /** Must be called before the first request is read. */
    final void introduce() {
        methods.gate().introduce(call.memory(), this, call.certificateUser());
    }

    @Override
    public boolean hold(long bytes) {
        var open = claim();
        return open == null || open.hold(bytes);
    }

    /** Continues to count a request whose client has left, until {@link #release}. */
    final void abandon(Bytes request) {
        var open = released ? null : claim();
        if (open != null) {
            open.abandon(RequestBytes.CALL_BYTES + RequestBytes.of(call.method(), request));
        }
    }

    /** Releases what {@link #hold} and {@link #abandon} have counted, and will count. */
    final void release() {
        released = true;
        var open = claim;
        if (open != null) {
            open.close();
        }
    }

    private synchronized ClientMemory.@Nullable Claim claim() {
        var memory = call.memory();
        if (claim == null && memory != null) {
            claim = memory.claim();
            if (released) {
                release();
            }
        }
        return claim;
    }

    @Override
    public String remoteAddress() {
        return address(call);
    }

    private static String address(Exchange call) {
        var address = call.remoteAddress();
        return address == null ? "" : AddressText.of(address);
    }

    @Override
    public void onCancel(Runnable action) {
        synchronized (this) {
            if (!cancelled) {
                if (onCancel == null) {
                    onCancel = new ArrayList<>(1);
                }
                onCancel.add(action);
                return;
            }
        }
        action.run();
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    /** Marks the call as canceled and runs the registered actions. Returns {@code false} if it was canceled before. */
    final boolean cancel() {
        List<Runnable> actions;
        synchronized (this) {
            if (cancelled) {
                return false;
            }
            cancelled = true;
            actions = onCancel == null ? List.of() : onCancel;
            onCancel = null;
        }
        actions.forEach(Runnable::run);
        return true;
    }

    static RpcException noRequest() {
        return new RpcException(StatusCode.INTERNAL, "grpc: no request came before the end of the stream");
    }
}
