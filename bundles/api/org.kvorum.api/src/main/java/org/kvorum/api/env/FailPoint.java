// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

/**
 * The places where a test driver can stop, delay or fail a running member. Names and locations are those of etcd, so
 * that its drivers work.
 *
 * @see FailPoints
 */
public enum FailPoint {
    RAFT_BEFORE_LEADER_SEND("raftBeforeLeaderSend"),
    RAFT_BEFORE_FOLLOWER_SEND("raftBeforeFollowerSend"),
    RAFT_BEFORE_SAVE("raftBeforeSave"),
    RAFT_AFTER_SAVE("raftAfterSave"),
    RAFT_BEFORE_SAVE_SNAP("raftBeforeSaveSnap"),
    RAFT_AFTER_SAVE_SNAP("raftAfterSaveSnap"),
    RAFT_BEFORE_APPLY_SNAP("raftBeforeApplySnap"),
    RAFT_AFTER_APPLY_SNAP("raftAfterApplySnap"),
    RAFT_AFTER_WAL_RELEASE("raftAfterWALRelease"),
    RAFT_BEFORE_ADVANCE("raftBeforeAdvance"),
    /** The name is misspelled in etcd. */
    RAFT_BEFORE_WAL_SAVE_SNAPSHOT("raftBeforeWALSaveSnaphot"),
    RAFT_DROP_HEARTBEAT("raftDropHeartbeat"),
    WAL_BEFORE_SYNC("walBeforeSync"),
    WAL_AFTER_SYNC("walAfterSync"),
    SNAP_DB_RENAME_BEFORE_DIR_SYNC("snapDBRenameBeforeDirSync"),
    SNAP_DB_DIR_SYNC_ERROR("snapDBDirSyncError"),
    APPLY_BEFORE_OPEN_SNAPSHOT("applyBeforeOpenSnapshot"),
    APPLY_AFTER_OPEN_SNAPSHOT("applyAfterOpenSnapshot"),
    BEFORE_APPLY_ONE_ENTRY_NORMAL("beforeApplyOneEntryNormal"),
    BEFORE_APPLY_ONE_CONF_CHANGE("beforeApplyOneConfChange"),
    BEFORE_PUBLISHING("beforePublishing"),
    AFTER_IS_MEMBER_EXIST("afterIsMemberExist"),
    BEFORE_START_DB_TXN("beforeStartDBTxn"),
    AFTER_START_DB_TXN("afterStartDBTxn"),
    BEFORE_WRITEBACK_BUF("beforeWritebackBuf"),
    AFTER_WRITEBACK_BUF("afterWritebackBuf"),
    COMMIT_BEFORE_PRE_COMMIT_HOOK("commitBeforePreCommitHook"),
    COMMIT_AFTER_PRE_COMMIT_HOOK("commitAfterPreCommitHook"),
    BEFORE_COMMIT("beforeCommit"),
    AFTER_COMMIT("afterCommit"),
    COMPACT_BEFORE_COMMIT_SCHEDULED_COMPACT("compactBeforeCommitScheduledCompact"),
    COMPACT_AFTER_COMMIT_SCHEDULED_COMPACT("compactAfterCommitScheduledCompact"),
    COMPACT_AFTER_ACQUIRED_BATCH_TX_LOCK("compactAfterAcquiredBatchTxLock"),
    COMPACT_BEFORE_COMMIT_BATCH("compactBeforeCommitBatch"),
    COMPACT_AFTER_COMMIT_BATCH("compactAfterCommitBatch"),
    COMPACT_BEFORE_SET_FINISHED_COMPACT("compactBeforeSetFinishedCompact"),
    COMPACT_AFTER_SET_FINISHED_COMPACT("compactAfterSetFinishedCompact"),
    DEFRAG_BEFORE_COPY("defragBeforeCopy"),
    DEFRAG_BEFORE_RENAME("defragBeforeRename"),
    DEFRAG_OPEN_FILE_ERROR("defragOpenFileError"),
    DEFRAGDB_FAIL("defragdbFail"),
    BEFORE_SEND_WATCH_RESPONSE("beforeSendWatchResponse"),
    BEFORE_RANGE_STREAM_CHUNK("beforeRangeStreamChunk"),
    BEFORE_CHECKPOINT_IN_LEASE_RENEW("beforeCheckpointInLeaseRenew"),
    BEFORE_LOOKUP_WHEN_LEASE_TIME_TO_LIVE("beforeLookupWhenLeaseTimeToLive"),
    BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE("beforeLookupWhenForwardLeaseTimeToLive"),
    BEFORE_SERVE_HTTP_LEASE_RENEW("beforeServeHTTPLeaseRenew");

    private final String label;

    FailPoint(String label) {
        this.label = label;
    }

    /** Returns the name in etcd. */
    public String label() {
        return label;
    }
}
