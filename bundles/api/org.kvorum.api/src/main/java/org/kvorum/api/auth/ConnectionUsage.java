// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.util.concurrent.atomic.AtomicLong;

/** Counts what the calls of one client connection do. Thread-safe. */
public final class ConnectionUsage {
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong watches = new AtomicLong();
    private volatile String user = "";

    /** Counts a request, or a message of a stream. */
    public void received(long length) {
        requests.incrementAndGet();
        bytes.addAndGet(length);
    }

    void responded(long length) {
        bytes.addAndGet(length);
    }

    /** Counts a call that has exceeded a limit. */
    public void refused() {
        refusals.incrementAndGet();
    }

    /** Counts new watches, or with a negative number those that have ended. */
    public void addWatches(long count) {
        watches.addAndGet(count);
    }

    /** Records the client of a call. A call without a name, such as a login, changes nothing. */
    public void identified(String name) {
        if (!name.isEmpty() && !name.equals(user)) {
            user = name;
        }
    }

    /** Returns the current counts. */
    public Counts counts() {
        return new Counts(user, requests.get(), bytes.get(), refusals.get(), watches.get());
    }

    /**
     * The counts since a connection was opened.
     *
     * @param user its last user; empty if there was none
     * @param bytes the size of the requests and the responses
     * @param watches the watches that are open now
     */
    public record Counts(String user, long requests, long bytes, long refusals, long watches) {
        /** Returns the counts since earlier ones. */
        public Counts since(Counts earlier) {
            return new Counts(
                    user, requests - earlier.requests, bytes - earlier.bytes, refusals - earlier.refusals, watches);
        }
    }
}
