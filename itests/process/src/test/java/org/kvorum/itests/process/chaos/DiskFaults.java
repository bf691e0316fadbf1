// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.MemberProcess;

/**
 * Empties the disk of a member, or flips bits on it, and waits until the cluster has repaired that by itself. So only
 * one member is corrupt at a time. One thread.
 */
final class DiskFaults {
    /** The flags that members need for these faults. */
    static final List<String> FLAGS = List.of("--auto-repair", "--replace-if-empty", "--scrub-interval", "2s");

    /** A member holds further repairs of one kind back, for a time that doubles. So then another one gets the fault. */
    private static final int REPAIRS_MAX = 3;

    private static final int LOOKS_MAX = 40;

    private final KvorumCluster cluster;
    private final Random random;
    private final Map<String, Integer> replacements = new HashMap<>();
    private final Map<String, Integer> rebuilds = new HashMap<>();

    private interface Fault {
        void happen(ClusterMember member, long id) throws InterruptedException;
    }

    DiskFaults(KvorumCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    void empty(ClusterMember member) throws InterruptedException {
        cause(this::emptyNow, member, replacements);
    }

    void corruptionLog(ClusterMember member) throws InterruptedException {
        cause(this::corruptionLogNow, member, replacements);
    }

    void corruptionStore(ClusterMember member) throws InterruptedException {
        cause((chosen, id) -> corruptionStoreNow(chosen), member, rebuilds);
    }

    /** Waits until the earlier faults are over, and causes this one. */
    private void cause(Fault fault, ClusterMember preferred, Map<String, Integer> repairs) throws InterruptedException {
        var chosen = Stream.concat(Stream.of(preferred), cluster.members().stream())
                .filter(member -> repairs.getOrDefault(member.name(), 0) < REPAIRS_MAX)
                .findFirst();
        if (chosen.isPresent()) {
            repairs.merge(chosen.get().name(), 1, Integer::sum);
            cluster.awaitHealthy();
            fault.happen(chosen.get(), cluster.idOf(chosen.get()));
        }
    }

    void emptyNow(ClusterMember member, long id) throws InterruptedException {
        member.kill();
        member.wipe();
        member.spawn();
        cluster.awaitReplaced(member, id);
    }

    private void corruptionLogNow(ClusterMember member, long id) throws InterruptedException {
        boolean atRest = random.nextBoolean();
        if (atRest) {
            member.kill();
        }
        member.corruptionLog();
        if (atRest) {
            member.spawn();
        }
        cluster.awaitReplaced(member, id);
    }

    private void corruptionStoreNow(ClusterMember member) throws InterruptedException {
        if (member.unit().more().contains("--storage-engine=xodus")) {
            // Its files have garbage, in which nothing would find a flipped bit.
            return;
        }
        long found = findings(member);
        member.process().freeze();
        if (member.unit().more().contains("--storage-engine=rocksdb")) {
            member.corruptTable();
        } else {
            member.corruptionStore(LoadClient.PREFIX.toStringUtf8());
        }
        if (random.nextBoolean()) {
            member.process().thaw();
            for (int i = 0; i < LOOKS_MAX && findings(member) == found; i++) {
                MemberProcess.pause(Duration.ofMillis(100));
            }
        }
        if (findings(member) == found) {
            // A start finds all corruption that has not been overwritten.
            member.kill();
            member.spawn();
        }
        cluster.awaitHealthy();
    }

    private static long findings(ClusterMember member) {
        return member.process().log().stream()
                .filter(line -> line.contains(ClusterMember.CORRUPTION_FOUND))
                .count();
    }
}
