// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Usage;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;

/**
 * The accounts of all users, or of all prefixes. Many names without limits share one account, so that clients cannot
 * fill the memory or the metrics. Thread-safe.
 */
final class AccountBook<K> {
    static final String USER = "user";

    private static final int NAMES_MAX = 100;
    private static final String OTHERS = "(others)";

    private final String kind;
    private final UnaryOperator<K> kept;
    private final Function<K, String> names;
    private final Metrics.Counter requests;
    private final Metrics.Counter bytes;
    private final Metrics.Counter refusals;
    private final CounterSeries allRefusals;
    private final Map<K, Account> accounts = new ConcurrentHashMap<>();
    private final Map<String, Counts> counts = new ConcurrentHashMap<>();
    private volatile Function<K, Limit> limits = key -> Limit.NONE;
    private volatile @Nullable Account others;

    /** The counts of one name. */
    record Counts(Count requests, Count sizes, Count refusals, CounterSeries allRefusals) {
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
        return shared != null && limits.apply(key).equals(Limit.NONE) ? shared : open(key);
    }

    private synchronized Account open(K key) {
        var limit = limits.apply(key);
        boolean room = accounts.size() < NAMES_MAX;
        if (!room && limit.equals(Limit.NONE)) {
            var shared = others == null ? new Account(OTHERS, limit, counts(OTHERS)) : others;
            others = shared;
            return shared;
        }
        return accounts.computeIfAbsent(kept.apply(key), absent -> {
            var name = names.apply(key);
            return new Account(
                    name.isEmpty() ? "a " + kind + " without a name" : kind + " \"" + name + "\"",
                    limit,
                    counts(room ? name : OTHERS));
        });
    }

    private Counts counts(String name) {
        return counts.computeIfAbsent(
                name,
                absent -> new Counts(count(requests, name), count(bytes, name), count(refusals, name), allRefusals));
    }

    private static Count count(Metrics.Counter counter, String name) {
        return new Count(new LongAdder(), counter.with(name));
    }

    Stream<Usage> usage() {
        return counts.entrySet().stream().map(entry -> {
            var of = entry.getValue();
            return new Usage(
                    kind.equals(USER),
                    entry.getKey(),
                    of.requests.sum.sum(),
                    of.sizes.sum.sum(),
                    of.refusals.sum.sum());
        });
    }
}
