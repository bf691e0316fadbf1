// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory for output that clients have not read yet. A producer {@linkplain Account#reserve reserves} before it
 * builds a message, and waits if the pool is full. The bytes return when the socket takes them. Thread-safe.
 *
 * <pre>
 *   reservations of a           connections wait in turns,    while the pool is not full,
 *   connection, in order        in the queue for              and slow ones hold less than
 *
 *   [ ][ ][ ] --within its --+-- short messages ------------- all of it
 *                 share      +-- the same for new clients --- 15/16
 *                            +-- long responses ------------- 13/16
 *                            +-- long events; slow clients -- 5/8
 * </pre>
 *
 * <p>A reservation needs only one free byte, so a long message cannot starve, and the pool is exceeded by at most one
 * message. Output that cannot wait is {@linkplain Account#add added}, up to a ceiling.
 */
public final class OutputPool {
    /** A message of up to this length waits only for its own connection. It is also the smallest share. */
    public static final int SMALL_BYTES = 4 * 1024;

    /** The longest short message: a response that is built in memory, also as JSON. */
    private static final int SHORT_BYTES = 160 * 1024;

    /** The share of a connection is this part of what is free, so that the first ones leave memory for the next. */
    private static final int SHARES = 8;

    /** The pool has room for at least this many whole messages of clients that may be slow. */
    private static final int WHOLE_MESSAGES = 64;

    private static final long STALL_CHECK_MILLIS = 1000;

    private final long bytesMax;
    private final long ceilingBytes;

    /** What the accounts hold, each in one of these. Untrusted ones delay nobody: they only have a ceiling. */
    private final AtomicLong prompt = new AtomicLong();

    private final AtomicLong fresh = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final AtomicLong untrusted = new AtomicLong();

    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
    private final Turns shortMessages;
    private final Turns newClients;
    private final Turns longResponses;
    private final Turns others;
    private final List<Turns> queues;

    /** The connections in the queues. */
    private final AtomicInteger waiting = new AtomicInteger();

    // Guarded by this.
    private long nextTicket;
    private boolean checksStalls;

    /** The connections that wait for the pool. Guarded by the pool, except for the flag. */
    private static final class Turns {
        private final SequencedSet<Account> accounts = new LinkedHashSet<>();
        private final long slowBytesMax;
        private volatile boolean empty = true;

        Turns(long slowBytesMax) {
            this.slowBytesMax = slowBytesMax;
        }
    }

    /** Completes with the action that returns the memory. */
    private static final class Request extends CompletableFuture<Runnable> {
        private final long bytes;
        private final boolean event;

        Request(long bytes, boolean event) {
            this.event = event;
            this.bytes = bytes;
        }
    }

    OutputPool(long bytesMax, long ceilingBytes) {
        this.bytesMax = bytesMax;
        this.shortMessages = new Turns(bytesMax);
        this.newClients = new Turns(bytesMax / 16 * 15);
        this.longResponses = new Turns(bytesMax / 16 * 13);
        this.others = new Turns(bytesMax / 8 * 5);
        this.queues = List.of(shortMessages, newClients, longResponses, others);
        this.ceilingBytes = ceilingBytes;
    }

    /**
     * Returns a new account.
     *
     * @param hasShare whether its reservations wait while it holds more than its share. Otherwise they wait, except for
     *     small ones, while it holds half of the pool
     */
    Account open(ReadProgress client, boolean trusted, boolean hasShare) {
        var account = new Account(client, trusted ? prompt : untrusted, hasShare);
        accounts.add(account);
        return account;
    }

    /** Returns what the trusted connections hold. */
    long used() {
        return prompt.get() + fresh.get() + slow.get();
    }

    private boolean isOpen(Turns turns) {
        // New clients may turn out to be slow. One limit for three queues, so that these starve neither of the others.
        boolean leavesRest = turns.equals(shortMessages) || slow.get() + fresh.get() < newClients.slowBytesMax;
        return used() < bytesMax && slow.get() < turns.slowBytesMax && leavesRest;
    }

    /** Returns the connection that has waited longest, of those that may continue. */
    private @Nullable Account nextTurn() {
        Account next = null;
        for (var turns : queues) {
            if (!turns.empty && isOpen(turns) && (next == null || turns.accounts.getFirst().ticket < next.ticket)) {
                next = turns.accounts.getFirst();
            }
        }
        return next;
    }

    /** Grants what has become possible by a change of this account. */
    private void dispatch(Account changed) {
        var deliveries = new ArrayList<Runnable>();
        synchronized (this) {
            changed.advance(deliveries);
            for (var next = nextTurn(); next != null; next = nextTurn()) {
                // A client may have turned out to be slow while it waited.
                if (!others.equals(next.turns) && next.client.isSlow()) {
                    next.leaveTurns();
                } else {
                    next.grantFirst(deliveries);
                }
                next.advance(deliveries);
            }
            scheduleStallCheck();
        }
        deliveries.forEach(Runnable::run);
    }

    private synchronized void scheduleStallCheck() {
        for (var turns : queues) {
            if (!checksStalls && !turns.empty) {
                checksStalls = turns.accounts.getFirst().client.later(STALL_CHECK_MILLIS, this::closeStalled);
            }
        }
    }

    private synchronized void closeStalled() {
        checksStalls = false;
        for (var account : accounts) {
            boolean othersWait = waiting.get() > (account.turns == null ? 0 : 1);
            if (othersWait && account.held > 0 && account.isTrusted() && account.client.isStalled()) {
                account.client.later(0, () -> account.client.disconnectIfStalled(account.held));
            }
        }
        scheduleStallCheck();
    }

    /** Closes the connections with a backlog that were read least recently, until the excess is freed. */
    private synchronized void evict(boolean trusted, long excess) {
        long missing = excess;
        var candidates = new ArrayList<Map.Entry<Account, Long>>();
        for (var account : accounts) {
            if (account.isTrusted() == trusted && account.evicted) {
                missing -= account.held;
            } else if (account.isTrusted() == trusted && account.client.hasBacklog()) {
                candidates.add(Map.entry(account, account.client.readNanos()));
            }
        }
        candidates.sort(Comparator.comparingLong(Map.Entry::getValue));
        for (int i = 0; i < candidates.size() && missing > 0; i++) {
            var account = candidates.get(i).getKey();
            account.evicted = true;
            missing -= account.held;
            // Not immediately, because it may be the connection that is being read.
            account.client.later(0, () -> account.client.disconnect(account.held));
        }
    }

    /** What one connection holds of the pool, and what it waits for. Thread-safe. */
    public final class Account {
        private final ReadProgress client;
        private final boolean hasShare;

        /** The counter of the pool that includes {@link #held}. This account guards the changes of these three. */
        private volatile AtomicLong counter;

        private volatile long held;
        private volatile boolean closed;

        /**
         * Whether the client has not yet taken all that it asked for, beyond small messages, so its speed is unknown.
         */
        private volatile boolean isNew = true;

        /** The part of {@link #held} that waits for the windows of single streams. */
        private volatile long blockedBytes;

        /** The pool guards the changes of the remaining fields. */
        private final SequencedSet<Request> requests = new LinkedHashSet<>();

        private volatile boolean waits;
        private volatile boolean evicted;
        private @Nullable Turns turns;
        private long ticket;

        private Account(ReadProgress client, AtomicLong counter, boolean hasShare) {
            this.client = client;
            this.counter = counter;
            this.hasShare = hasShare;
        }

        /** Returns the memory that the connection holds. */
        long held() {
            return held;
        }

        /** Returns whether output waits for the client, or for memory. */
        boolean isBehind() {
            return waits || client.hasBacklog();
        }

        /** Returns the size of the whole pool. */
        public long poolBytes() {
            return bytesMax;
        }

        /** Returns how much the connection, or one of its streams, may hold before it waits for its own client. */
        public long share() {
            long free = bytesMax - used();
            if (client.hasBacklog()) {
                free = Math.min(free, others.slowBytesMax - slow.get());
            }
            return Math.max(SMALL_BYTES, free / SHARES);
        }

        /** A stream that its own window blocks must not delay the others. */
        private boolean isWithinShare() {
            long bytes = held - blockedBytes;
            return bytes < SMALL_BYTES || bytes < (hasShare ? share() : bytesMax / 2);
        }

        /** Returns whether a message of any length could be built now, so that nobody needs to know its length. */
        public boolean isPlentiful() {
            return used() < bytesMax / 2 && waiting.get() == 0 && !waits && isWithinShare();
        }

        /**
         * Returns whether so many bytes are better split, because a few slow clients would fill the pool. Not in an
         * idle one: a whole message outlasts any compaction.
         */
        public boolean prefersPieces(long bytes) {
            return bytes > bytesMax / WHOLE_MESSAGES && used() > bytesMax / 8 && (isNew || client.isSlow());
        }

        /** Returns whether {@link #reserve} would not wait. Enough for a message that this thread sends right away. */
        public boolean hasRoom(long bytes, boolean event) {
            if (bytes <= SMALL_BYTES) {
                return !hasShare || isWithinShare();
            }
            var wanted = turnsFor(bytes, event);
            return !waits && isWithinShare() && wanted.empty && isOpen(wanted);
        }

        private Turns turnsFor(long bytes, boolean event) {
            if (client.isSlow() || (event && bytes > SHORT_BYTES)) {
                return others;
            }
            if (bytes > SHORT_BYTES) {
                return longResponses;
            }
            return isNew ? newClients : shortMessages;
        }

        /**
         * Reserves memory, now or when it is the connection's turn; then the result completes on its event loop. Cancel
         * the result to stop waiting. The end of the connection does that too.
         *
         * @param event whether it is for an event, which many slow clients may get at once. Its watcher can catch up
         * @return the action that returns the memory; see {@link #take}
         */
        public CompletableFuture<Runnable> reserve(long bytes, boolean event) {
            if (hasRoom(bytes, event)) {
                return CompletableFuture.completedFuture(take(bytes));
            }
            var request = new Request(bytes, event);
            synchronized (OutputPool.this) {
                requests.add(request);
                waits = true;
            }
            var _ = request.exceptionally(canceled -> {
                withdraw(request);
                return () -> {};
            });
            if (closed) {
                request.cancel(false);
            }
            dispatch(this);
            return request;
        }

        private void withdraw(Request request) {
            synchronized (OutputPool.this) {
                if (!requests.isEmpty() && requests.getFirst().equals(request)) {
                    leaveTurns();
                }
                requests.remove(request);
            }
            dispatch(this);
        }

        /** Grants the first requests if they are small, and lets the next one wait for the pool. */
        private void advance(List<Runnable> deliveries) {
            while (turns == null && !requests.isEmpty() && isWithinShare()) {
                var first = requests.getFirst();
                if (first.bytes <= SMALL_BYTES) {
                    grantFirst(deliveries);
                } else {
                    var next = turnsFor(first.bytes, first.event);
                    next.accounts.add(this);
                    next.empty = false;
                    turns = next;
                    waiting.incrementAndGet();
                    ticket = nextTicket++;
                }
            }
            waits = !requests.isEmpty();
        }

        private void leaveTurns() {
            var left = turns;
            if (left != null) {
                left.accounts.remove(this);
                left.empty = left.accounts.isEmpty();
                turns = null;
                waiting.decrementAndGet();
            }
        }

        private void grantFirst(List<Runnable> deliveries) {
            leaveTurns();
            var request = requests.removeFirst();
            var release = take(request.bytes);
            Runnable complete = () -> {
                if (!request.complete(release)) {
                    release.run();
                }
            };
            deliveries.add(() -> client.soon(complete));
        }

        /** Takes memory without waiting. Returns the action that returns it, which is thread-safe and idempotent. */
        public Runnable take(long bytes) {
            count(bytes);
            var released = new AtomicBoolean();
            return () -> {
                if (released.compareAndSet(false, true)) {
                    add(-bytes);
                }
            };
        }

        /** Counts output that exists; a negative number returns its memory. */
        public void add(long change) {
            count(change);
            if (change < 0) {
                wake();
            }
        }

        /** Counts output that was just passed to the event loop, until that has written it to the channel. */
        public void handOver(long bytes) {
            client.soon(take(bytes));
        }

        private synchronized void count(long change) {
            if (closed) {
                return;
            }
            // Until it is empty, because the client of a long message shows only later how fast it is.
            boolean mayBeSlow =
                    client.hasBacklog() || change > SHORT_BYTES || (change > SMALL_BYTES && client.isSlow());
            if (mayBeSlow && (counter.equals(prompt) || counter.equals(fresh))) {
                moveTo(slow);
            } else if (isNew && change > SMALL_BYTES && counter.equals(prompt)) {
                moveTo(fresh);
            }
            held += change;
            counter.addAndGet(change);
            if (held == 0 && (counter.equals(slow) || counter.equals(fresh))) {
                counter = prompt;
                // A socket takes the first messages of any client.
                isNew &= waits;
            }
        }

        private synchronized void moveTo(AtomicLong next) {
            // In this order, so that the pool never looks emptier than it is.
            next.addAndGet(held);
            counter.addAndGet(-held);
            counter = next;
        }

        private void wake() {
            if (waits || waiting.get() > 0) {
                dispatch(this);
            }
        }

        private boolean isTrusted() {
            return !counter.equals(untrusted);
        }

        void trust() {
            synchronized (this) {
                if (!isTrusted()) {
                    moveTo(prompt);
                }
            }
            wake();
        }

        /**
         * Reports the HTTP/2 streams, after they have written all that they can. Event loop only.
         *
         * @param backlog whether output waits in them
         * @param read whether some has left them since the last report
         * @param blocked the memory of those that wait for their own windows
         */
        public void streams(boolean backlog, boolean read, long blocked) {
            client.streams(backlog, read);
            if (blocked != blockedBytes) {
                blockedBytes = blocked;
                wake();
            }
            if (backlog) {
                checkBacklog();
            }
        }

        /** Reports whether output waits for the socket, and whether that has taken some. Event loop only. */
        void socket(boolean backlog, boolean read) {
            client.socket(backlog, read);
            if (backlog && !read) {
                checkBacklog();
            }
        }

        private void checkBacklog() {
            count(0);
            long excess = excess();
            if (excess > 0 && !evicted) {
                evict(isTrusted(), excess);
            }
        }

        private long excess() {
            return isTrusted() ? used() - ceilingBytes : untrusted.get() - bytesMax;
        }

        /** Returns whether output that has not waited exceeds the ceiling of the pool. */
        public boolean isOverrun() {
            return excess() > 0;
        }

        /** Returns whether the connection must be closed, because the pool is overrun. */
        public boolean isEvicted() {
            return evicted;
        }

        /** Returns everything, at the end of the connection. */
        void close() {
            synchronized (this) {
                closed = true;
                counter.addAndGet(-held);
                held = 0;
            }
            accounts.remove(this);
            List<Request> left;
            synchronized (OutputPool.this) {
                left = List.copyOf(requests);
                requests.clear();
                leaveTurns();
            }
            left.forEach(request -> request.cancel(false));
            wake();
        }
    }
}
