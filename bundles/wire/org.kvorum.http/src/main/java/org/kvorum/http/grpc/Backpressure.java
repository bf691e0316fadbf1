// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.kvorum.api.rpc.RpcContext;

/**
 * Lets the producer of a long response wait until its client has read enough. Other responses can continue meanwhile.
 */
public final class Backpressure {
    private static final int POLL_MILLIS = 100;

    /** After a minute, a client that does not read must no longer occupy memory and a thread. */
    private static final int POLLS_MAX = 600;

    /** The same if other responses are waiting for a thread or for memory: ten seconds. */
    private static final int POLLS_MAX_IF_CONTENDED = 100;

    private final Semaphore producers;
    private final BooleanSupplier contended;

    private final BooleanSupplier ready;
    private final RpcContext call;

    /**
     * Creates the object for one response.
     *
     * @param producers permits to produce responses; the thread holds one, except while it waits
     * @param contended returns whether other responses are waiting for a thread or for memory
     */
    Backpressure(Semaphore producers, BooleanSupplier contended, BooleanSupplier ready, RpcContext call) {
        this.producers = producers;
        this.contended = contended;

        this.ready = ready;
        this.call = call;
    }

    /**
     * Blocks until the connection can take more. Only for the thread of {@link LargeMessageSender.Sink#stream}.
     *
     * @throws CancellationException if the client has canceled the call
     * @throws IOException if it does not read for too long
     */
    public void awaitReady() throws IOException {
        producers.release();
        try {
            poll();
        } finally {
            producers.acquireUninterruptibly();
        }
    }

    /** Must be called when the connection is ready again. Thread-safe. */
    public synchronized void wake() {
        notifyAll();
    }

    private synchronized void poll() throws IOException {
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
                throw new IOException("interrupted while waiting for the client to read", e);
            }
        }
        throw new CancellationException();
    }
}
