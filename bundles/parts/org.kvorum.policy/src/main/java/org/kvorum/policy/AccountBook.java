// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Usage;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;

/**
 * The accounts of all users, or of all prefixes. Of the names without limits, only the busiest have their own account,
 * so that clients cannot fill the memory or the metrics. They are chosen as in the cache policy TinyLFU: the requests
 * of the other names are counted by hash, and a name replaces one that has had fewer requests lately. Thread-safe.
 */
final class AccountBook<K> {
    static final String USER = "user";

    private static final int NAMES_MAX = 100;
    private static final String OTHERS = "(others)";

    /** The comparison begins again after so many requests of other names. Also the number of their counters. */
    private static final int WINDOW = 1024;

    /** A name is compared once in so many of its requests, so that rare ones take no lock. */
    private static final int CANDIDATE_REQUESTS = 8;

    private final String kind;
    private final UnaryOperator<K> kept;
    private final Function<K, String> names;
    private final Metrics.Counter requests;
    private final Metrics.Counter bytes;
    private final Metrics.Counter refusals;
    private final CounterSeries allRefusals;
    private final Map<K, Account> accounts = new ConcurrentHashMap<>();
    private final AtomicInteger misses = new AtomicInteger();
    private volatile AtomicIntegerArray candidates = new AtomicIntegerArray(0);

    /** The requests of each account at the beginning of the window. Guarded by this, like the next one. */
    private final Map<K, Long> earlierRequests = new HashMap<>();

    /** The names that have series in the metrics. A series cannot be removed, so these are the first ones. */
    private final Set<String> labels = new HashSet<>();

    private volatile Function<K, Limit> limits = key -> Limit.NONE;
    private volatile @Nullable Account others;

    /** The counts of one name. */
    record Counts(String name, Count requests, Count sizes, Count refusals, CounterSeries allRefusals) {
        void request() {
            requests.add(1);
        }

        void bytes(long size) {
            sizes.add(size);
        }

        void refusal() {
            refusals.add(1);
            allRefusals.increment();
        }
    }

    private record Count(LongAdder sum, CounterSeries series) {
        void add(long amount) {
            sum.add(amount);
            series.add((double) amount);
        }
    }

    /**
     * Creates an empty book.
     *
     * @param kind {@code user} or {@code prefix}; a part of the names of the metrics, and their label
     * @param kept returns the key for an account that is opened: the given one may be a part of a large request
     * @param names returns a key as text
     * @param metrics shows the names to everybody
     */
    AccountBook(
            String kind, UnaryOperator<K> kept, Function<K, String> names, Metrics metrics, CounterSeries allRefusals) {
        this.kind = kind;
        this.kept = kept;
        this.names = names;
        this.allRefusals = allRefusals;
        this.requests = metrics.counter(
                "kvorum_" + kind + "_requests_total", "Total number of requests, by " + kind + ".", kind);
        this.bytes = metrics.counter(
                "kvorum_" + kind + "_bytes_total", "Total bytes of requests and responses, by " + kind + ".", kind);
        this.refusals = metrics.counter(
                "kvorum_" + kind + "_refusals_total",
                "Total number of requests that exceeded a limit of the " + kind + ".",
                kind);
    }

    /** Changes the limits of all accounts. */
    synchronized void limit(Function<K, Limit> next) {
        limits = next;
        accounts.forEach((key, account) -> account.limit(next.apply(key)));
    }

    Account of(K key) {
        var known = accounts.get(key);
        if (known != null) {
            return known;
        }
        var shared = others;
        if (shared == null || !limits.apply(key).equals(Limit.NONE)) {
            return open(key);
        }
        if (misses.incrementAndGet() % WINDOW == 0) {
            beginWindow();
        }
        int recent = candidates.incrementAndGet(Math.floorMod(key.hashCode(), WINDOW));
        return recent % CANDIDATE_REQUESTS == 0 ? replace(key, recent).orElse(shared) : shared;
    }

    private synchronized Account open(K key) {
        if (accounts.size() < NAMES_MAX || !limits.apply(key).equals(Limit.NONE)) {
            return accounts.computeIfAbsent(kept.apply(key), this::newAccount);
        }
        var shared = others;
        if (shared == null) {
            beginWindow();
            shared = new Account(OTHERS, Limit.NONE, counts(OTHERS, OTHERS));
            others = shared;
        }
        return shared;
    }

    private synchronized void beginWindow() {
        candidates = new AtomicIntegerArray(WINDOW);
        earlierRequests.clear();
        accounts.forEach((key, account) ->
                earlierRequests.put(key, account.counts().requests.sum.sum()));
    }

    /** Opens an account in place of the least busy one without a limit, if that has had fewer requests. */
    private synchronized Optional<Account> replace(K key, long recent) {
        K idlest = null;
        long least = recent;
        long unlimited = 0;
        for (var entry : accounts.entrySet()) {
            if (entry.getValue().limit().equals(Limit.NONE)) {
                unlimited++;
                long used =
                        entry.getValue().counts().requests.sum.sum() - earlierRequests.getOrDefault(entry.getKey(), 0L);
                // A stream keeps the account that it began with.
                if (used < least && !entry.getValue().hasWatches()) {
                    least = used;
                    idlest = entry.getKey();
                }
            }
        }
        if (NAMES_MAX <= unlimited && !accounts.containsKey(key)) {
            if (idlest == null) {
                return Optional.empty();
            }
            accounts.remove(idlest);
            earlierRequests.remove(idlest);
        }
        var name = kept.apply(key);
        // It keeps the requests with which it has won, or it would be the next to go.
        earlierRequests.putIfAbsent(name, -recent);
        return Optional.of(accounts.computeIfAbsent(name, this::newAccount));
    }

    private Account newAccount(K key) {
        var name = names.apply(key);
        if (labels.size() < NAMES_MAX) {
            labels.add(name);
        }
        return new Account(
                name.isEmpty() ? "a " + kind + " without a name" : kind + " \"" + name + "\"",
                limits.apply(key),
                counts(name, labels.contains(name) ? name : OTHERS));
    }

    private Counts counts(String name, String label) {
        return new Counts(name, count(requests, label), count(bytes, label), count(refusals, label), allRefusals);
    }

    private static Count count(Metrics.Counter counter, String name) {
        return new Count(new LongAdder(), counter.with(name));
    }

    Stream<Usage> usage() {
        return Stream.concat(accounts.values().stream(), Stream.ofNullable(others))
                .map(Account::counts)
                .map(of -> new Usage(
                        kind.equals(USER), of.name, of.requests.sum.sum(), of.sizes.sum.sum(), of.refusals.sum.sum()));
    }
}
