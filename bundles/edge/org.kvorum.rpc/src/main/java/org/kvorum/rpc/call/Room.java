// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Makes the thread that produces an answer wait until its connection has room. Other answers can continue in the
 * meantime.
 */
public final class Room {
    private static final int LOOK_MILLIS = 100;

    /** After a minute, a client that does not read must no longer occupy memory and a thread. */
    private static final int LOOKS_MAX = 600;

    /** The same if other answers are waiting for a thread: ten seconds. */
    private static final int LOOKS_MAX_IF_WANTED = 100;

    private final Semaphore turns;
    private final BooleanSupplier wanted;
    private final BooleanSupplier open;
    private final BooleanSupplier cancelled;

    /**
     * Creates the object.
     *
     * @param turns permits to produce answers; the thread holds one, except while it waits
     * @param wanted returns whether other answers are waiting for a thread
     * @param open returns whether the connection has room
     * @param cancelled returns whether the client has canceled the call
     */
    Room(Semaphore turns, BooleanSupplier wanted, BooleanSupplier open, BooleanSupplier cancelled) {
        this.turns = turns;
        this.wanted = wanted;
        this.open = open;
        this.cancelled = cancelled;
    }

    /** Wakes the waiting thread, so that it checks the connection again. */
    public synchronized void changed() {
        notifyAll();
    }

    /**
     * Waits until the connection has room. Returns {@code false} if the client has canceled the call.
     *
     * @throws IOException if the client does not read for too long, or if the server stops
     */
    public boolean await() throws IOException {
        turns.release();
        try {
            return awaitOpen();
        } finally {
            turns.acquireUninterruptibly();
        }
    }

    private synchronized boolean awaitOpen() throws IOException {
        for (int looks = 0; !cancelled.getAsBoolean(); looks++) {
            if (open.getAsBoolean()) {
                return true;
            }
            if (looks >= LOOKS_MAX || (looks >= LOOKS_MAX_IF_WANTED && wanted.getAsBoolean())) {
                throw new IOException("the client has read nothing for too long");
            }
            try {
                wait(LOOK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the server is being stopped", e);
            }
        }
        return false;
    }
}
