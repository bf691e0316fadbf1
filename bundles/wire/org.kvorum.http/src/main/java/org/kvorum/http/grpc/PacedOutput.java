// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.bytes.Bytes;

/**
 * Sends a long response in pieces, only as fast as the client reads. Other responses can continue while it waits. Only
 * the thread of {@link LargeMessageSender.Sink#stream} may write; {@link #flush} sends the last piece.
 *
 * <p>Writing throws a {@link CancellationException} if the client has canceled the call, and an {@link IOException} if
 * it does not read for too long or the server stops.
 */
public final class PacedOutput extends OutputStream {
    private static final int PIECE_BYTES = 64 * 1024;
    private static final int POLL_MILLIS = 100;

    /** After a minute, a client that does not read must no longer occupy memory and a thread. */
    private static final int POLLS_MAX = 600;

    /** The same if other responses are waiting for a thread: ten seconds. */
    private static final int POLLS_MAX_IF_CONTENDED = 100;

    private final Semaphore producers;
    private final BooleanSupplier contended;
    private final Consumer<Bytes> pieces;
    private final BooleanSupplier ready;
    private final RpcContext call;
    private byte[] piece = new byte[PIECE_BYTES];
    private int filled;

    /**
     * Creates the output.
     *
     * @param producers permits to produce responses; the thread holds one, except while it waits
     * @param contended returns whether other responses are waiting for a thread
     */
    PacedOutput(
            Semaphore producers,
            BooleanSupplier contended,
            Consumer<Bytes> pieces,
            BooleanSupplier ready,
            RpcContext call) {
        this.producers = producers;
        this.contended = contended;
        this.pieces = pieces;
        this.ready = ready;
        this.call = call;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int at = 0; at < length; ) {
            int count = Math.min(length - at, PIECE_BYTES - filled);
            System.arraycopy(source, offset + at, piece, filled, count);
            at += count;
            filled += count;
            if (filled == PIECE_BYTES) {
                producers.release();
                try {
                    awaitReady();
                } finally {
                    producers.acquireUninterruptibly();
                }
                pieces.accept(Bytes.wrap(piece));
                piece = new byte[PIECE_BYTES];
                filled = 0;
            }
        }
    }

    @Override
    public void flush() {
        if (filled > 0) {
            pieces.accept(Bytes.wrap(Arrays.copyOf(piece, filled)));
            filled = 0;
        }
    }

    /** Must be called when the connection is ready again. Thread-safe. */
    public synchronized void wake() {
        notifyAll();
    }

    private synchronized void awaitReady() throws IOException {
        for (int polls = 0; !call.isCancelled(); polls++) {
            if (ready.getAsBoolean()) {
                return;
            }
            if (polls >= POLLS_MAX || (polls >= POLLS_MAX_IF_CONTENDED && contended.getAsBoolean())) {
                throw new IOException("timed out waiting for the client to read");
            }
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the server is being stopped", e);
            }
        }
        throw new CancellationException();
    }
}
