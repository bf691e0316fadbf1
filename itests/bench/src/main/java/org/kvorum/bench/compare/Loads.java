// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.h2.Security;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.FillLoad;
import org.kvorum.bench.load.Handshakes;
import org.kvorum.bench.load.KeepAliveLoad;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.LeaseGrantLoad;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Progress;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.RangeLoad;
import org.kvorum.bench.load.Result;
import org.kvorum.bench.load.TxnLoad;
import org.kvorum.bench.load.Values;
import org.kvorum.bench.load.WatchFanout;

/**
 * The loads of a comparison, by name. Each run creates new ones.
 *
 * @param keySpace number of keys
 * @param valueBytes size of each value
 * @param fillBatch puts in each transaction when the key space is filled; 1 for plain puts
 * @param warmup before each measurement
 * @param duration of each measurement
 */
public record Loads(long keySpace, int valueBytes, int fillBatch, Duration warmup, Duration duration) {

    private static final int SOME_CLIENTS = 100;
    private static final int SOME_CONNECTIONS = 10;
    private static final int MANY_CLIENTS = 1_000;
    private static final int MANY_CONNECTIONS = 100;
    private static final int FEW_CLIENTS = 10;
    private static final int PAGE_KEYS = 1_000;
    private static final int LARGE_PAGE_KEYS = 500;
    private static final int LARGE_PAGE_CLIENTS = 2;
    private static final int LARGE_KEY_SPACE = 50_000;
    private static final int LARGE_VALUE_BYTES = 4_096;
    private static final int LARGE_FILL_BATCH = 20;
    private static final int FILL_CLIENTS = 16;
    private static final int FILL_CLIENTS_OF_PLAIN_PUTS = 500;
    private static final int FILL_CONNECTIONS = 10;
    private static final int WATCHERS = 1_000;
    private static final int WATCH_STREAMS = 100;
    private static final int WATCH_CONNECTIONS = 11;
    private static final long TTL_SECONDS = 600;

    /** The suffix of loads whose requests go to the leader only. */
    private static final String LEADER_ONLY = "-leader";

    private static final String FOLLOWER_ONLY = "-follower";

    private static final String LARGE_PAGES = "pages-4k";
    private static final String SHUFFLED_PAGES = LARGE_PAGES + "-shuffled";

    /** The default loads for a cluster of several members. */
    private static final List<String> OF_SEVERAL =
            List.of("put-1000", "put-1000" + LEADER_ONLY, "range-1000", "range-serializable-1000", "put-1");

    /** Runs a load against the servers at these addresses. */
    @FunctionalInterface
    interface Trial {
        Result run(List<InetSocketAddress> servers, Supplier<Optional<ProcessUsage>> usage, Progress progress)
                throws IOException, InterruptedException;
    }

    /** Returns the names of the default loads, in a useful order. */
    public List<String> names(int members) {
        return members == 1 ? List.copyOf(trials().keySet()) : OF_SEVERAL;
    }

    /** Returns whether there is a load of this name. */
    public boolean has(String name) {
        return find(base(name)) != null;
    }

    private @Nullable Trial find(String name) {
        return switch (name) {
            case LARGE_PAGES, SHUFFLED_PAGES -> largePages(name);
            default -> trials().get(name);
        };
    }

    private static String base(String name) {
        return name.replace(LEADER_ONLY, "").replace(FOLLOWER_ONLY, "");
    }

    Result run(String name, Cluster cluster, Progress progress) throws IOException, InterruptedException {
        Trial trial = find(base(name));
        if (trial == null) {
            throw new IllegalArgumentException("no load '" + name + "'");
        }
        List<InetSocketAddress> servers = cluster.addresses();
        if (name.endsWith(LEADER_ONLY)) {
            servers = List.of(servers.get(cluster.leader()));
        } else if (name.endsWith(FOLLOWER_ONLY)) {
            servers = List.of(servers.get((cluster.leader() + 1) % servers.size()));
        }
        return trial.run(servers, cluster::usage, progress);
    }

