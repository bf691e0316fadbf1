// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.sockets.UnexpectedErrors;

/**
 * A streaming call. Requests arrive on the event loop of the connection. Any thread may send responses; the lock
 * serializes them.
 */
final class StreamCall extends GrpcCall
        implements ResponseStream, LargeMessage.Receiver, LargeMessage.PacedReceiver, Interceptor.Stream {
    /** A stream is not ready while more bytes than this wait in the transport. */
    private static final int READY_BYTES = 256 * 1024;

    private static final int LARGE_BYTES = 16 * 1024;

    private volatile @Nullable RequestStream requests;

    private volatile boolean halfClosed;

    /** Whether a request has arrived; event loop only. */
    private boolean requested;

    /** Whether the next request is held back until there is space for it and its response. */
    private final AtomicBoolean heldBack = new AtomicBoolean();

    /** The only request, if it is large and not answered yet: the handler may keep it after the client has left. */
    private volatile @Nullable Bytes largeRequest;

    private final Object sending = new Object();
    private boolean closed;

    StreamCall(CallTransport call, MountedMethod mounted, GrpcMethods methods) {
        super(call, mounted, methods);
    }

    void open() {
        start();
        call.readyBytes(READY_BYTES);
        var delay = interceptor.delay(mounted, this);
        if (delay == null) {
            openNow();
        } else {
            var _ = delay.whenComplete(UnexpectedErrors.logged((done, failure) -> openNow()));
        }
    }

    private void openNow() {
        if (isOver()) {
            // The client has left during the delay.
            return;
        }
        try {
            interceptor.streamOpened(mounted, this, this);
            methods.opened(this);
            var opened = mounted.streamHandler().open(this, this);
            requests = opened;
            if (isOver() && isCancelled()) {
                // The stream was ended from outside while it was being opened.
                opened.cancelled();
            } else if (halfClosed) {
                opened.halfClosed();
            }
        } catch (RuntimeException e) {
            fail(RpcException.of(e));
            return;
        }
        call.request(1);
    }

    @Override
    public void onMessage(InboundMessage received) {
        var message = received.message();
        received(message.length());
        var refusal = requested && takesOne() ? secondRequest() : received.refusal();
        if (refusal != null) {
            interceptor.receiveFailed(mounted);
            abort(refusal);
            return;
        }
        requested = true;
        largeRequest = takesOne() && message.length() > LARGE_BYTES ? message : null;
        var opened = requests;
        if (opened != null && !isOver()) {
            opened.next(message);
            heldBack.set(true);
            requestNext();
        }
    }

    /**
     * Requests the next message, if there is space for its response. Otherwise, a client that sends without reading
     * would fill the memory with responses.
     */
    private void requestNext() {
        var opened = requests;
        if (heldBack.get() && opened != null && !opened.isBusy() && call.isReady() && heldBack.getAndSet(false)) {
            call.request(1);
        }
    }

    private boolean takesOne() {
        return mounted.method() instanceof RpcMethod.ServerStreaming;
    }

    @Override
    public void onHalfClose() {
        if (!requested && takesOne()) {
            abort(noRequest());
            return;
        }
        // Set this before reading `requests`: the stream may be opened on another thread now.
        halfClosed = true;
        var opened = requests;
        if (opened != null) {
            opened.halfClosed();
        }
    }

    @Override
    public void onCancel() {
        synchronized (sending) {
            if (!closed) {
                closed = true;
                handled(StatusCode.CANCELED);
            }
        }
        over();
    }

    @Override
    public void onComplete() {
        over();
    }

    @Override
    public void onReady() {
        resume();
        var opened = requests;
        if (opened != null) {
            opened.ready();
        }
        requestNext();
    }

    @Override
    public boolean isReady() {
        return isReady(PacedMessage.SHORT_PIECE_BYTES);
    }

    @Override
    public boolean isReady(long bytes) {
        return call.isReady() && hasMemory(bytes, this::onReady);
    }

    @Override
    public void send(Bytes response) {
        send(response, Bytes.EMPTY);
    }

    @Override
    public void send(Bytes head, Bytes shared) {
        int length = head.length() + shared.length();
        if (!canSend(length, this)) {
            return;
        }
        synchronized (sending) {
            if (!closed) {
                call.send(head, shared);
                sent(length);
            }
        }
        requestNext();
    }

    @Override
    public void send(List<? extends LargeMessage> messages) {
        if (call.isInProcess()) {
            // A client in the same process receives each message as one object.
            messages.forEach(message -> send(message.gather()));
            return;
        }
        if (!canSend(messages.stream().mapToLong(LargeMessage::length).sum(), this)) {
            messages.forEach(LargeMessage::release);
            return;
        }
        var read = methods.largeResponses.buffers.read(messages);
        synchronized (sending) {
            for (int i = 0; i < read.size(); i++) {
                int length = Math.toIntExact(messages.get(i).length());
                if (closed) {
                    read.get(i).forEach(ByteBuf::release);
                } else {
                    call.send(read.get(i));
                    sent(length);
                }
            }
        }
    }

    @Override
    public void sendPaced(LargeMessage message) {
        if (call.isInProcess()) {
            LargeMessage.sendWhole(message, this);
            return;
        }
        var next = new PacedMessage(
                methods.largeResponses,
                message,
                this,
                call::isReady,
                (remaining, bytes) -> writePiece(message, remaining, bytes),
                PacedMessage.ofStream(this, message));
        next.start();
    }

    @Override
    public long messageBytesMax() {
        return Math.min(Integer.MAX_VALUE, call.responseBytesMax());
    }

    @Override
    public void complete() {
        counted.end();
        end(StatusCode.OK, "");
    }

    @Override
    public void fail(RpcException error) {
        logDefect(error);
        end(error.code(), error.text());
    }

    private void end(StatusCode code, String text) {
        largeRequest = null;
        release();
        synchronized (sending) {
            if (!closed) {
                closed = true;
                call.end(code, text);
                handled(code);
            }
        }
    }

    /** Ends the stream from outside. The handler is notified of a cancellation. */
    @Override
    public void abort(RpcException error) {
        fail(error);
        over();
    }

    private boolean isOver() {
        synchronized (sending) {
            return closed;
        }
    }

    private void over() {
        counted.end();
        interceptor.streamClosed(this);
        methods.closed(this);
        var large = largeRequest;
        if (large == null) {
            release();
        } else if (!isCancelled()) {
            abandon(decodedBytes(large));
        }
        if (cancel()) {
            var opened = requests;
            if (opened != null) {
                opened.cancelled();
            }
        }
    }
}
