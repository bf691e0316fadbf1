// SPDX-License-Identifier: Apache-2.0
package org.kvorum.settings;

/** The feature gates of etcd, with its stages and defaults. {@link Setting#FEATURE_GATES} sets them. */
public enum FeatureGate {
    ALL_ALPHA("AllAlpha", Stage.ALPHA, false, "Sets all alpha gates that are not set explicitly."),
    ALL_BETA("AllBeta", Stage.BETA, false, "Sets all beta gates that are not set explicitly."),
    COMPACT_HASH_CHECK(
            "CompactHashCheck", Stage.ALPHA, false, "The leader periodically compares the members' compaction hashes."),
    FAST_LEASE_KEEP_ALIVE("FastLeaseKeepAlive", Stage.BETA, true, "Accepted for compatibility; has no effect."),
    INITIAL_CORRUPT_CHECK(
            "InitialCorruptCheck",
            Stage.ALPHA,
            false,
            "A member checks for corruption, by comparing its hash with its peers, before it serves" + " clients."),
    LEASE_CHECKPOINT(
            "LeaseCheckpoint",
            Stage.ALPHA,
            false,
            "The leader checkpoints the remaining TTL of long leases, so that a leader change does not" + " reset it."),
    LEASE_CHECKPOINT_PERSIST(
            "LeaseCheckpointPersist",
            Stage.ALPHA,
            false,
            "Requires LeaseCheckpoint. Checkpoints are persisted even without this gate, as in etcd" + " since 3.6."),
    PRIORITY_REQUEST("PriorityRequest", Stage.ALPHA, false, "Accepted for compatibility; has no effect."),
    SET_MEMBER_LOCAL_ADDR(
            "SetMemberLocalAddr",
            Stage.ALPHA,
            false,
            "Outgoing peer connections use the address in --initial-advertise-peer-urls as their" + " source address."),
    STOP_GRPC_SERVICE_ON_DEFRAG(
            "StopGRPCServiceOnDefrag", Stage.ALPHA, false, "Accepted for compatibility; has no effect."),
    TXN_MODE_WRITE_WITH_SHARED_BUFFER(
            "TxnModeWriteWithSharedBuffer", Stage.BETA, true, "Accepted for compatibility; has no effect.");

    /** How mature a feature is. */
    public enum Stage {
        ALPHA,
        BETA
    }

    private final String key;
    private final Stage stage;
    private final boolean byDefault;
    private final String help;

    FeatureGate(String key, Stage stage, boolean byDefault, String help) {
        this.key = key;
        this.stage = stage;
        this.byDefault = byDefault;
        this.help = help;
    }

    /** Returns the name in {@code --feature-gates}. */
    public String key() {
        return key;
    }

    /** Returns how mature the feature is. */
    public Stage stage() {
        return stage;
    }

    /** Returns whether the gate is on if it is not set. */
    public boolean byDefault() {
        return byDefault;
    }

    /** Returns what the gate does, in a sentence or two. */
    public String help() {
        return help;
    }
}