    private Map<String, Trial> trials() {
        Keys keys = new Keys("bench/", keySpace);
        Values values = new Values(valueBytes, 1);
        Map<String, Trial> trials = new LinkedHashMap<>();
        trials.put("put-1", one(new PutLoad(keys, values, false)));
        trials.put("put-1000", many(new PutLoad(keys, values, false)));
        trials.put("range-1", one(new RangeLoad(keys, values, false, true)));
        trials.put("range-1000", many(new RangeLoad(keys, values, false, true)));
        trials.put("range-serializable-1000", many(new RangeLoad(keys, values, true, true)));
        // A separate prefix, so that on a new server the compares of each key's first transaction succeed too.
        trials.put("txn-1000", many(new TxnLoad(new Keys("txn/", keySpace), values)));
        if (keySpace >= PAGE_KEYS) {
            trials.put("pages-10", few(new RangeLoad(keys, values, false, true, PAGE_KEYS)));
        }
        trials.put("watch-fanout", this::fanout);
        trials.put("lease-grant-1000", many(new LeaseGrantLoad(TTL_SECONDS, false)));
        trials.put("lease-keepalive-1000", many(new KeepAliveLoad(TTL_SECONDS)));
        trials.put("put-100", some(new PutLoad(keys, values, false)));
        if (Security.tls() != null) {
            trials.put(
                    "handshake-10",
                    (servers, usage, progress) ->
                            Handshakes.run(servers, usage, new Plan(FEW_CLIENTS, warmup, duration, 0, 0, 1)));
        }
        return trials;
    }

    /** Writes more data than fits in the caches of a member, and reads pages of it. */
    private Trial largePages(String name) {
        Keys keys = new Keys(name + "/", LARGE_KEY_SPACE);
        Values values = new Values(LARGE_VALUE_BYTES, 1);
        return (servers, usage, progress) -> {
            FillLoad fill = new FillLoad(keys, values, LARGE_FILL_BATCH);
            try (Engine engine = Engine.open(servers, FILL_CONNECTIONS, 1, usage, progress)) {
                engine.runAll(name.equals(SHUFFLED_PAGES) ? fill.shuffled() : fill, fill.operations());
            }
            Load pages = new RangeLoad(keys, values, false, false, LARGE_PAGE_KEYS);
            return trial(pages, LARGE_PAGE_CLIENTS, LARGE_PAGE_CLIENTS).run(servers, usage, progress);
        };
    }

    private Trial some(Load load) {
        return trial(load, SOME_CLIENTS, SOME_CONNECTIONS);
    }

    private Trial few(Load load) {
        return trial(load, FEW_CLIENTS, FEW_CLIENTS);
    }

    private Trial one(Load load) {
        return trial(load, 1, 1);
    }

    private Trial many(Load load) {
        return trial(load, MANY_CLIENTS, MANY_CONNECTIONS);
    }

    private Trial trial(Load load, int clients, int connections) {
        return (servers, usage, progress) -> {
            try (Engine engine = Engine.open(servers, connections, 1, usage, progress)) {
                return engine.run(load, new Plan(clients, warmup, duration, 0, 0, 1));
            }
        };
    }

    private Result fanout(List<InetSocketAddress> servers, Supplier<Optional<ProcessUsage>> usage, Progress progress)
            throws IOException, InterruptedException {
        try (Engine engine = Engine.open(servers, WATCH_CONNECTIONS, 1, usage, progress)) {
            return new WatchFanout("watched", WATCHERS, WATCH_STREAMS, valueBytes, 1)
                    .run(engine, new Plan(1, warmup, duration, 0, 0, 1));
        }
    }

    /** Writes all keys of the key space. */
    Result fill(Cluster cluster, Progress progress) throws IOException, InterruptedException {
        int clients = fillBatch == 1 ? FILL_CLIENTS_OF_PLAIN_PUTS : FILL_CLIENTS;
        FillLoad load = new FillLoad(new Keys("bench/", keySpace), new Values(valueBytes, 1), fillBatch);
        try (Engine engine = Engine.open(cluster.addresses(), FILL_CONNECTIONS, 1, cluster::usage, progress)) {
            Result result = engine.run(load, Plan.ofTotal(clients, load.operations()));
            if (!result.errors().isEmpty()) {
                throw new IOException("could not fill " + cluster.kind().name() + ": " + result.errors());
            }
            return result;
        }
    }
}
