// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

/**
 * Allows an amount per second, with bursts of up to one second's amount. Something whose size is known only afterwards
 * may exceed that; then the next one has to wait longer. Not thread-safe.
 */
final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    private double left;
    private long updated;
    private boolean begun;

    /**
     * Returns the time in nanoseconds after which something may be used; 0 if that is now.
     *
     * @param perSecond the amount per second; 0 for no limit
     */
    long delay(long now, long perSecond) {
        if (perSecond == 0) {
            begun = false;
            return 0;
        }
        left = begun
                ? Math.min((double) perSecond, left + (now - updated) * (perSecond / NANOS_PER_SECOND))
                : perSecond;
        begun = true;
        updated = now;
        return left >= 1 ? 0 : (long) Math.ceil((1 - left) * NANOS_PER_SECOND / perSecond);
    }

    void use(long amount) {
        left -= amount;
    }
}
