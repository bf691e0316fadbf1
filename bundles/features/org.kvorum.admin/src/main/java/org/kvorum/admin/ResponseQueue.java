// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import com.google.protobuf.Parser;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;

/** The responses of a stream, for one thread that waits for them. A slow reader slows the server down. */
public final class ResponseQueue<A> implements ResponseStream, AutoCloseable {
    private static final int QUEUED_MAX = 4;

    private final Parser<A> parser;

    /** An empty element is the end. */
    private final BlockingQueue<Optional<Bytes>> queue = new LinkedBlockingQueue<>();

    private volatile @Nullable KvorumException error;
    private volatile boolean closed;
    private volatile Runnable ready = () -> {};
    private volatile Runnable cancel = () -> {};

    /** Creates an empty queue. */
    public ResponseQueue(Parser<A> parser) {
        this.parser = parser;
    }

    /**
     * Names the source, before the first read.
     *
     * @param whenReady lets it send more
     * @param whenClosed ends it
     */
    public void from(Runnable whenReady, Runnable whenClosed) {
        ready = whenReady;
        cancel = whenClosed;
    }

    /**
     * Waits for the next response; empty if the stream has ended or is closed.
     *
     * @throws KvorumException if the stream has failed, or the thread is interrupted
     */
    public Optional<A> next() {
        Optional<Bytes> next;
        try {
            next = queue.take();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new KvorumException(StatusCode.CANCELED, GoStatus.CANCELED);
        }
        var failure = error;
        if (closed) {
            return Optional.empty();
        }
        if (next.isEmpty() && failure != null) {
            throw failure;
        }
        if (isReady()) {
            ready.run();
        }
        return next.map(message -> BlockingRpc.parse(parser, message));
    }

    @Override
    public boolean isReady() {
        return queue.size() < QUEUED_MAX;
    }

    @Override
    public void send(Bytes response) {
        queue.add(Optional.of(response));
    }

    @Override
    public void complete() {
        queue.add(Optional.empty());
    }

    @Override
    public void fail(RpcException reason) {
        error = Errors.of(reason);
        complete();
    }

    /** Ends the stream, and wakes up the reader. Any thread may call it. */
    @Override
    public void close() {
        closed = true;
        cancel.run();
        complete();
    }
}
