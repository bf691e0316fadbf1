// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.kvorum.simulator.Scenario.Ask;

/** Scenarios in which some parameters are fixed, and the seed chooses the others. */
record Mixture(LongFunction<Scenario> scenarios) {
    /** Requests that are mostly about leases. */
    static final Map<Ask, Integer> LEASES = leases();

    /** Only puts, so that all revisions stay in the database. */
    static final Map<Ask, Integer> PUTS = Map.of(Ask.PUT, 1);

    /** Returns three members on bbolt with little data, and frequent faults of these kinds only. */
    static Mixture faults(Fault... faults) {
        return new Mixture(Scenario::of)
                .and(Scenario.FAULTS, List.of(faults))
                .and(Scenario.MEMBERS, 3)
                .and(Scenario.DURABLE_ENGINE, true)
                .and(Scenario.QUOTA_BYTES, 0)
                .and(Scenario.HINT_INTERVAL_BYTES, 0)
                .and(Scenario.LITTLE_MEMORY, false)
                .and(Scenario.SMALL_HEAP, false)
                .and(Scenario.CLOCK_DRIFT, 0.0)
                .and(Scenario.FAULTY, Duration.ofSeconds(15))
                .and(Scenario.CALM, Duration.ofSeconds(1))
                .and(Scenario.DISASTER, Scenario.Disaster.NONE)
                .and(Scenario.LATENCY, Duration.ofMillis(2))
                .and(Scenario.SYNC_TIME, Duration.ofMillis(2))
                .and(Scenario.CLIENTS, 4)
                .and(Scenario.USERS, false)
                .and(Scenario.THINK, Duration.ofMillis(60))
                .and(Scenario.PROBE_INTERVAL, Duration.ofMillis(60))
                .and(Scenario.DATA, Scenario.Data.SMALL)
                .and(Scenario.ASKS, Scenario.usualAsks());
    }

    /** Returns three members that repair themselves, with frequent faults of these kinds only. */
    static Mixture repairs(Fault... faults) {
        return faults(faults).and(Scenario.AUTO_REPAIR, true).and(Scenario.THINK, Duration.ofMillis(400));
    }

    /** Returns three members with a continuous backup, with frequent faults of these kinds only. */
    static Mixture backups(Fault... faults) {
        return faults(faults).and(Scenario.BACKUP, Scenario.Backup.RELIABLE);
    }

    /** Returns a short run of one member without faults. */
    static Mixture brief() {
        return faults().and(Scenario.MEMBERS, 1).and(Scenario.FAULTY, Duration.ofSeconds(3));
    }

    /** Returns one member whose loops stand still so often that roles change while requests wait. */
    static Mixture waitingUsers() {
        return faults(Fault.STALLED_LOOP)
                .and(Scenario.MEMBERS, 1)
                .and(Scenario.USERS, true)
                .and(Scenario.WATCHERS, 3)
                .and(Scenario.CALM, Duration.ofMillis(700))
                .and(Scenario.THINK, Duration.ofMillis(400))
                .and(Scenario.FAULTY, Duration.ofSeconds(90));
    }

    <T> Mixture and(Scenario.Choice<T> choice, T value) {
        return new Mixture(seed -> of(seed).with(choice, value));
    }

    Scenario of(long seed) {
        return scenarios.apply(seed);
    }

    private static Map<Ask, Integer> leases() {
        var shares = new LinkedHashMap<Ask, Integer>();
        shares.put(Ask.PUT_WITH_LEASE, 8);
        shares.put(Ask.GRANT, 1);
        shares.put(Ask.KEEP_ALIVE, 4);
        shares.put(Ask.RANGE, 4);
        return shares;
    }
}
