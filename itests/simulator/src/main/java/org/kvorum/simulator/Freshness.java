// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RangeRequest;

/**
 * Sends linearizable reads to all members, and checks that none returns a revision below one that was acknowledged
 * before. It never waits for a response. So it also reads from a member that is cut off or stalled, where the other
 * clients wait for their writes.
 */
final class Freshness {
    private static final RangeRequest READ = RangeRequest.of(Bytes.utf8("none"), Bytes.EMPTY);

    private final World world;
    private final Dice dice;
    private long acknowledged;

    Freshness(World world) {
        this.world = world;
        this.dice = world.dice("freshness");
    }

    /** Records the revision of a linearizable answer. */
    void acknowledged(long revision) {
        acknowledged = Math.max(acknowledged, revision);
    }

    void start() {
        world.loop().schedule(dice.between(Duration.ZERO, world.scenario().get(Scenario.PROBE_INTERVAL)), () -> {
            world.machines().forEach(this::read);
            start();
        });
    }

    private void read(Machine machine) {
        long least = acknowledged;
        machine.member().ifPresent(member -> {
            var unused = member.keys().range(READ, Caller.process()).thenAccept(result -> {
                long revision = ((RangeResult.Rows) result).revision();
                if (revision < least) {
                    world.violation(
                            "freshness",
                            machine.name() + " answered a linearizable read at revision " + revision + ", although "
                                    + least + " was acknowledged before the read began");
                }
                acknowledged(revision);
            });
        });
    }
}
