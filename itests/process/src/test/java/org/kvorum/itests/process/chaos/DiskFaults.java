// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.kvorum.itests.process.MemberProcess;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;

/**
 * Empties the disk of a member, or flips bits on it, and waits until the cluster has repaired that by itself. So only
 * one member is damaged at a time. One thread.
 */
final class DiskFaults {
    /** What members need for these faults. */
    static final List<String> FLAGS = List.of("--auto-repair", "--scrub-interval", "2s");

    /** A member holds further repairs back. It forgets them with its disk. */
    private static final int REPAIRS_MAX = 3;

    private static final String FOUND = "the data of this member is damaged";
    private static final int LOOKS_MAX = 40;

    private final KvorumCluster cluster;
    private final Random random;
    private final Map<String, Integer> repairs = new HashMap<>();

    DiskFaults(KvorumCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    void empty(ClusterMember member) throws InterruptedException {
        long id = begin(member);
        repairs.put(member.name(), 1);
        member.kill();
        member.wipe();
        member.spawn();
        cluster.awaitReplaced(member, id);
    }

    void damageLog(ClusterMember member) throws InterruptedException {
        if (wouldBeHeldBack(member)) {
            empty(member);
            return;
        }
        long id = begin(member);
        boolean atRest = random.nextBoolean();
        if (atRest) {
            member.kill();
        }
        member.damageLog();
        if (atRest) {
            member.spawn();
        }
        cluster.awaitReplaced(member, id);
    }

    void damageStore(ClusterMember member) throws InterruptedException {
        if (wouldBeHeldBack(member)) {
            empty(member);
            return;
        }
        begin(member);
        long found = findings(member);
        member.process().freeze();
        member.damageStore(LoadClient.PREFIX.toStringUtf8());
        if (random.nextBoolean()) {
            member.process().thaw();
            for (int i = 0; i < LOOKS_MAX && findings(member) == found; i++) {
                MemberProcess.pause(Duration.ofMillis(100));
            }
        }
        if (findings(member) == found) {
            // A start finds all damage that has not been overwritten.
            member.kill();
            member.spawn();
        }
        cluster.awaitHealthy();
    }

    private boolean wouldBeHeldBack(ClusterMember member) {
        return REPAIRS_MAX < repairs.merge(member.name(), 1, Integer::sum);
    }

    /** Waits until the earlier faults are over, and returns the id of the member. */
    private long begin(ClusterMember member) {
        cluster.awaitHealthy();
        return cluster.idOf(member);
    }

    private static long findings(ClusterMember member) {
        return member.process().log().stream().filter(line -> line.contains(FOUND)).count();
    }
}
