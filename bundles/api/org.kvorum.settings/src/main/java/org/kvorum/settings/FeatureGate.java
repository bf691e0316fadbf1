// SPDX-License-Identifier: Apache-2.0
package org.kvorum.settings;

/** The feature gates of etcd, with its stages and defaults. {@link Setting#FEATURE_GATES} sets them. */
public enum FeatureGate {
    ALL_ALPHA("AllAlpha", Stage.ALPHA, false, "Sets all alpha gates that are not named."),
    ALL_BETA("AllBeta", Stage.BETA, false, "Sets all beta gates that are not named."),
    COMPACT_HASH_CHECK(
            "CompactHashCheck",
            Stage.ALPHA,
            false,
            "The leader compares the hashes of compactions with those of the other members."),
    FAST_LEASE_KEEP_ALIVE("FastLeaseKeepAlive", Stage.BETA, true, "Accepted without effect."),
    INITIAL_CORRUPT_CHECK(
            "InitialCorruptCheck",
            Stage.ALPHA,
            false,
            "A member compares its keys with those of the others before it serves clients."),
    LEASE_CHECKPOINT(
            "LeaseCheckpoint",
            Stage.ALPHA,
            false,
            "The leader replicates the remaining time of long leases, so that an election does not renew them."),
    LEASE_CHECKPOINT_PERSIST(
            "LeaseCheckpointPersist",
            Stage.ALPHA,
            false,
            "Requires LeaseCheckpoint. Checkpoints are stored also without this gate, as in etcd since 3.6."),
    PRIORITY_REQUEST("PriorityRequest", Stage.ALPHA, false, "Accepted without effect."),
    SET_MEMBER_LOCAL_ADDR(
            "SetMemberLocalAddr",
            Stage.ALPHA,
            false,
            "Connections to other members start from the address in --initial-advertise-peer-urls."),
    STOP_GRPC_SERVICE_ON_DEFRAG("StopGRPCServiceOnDefrag", Stage.ALPHA, false, "Accepted without effect."),
    TXN_MODE_WRITE_WITH_SHARED_BUFFER("TxnModeWriteWithSharedBuffer", Stage.BETA, true, "Accepted without effect.");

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
