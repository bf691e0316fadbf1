// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

/** The type of a {@code walpb.Record}. The ordinal is the number on disk. */
enum RecordType {
    /** No record has the number 0. Stands for a type that this version does not know. */
    NONE,
    /** The ids of the member and its cluster ({@code etcdserverpb.Metadata}); the same in every segment. */
    METADATA,
    /** A log entry ({@code raftpb.Entry}). */
    ENTRY,
    /** The hard state ({@code raftpb.HardState}). */
    HARD_STATE,
    /** The first record of a segment: no data, with the checksum of all records before it. */
    CRC,
    /** A snapshot record ({@code walpb.Snapshot}). */
    SNAPSHOT
}
