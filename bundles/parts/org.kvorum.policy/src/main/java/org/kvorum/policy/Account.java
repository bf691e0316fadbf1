// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.concurrent.Ticker;
import org.kvorum.text.GoDuration;

/**
 * How much of its limits one user has used, or the requests for the keys of one prefix. Methods throw a
 * {@link RequestException} if a limit is reached. Running requests count as if they had succeeded, so that concurrent
 * requests cannot exceed a limit. Thread-safe.
 */
final class Account implements RequestPolicy.WatchCount {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final String owner;
    private final AccountBook.Counts counts;
    private volatile Limit limit;

    private final TokenBucket requestPace = new TokenBucket();
    private final TokenBucket renewalPace = new TokenBucket();
    private final TokenBucket bytePace = new TokenBucket();
    private final Set<Long> leases = new HashSet<>();
    private long grants;
    private long largeReads;
    private long watches;
    private long comingKeys;
    private long comingBytes;

    /**
     * Creates the account.
     *
     * @param owner the user or the prefix, as errors name it
     */
    Account(String owner, Limit limit, AccountBook.Counts counts) {
        this.owner = owner;
        this.limit = limit;
        this.counts = counts;
    }

    Limit limit() {
        return limit;
    }

    AccountBook.Counts counts() {
        return counts;
    }

    void limit(Limit next) {
        limit = next;
    }

    /**
     * Counts a call, unless it comes too early. Renewals have a rate of their own, so that other requests cannot make a
     * lease expire.
     *
     * @param shown whether it appears in the statistics
     */
    void call(Ticker ticker, ApiMethod method, boolean shown) {
        var current = limit;
        if (current.isPaced()) {
            boolean renewal = method.equals(ApiMethod.LEASE_KEEP_ALIVE);
            synchronized (this) {
                long now = ticker.nanos();
                var pace = renewal ? renewalPace : requestPace;
                requireNo(pace.delay(now, current.requestsPerSecond()), current.requestsPerSecond(), "requests");
                if (!renewal) {
                    requireNo(bytePace.delay(now, current.bytesPerSecond()), current.bytesPerSecond(), "bytes");
                }
                pace.use(1);
            }
        }
        if (shown) {
            counts.request();
        }
    }

    private void requireNo(long delayNanos, long perSecond, String unit) {
        if (0 < delayNanos) {
            long milliseconds = (delayNanos + MILLISECOND_NANOS - 1) / MILLISECOND_NANOS;
            throw reached(
                    perSecond + " " + unit + " per second",
                    "try again in " + GoDuration.format(Duration.ofMillis(milliseconds)));
        }
    }

    /** Counts the size of a request or a response. If that is too much, the next call has to wait longer. */
    void bytes(long size, boolean shown) {
        if (shown) {
            counts.bytes(size);
        }
        if (limit.bytesPerSecond() > 0) {
            synchronized (this) {
                bytePace.use(size);
            }
        }
    }

    synchronized void beginLargeRead() {
        long max = limit.largeReads();
        if (max > 0 && largeReads >= max) {
            throw reached(max + " concurrent large reads", "try again when one has finished");
        }
        largeReads++;
    }

    synchronized void endLargeRead() {
        largeReads--;
    }

    @Override
    public synchronized void openWatch() {
        long max = limit.watches();
        if (max > 0 && watches >= max) {
            throw reached(max + " open watches", "cancel one first");
        }
        watches++;
    }

    synchronized boolean hasWatches() {
        return watches > 0;
    }

    @Override
    public synchronized void closeWatches(long count) {
        watches -= count;
    }

    synchronized void beginGrant(LongPredicate exists) {
        long max = limit.leases();
        if (max > 0 && leases.size() + grants >= max) {
            leases.removeIf(id -> !exists.test(id));
            if (leases.size() + grants >= max) {
                throw reached(max + " leases", "revoke one first");
            }
        }
        grants++;
    }

    /** Remembers the new lease; 0 if there is none. */
    synchronized void endGrant(long id) {
        grants--;
        if (id != 0) {
            leases.add(id);
        }
    }

    /**
     * Begins a write that adds to the keys.
     *
     * @param stored returns what is in the store. It is called under the lock: a write that ends meanwhile must be
     *     there, or still count as running
     */
    synchronized void beginWrite(Supplier<KeyUsage> stored, KeyUsage added) {
        var current = limit;
        var there = stored.get();
        if (current.keys() > 0 && added.keys() > 0 && there.keys() + comingKeys + added.keys() > current.keys()) {
            throw reached(current.keys() + " keys", "delete some first");
        }
        if (current.storedBytes() > 0
                && added.bytes() > 0
                && there.bytes() + comingBytes + added.bytes() > current.storedBytes()) {
            throw reached(current.storedBytes() + " bytes of keys and values", "delete some first");
        }
        comingKeys += added.keys();
        comingBytes += added.bytes();
    }

    synchronized void endWrite(KeyUsage added) {
        comingKeys -= added.keys();
        comingBytes -= added.bytes();
    }

    private RequestException reached(String most, String remedy) {
        counts.refusal();
        return new RequestException(ErrorCode.LIMIT_REACHED, owner + " is limited to " + most + ": " + remedy);
    }
}
