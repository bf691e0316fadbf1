// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

/**
 * The states of a {@link RecoveryDriver}. Only one member is repaired at a time: a member first announces that it wants
 * to repair, and starts after it has seen that no other member is repairing.
 *
 * <pre>
 * Bootstrapping ◄──► Waiting ──► Claiming ──► Repairing ──► Announced
 *                       ▲───────────┴────────────┘
 * </pre>
 */
sealed interface Phase {
    /** It changes nothing. */
    record Waiting() implements Phase {}

    /** All initial members were seen without data. It waits until they have learned the cluster ID. */
    record Bootstrapping(long term, long clusterId, long sinceNanos) implements Phase {}

    /** It has announced to its peers that it wants to repair next. */
    record Claiming() implements Phase {}

    /** It is the member that repairs now. */
    record Repairing() implements Phase {}

    /** It has proposed to record its start under an unused ID. No other process can take that ID now. */
    record Announced(long id) implements Phase {}

    /** Returns the state after a step. Pure. */
    default Phase after(RecoveryStep step, long nanos) {
        return switch (step) {
            case RecoveryStep.Convince convince -> {
                long since = this instanceof Bootstrapping before && before.clusterId() == convince.clusterId()
                        ? before.sinceNanos()
                        : nanos;
                yield new Bootstrapping(convince.term(), convince.clusterId(), since);
            }
            case RecoveryStep.Announce announce -> new Announced(announce.id());
            case RecoveryStep.Claim _ -> new Claiming();
            case RecoveryStep.Compare _, RecoveryStep.Change _ -> new Repairing();
            // A member that waits withdraws its claim: otherwise two members could wait for each other.
            case RecoveryStep.Wait _,
                    RecoveryStep.RequestApproval _,
                    RecoveryStep.Refuse _,
                    RecoveryStep.FindBackup _,
                    RecoveryStep.Restore _,
                    RecoveryStep.Start _ -> this instanceof Announced ? this : new Waiting();
        };
    }
}
