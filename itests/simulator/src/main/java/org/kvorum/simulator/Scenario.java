// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The parameters of a run. The seed chooses each of them with dice of its own, so a new parameter changes no other. A
 * run has only some of the faults, because one fault may hide the effects of another. Immutable.
 */
public final class Scenario {
    /** A parameter, and how a seed chooses it. */
    record Choice<T>(String name, Function<Dice, T> draw) {}

    /** The ways in which a whole cluster is lost and made again. */
    enum Disaster {
        NONE,
        RESTORE,
        FORCE_NEW_CLUSTER
    }

    /** The kinds of targets for a continuous backup. */
    enum Backup {
        NONE,
        RELIABLE,
        FAULTY,
        /** Faulty, and refuses to delete. */
        LOCKED
    }

    /** The amount of data. */
    enum Data {
        /** A few keys, so that requests conflict. */
        SMALL,
        /** Enough keys for the read loops, and for branches in the index. */
        MANY_KEYS,
        /** Many keys and large values: trees of three levels, overflow pages, answers that are read in pieces. */
        LARGE
    }

    /** The kinds of requests, with their usual shares. */
    enum Ask {
        PUT(30),
        PUT_WITH_LEASE(6),
        RANGE(20),
        DELETE(8),
        TXN(20),
        COMPACT(3),
        GRANT(5),
        REVOKE(2),
        KEEP_ALIVE(6);

        private final int share;

        Ask(int share) {
            this.share = share;
        }
    }

    /** The initial number of members. */
    static final Choice<Integer> MEMBERS = oneOf("members", 1, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5);

    /** Whether the storage engine is durable; otherwise the store is rebuilt from snapshots and the log. */
    static final Choice<Boolean> DURABLE_ENGINE = chance("durable engine", 0.7);

    static final Choice<Integer> SNAPSHOT_COUNT = oneOf("snapshot count", 15, 40, 120, 10_000);
    static final Choice<Integer> CATCH_UP_ENTRIES = oneOf("catch-up entries", 1, 5, 30);
    static final Choice<Integer> SEGMENT_BYTES = oneOf("segment bytes", 8 << 10, 32 << 10, 128 << 10);
    static final Choice<Duration> BATCH_INTERVAL = millis("batch interval", 5, 100, 2000);
    static final Choice<Duration> SCRUB_INTERVAL = millis("scrub interval", 0, 1000, 5000);
    static final Choice<Integer> HINT_INTERVAL_BYTES = oneOf("hint interval bytes", 0, 1, 1, 3000);
    static final Choice<Boolean> PRE_VOTE = chance("pre-vote", 0.8);
    static final Choice<Boolean> STRICT_RECONFIG = chance("strict reconfig", 0.5);

    /**
     * Whether the members have {@code --auto-repair}, and no operator repairs their corruption. See {@link #ofRepair}.
     */
    static final Choice<Boolean> AUTO_REPAIR = chance("auto-repair", 0);

    /** Where the members back up to. See {@link #ofBackup}. */
    static final Choice<Backup> BACKUP = oneOf("backup", Backup.NONE);

    /** Whether an operator makes the {@link BackupMistakes}. */
    static final Choice<Boolean> BACKUP_MISTAKES = chance("mistakes with the backup", 0);

    /** The number of applications that use the Java client. See {@link #ofClient}. */
    static final Choice<Integer> APPLICATIONS = oneOf("applications", 0);

    /** The quota; 0 for the default, which no run reaches. */
    static final Choice<Integer> QUOTA_BYTES = oneOf("quota bytes", 0, 0, 0, 0, 0, 0, 96 << 10, 400 << 10);

    /** Whether the engine has almost no cache, and the applier pauses as soon as a few writes wait for the engine. */
    static final Choice<Boolean> LITTLE_MEMORY = chance("little memory", 0.4);

    /** Whether the heap is so small that snapshots, proposals and watches reach their shares of it. */
    static final Choice<Boolean> SMALL_HEAP = chance("small heap", 0.15);

    /** By how much the clocks of a machine may be faster or slower than those of the clients. */
    static final Choice<Double> CLOCK_DRIFT = oneOf("clock drift", 0.0, 0.0, 0.0, 0.001, 0.02, 0.25);

    /** The duration of the phase with faults. */
    static final Choice<Duration> FAULTY = new Choice<>("faulty", dice -> Duration.ofSeconds(dice.between(6, 22)));

    /** The longest pause between two faults. */
    static final Choice<Duration> CALM = millis("calm", 500, 1500, 4000);

    /** The kinds of faults; one that is listed several times is more frequent. */
    static final Choice<List<Fault>> FAULTS = new Choice<>("faults", Scenario::drawFaults);

