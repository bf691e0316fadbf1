// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The conditions for bytes from one member to another. Thread-safe. */
final class Link {
    private boolean cut;
    private boolean stalled;
    private long delayNanos;
    private double dropChance;

    synchronized void cut() {
        cut = true;
        notifyAll();
    }

    /** Holds all bytes back until the link is healed, like a network that loses every packet. */
    synchronized void stall() {
        stalled = true;
    }

    /** Delays every piece by this time, and up to twice as long. */
    synchronized void delay(Duration delay) {
        delayNanos = delay.toNanos();
    }

    /** Closes the connection after a piece, with this probability. */
    synchronized void drop(double chance) {
        dropChance = chance;
    }

    synchronized void heal() {
        cut = false;
        stalled = false;
        delayNanos = 0;
        dropChance = 0;
        notifyAll();
    }

    synchronized boolean isBlocked() {
        return cut || stalled;
    }

    /** Waits until the next piece may pass. */
    void pass() throws IOException, InterruptedException {
        long nanos;
        synchronized (this) {
            while (stalled && !cut) {
                wait();
            }
            if (cut || (dropChance > 0 && ThreadLocalRandom.current().nextDouble() < dropChance)) {
                throw new IOException("connection lost");
            }
            nanos = delayNanos;
        }
        if (nanos > 0) {
            long jittered = nanos + ThreadLocalRandom.current().nextLong(nanos);
            Thread.sleep(jittered / 1_000_000, (int) (jittered % 1_000_000));
        }
    }
}
