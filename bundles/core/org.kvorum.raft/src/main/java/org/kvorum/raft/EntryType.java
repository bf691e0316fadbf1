// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** The type of an entry's data. The ordinal is the number on the wire ({@code raftpb.EntryType}). */
public enum EntryType {
    /** A command of the replicated state machine; empty data is a leader's no-op. */
    NORMAL,
    /** A single membership change ({@code raftpb.ConfChange}). */
    CONF_CHANGE,
    /** A membership change that may be joint ({@code raftpb.ConfChangeV2}). A leader refuses it. */
    CONF_CHANGE_V2
}