    static final Choice<Disaster> DISASTER = new Choice<>(
            "disaster",
            dice -> dice.chance(0.8)
                    ? Disaster.NONE
                    : dice.oneOf(List.of(Disaster.RESTORE, Disaster.FORCE_NEW_CLUSTER)));

    /** The longest delay of a message without faults. */
    static final Choice<Duration> LATENCY = micros("latency", 200, 2000, 20_000);

    /** The longest duration of a sync without faults. */
    static final Choice<Duration> SYNC_TIME = micros("sync time", 100, 2000, 15_000);

    static final Choice<Integer> CLIENTS = oneOf("clients", 2, 3, 4, 5, 6, 7);
    static final Choice<Integer> WATCHERS = oneOf("watchers", 1, 2, 3);

    /** Whether the clients are users whose permissions change. */
    static final Choice<Boolean> USERS = chance("users", 0.3);

    /** The longest pause between two requests of a client. */
    static final Choice<Duration> THINK = millis("think", 5, 60, 60, 400);

    /** The longest pause between two reads of {@link Freshness}. */
    static final Choice<Duration> PROBE_INTERVAL = millis("probe interval", 60, 400, 5000);

    static final Choice<Data> DATA =
            oneOf("data", Data.SMALL, Data.SMALL, Data.SMALL, Data.SMALL, Data.MANY_KEYS, Data.LARGE);

    /** The number of keys that most requests use. */
    static final Choice<Integer> HOT_KEYS = oneOf("hot keys", 2, 3, 4, 6, 8);

    /** The shares of the kinds of requests. */
    static final Choice<Map<Ask, Integer>> ASKS = new Choice<>("requests", Scenario::drawAsks);

    private static final List<Choice<?>> ALL = List.of(
            MEMBERS,
            DURABLE_ENGINE,
            SNAPSHOT_COUNT,
            CATCH_UP_ENTRIES,
            SEGMENT_BYTES,
            BATCH_INTERVAL,
            SCRUB_INTERVAL,
            HINT_INTERVAL_BYTES,
            PRE_VOTE,
            STRICT_RECONFIG,
            AUTO_REPAIR,
            BACKUP,
            BACKUP_MISTAKES,
            APPLICATIONS,
            QUOTA_BYTES,
            LITTLE_MEMORY,
            SMALL_HEAP,
            CLOCK_DRIFT,
            FAULTY,
            CALM,
            FAULTS,
            DISASTER,
            LATENCY,
            SYNC_TIME,
            CLIENTS,
            WATCHERS,
            USERS,
            THINK,
            PROBE_INTERVAL,
            DATA,
            HOT_KEYS,
            ASKS);

    private final long seed;
    private final Map<String, Object> values;

    private Scenario(long seed, Map<String, Object> values) {
        this.seed = seed;
        this.values = values;
    }

    /** Returns the scenario of the seed. */
    public static Scenario of(long seed) {
        var values = new LinkedHashMap<String, Object>();
        ALL.forEach(choice -> values.put(choice.name(), choice.draw().apply(new Dice(seed, choice.name()))));
        return new Scenario(seed, values);
    }

    /**
     * Returns the scenario of the seed for members that repair themselves. It has much corruption, few requests, and no
     * operator who changes the members.
     */
    public static Scenario ofRepair(long seed) {
        var dice = new Dice(seed, "repair");
        var usual = of(seed);
        var faults = new ArrayList<>(usual.get(FAULTS));
        faults.removeAll(List.of(Fault.MEMBERSHIP, Fault.RESIZE, Fault.CUT_CATCH_UP, Fault.BURST));
        var corruptions =
                List.of(Fault.WRONG_BYTES, Fault.WRONG_BYTES, Fault.WRONG_FILE, Fault.WRONG_PAGE, Fault.EMPTY_DISK);
        for (int i = faults.size() / 2; 0 <= i; i--) {
            faults.add(dice.oneOf(corruptions));
        }
        if (faults.contains(Fault.EMPTY_DISK) && dice.chance(0.5)) {
            faults.add(Fault.RETURNED_VOLUME);
        }
        return usual.with(AUTO_REPAIR, true)
                .with(FAULTS, List.copyOf(faults))
                .with(MEMBERS, dice.oneOf(List.of(3, 3, 3, 3, 4, 5, 5)))
                .with(DISASTER, Disaster.NONE)
                .with(CALM, Duration.ofMillis(dice.oneOf(List.of(500, 1500))))
                .with(CLIENTS, 2)
                .with(WATCHERS, 1)
                .with(THINK, Duration.ofMillis(400))
                .with(PROBE_INTERVAL, Duration.ofMillis(2000))
                .with(DATA, dice.chance(0.05) ? usual.get(DATA) : Data.SMALL);
    }

    /** Returns the scenario of the seed for members with a continuous backup; some also repair themselves. */
    public static Scenario ofBackup(long seed) {
        var dice = new Dice(seed, "backup");
        return (dice.chance(0.2) ? ofRepair(seed) : of(seed))
                .with(BACKUP, dice.oneOf(List.of(Backup.RELIABLE, Backup.FAULTY, Backup.FAULTY, Backup.LOCKED)))
                .with(DATA, dice.chance(0.2) ? of(seed).get(DATA) : Data.SMALL)
                .with(BACKUP_MISTAKES, dice.chance(0.4));
    }

    /**
     * Returns the scenario of the seed for applications that use the Java client. One other client compacts. The clocks
     * drift no more than a lease tolerates.
     */
    public static Scenario ofClient(long seed) {
        var dice = new Dice(seed, "client");
        var usual = dice.chance(0.1) ? ofRepair(seed) : of(seed).with(DISASTER, dice.oneOf(List.of(Disaster.values())));
        var asks = new LinkedHashMap<Ask, Integer>();
        asks.put(Ask.PUT, 3);
        asks.put(Ask.COMPACT, dice.oneOf(List.of(0, 1, 3)));
        return usual.with(APPLICATIONS, 3)
                .with(CLIENTS, 1)
                .with(WATCHERS, 0)
                .with(USERS, false)
                .with(ASKS, asks)
                .with(THINK, Duration.ofSeconds(1))
                .with(PROBE_INTERVAL, Duration.ofSeconds(5))
                .with(DATA, Data.SMALL)
                .with(SMALL_HEAP, false)
                .with(FAULTY, Duration.ofSeconds(dice.between(10, 40)))
                .with(CLOCK_DRIFT, Math.min(usual.get(CLOCK_DRIFT), 0.02));
    }

    boolean hasApplications() {
        return get(APPLICATIONS) > 0;
    }

    boolean hasBackup() {
        return get(BACKUP) != Backup.NONE;
    }

    /** Returns the seed. */
    public long seed() {
        return seed;
    }

    @SuppressWarnings("unchecked") // only a choice itself, and with(), store values under its name
    <T> T get(Choice<T> choice) {
        return (T) java.util.Objects.requireNonNull(values.get(choice.name()), choice.name());
    }

    /** Returns this scenario with another value of a parameter. */
    <T> Scenario with(Choice<T> choice, T value) {
        var changed = new LinkedHashMap<>(values);
        changed.put(choice.name(), value);
        return new Scenario(seed, changed);
    }

    boolean has(Fault fault) {
        return get(FAULTS).contains(fault);
    }

    @Override
    public String toString() {
        return "seed " + seed + ": "
                + values.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining("; "));
    }

    private static List<Fault> drawFaults(Dice dice) {
        double density = dice.oneOf(List.of(0.1, 0.25, 0.5));
        var faults = new ArrayList<Fault>();
        for (var fault : Fault.values()) {
            if (dice.chance(density)) {
                faults.addAll(java.util.Collections.nCopies(dice.chance(0.25) ? 4 : 1, fault));
            }
        }
        return List.copyOf(faults);
    }

    private static Map<Ask, Integer> drawAsks(Dice dice) {
        var shares = new LinkedHashMap<Ask, Integer>();
        for (var ask : Ask.values()) {
            shares.put(ask, ask.share * dice.oneOf(ask == Ask.PUT ? List.of(1, 2) : List.of(0, 1, 1, 1, 3)));
        }
        return java.util.Collections.unmodifiableMap(shares);
    }

    /** Returns the usual shares of the kinds of requests. */
    static Map<Ask, Integer> usualAsks() {
        var shares = new LinkedHashMap<Ask, Integer>();
        Arrays.stream(Ask.values()).forEach(ask -> shares.put(ask, ask.share));
        return shares;
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static <T> Choice<T> oneOf(String name, T... values) {
        var list = List.of(values);
        return new Choice<>(name, dice -> dice.oneOf(list));
    }

    private static Choice<Boolean> chance(String name, double probability) {
        return new Choice<>(name, dice -> dice.chance(probability));
    }

    private static Choice<Duration> millis(String name, long... values) {
        return new Choice<>(name, dice -> Duration.ofMillis(values[dice.below(values.length)]));
    }

    private static Choice<Duration> micros(String name, long... values) {
        return new Choice<>(name, dice -> Duration.ofNanos(1000 * values[dice.below(values.length)]));
    }
}
