// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * What a data directory contains, for an operator who decides about it. A value that cannot be read is 0.
 *
 * @param lastIndex the last index of the WAL
 * @param appliedIndex the last entry in the store, which has the revision and the keys
 * @param lastWrite the revision, and when it was written
 */
public record DataSummary(
        long clusterId, long memberId, long lastIndex, long appliedIndex, long keys, RevisionTimes.Span lastWrite) {
    /** The summary of an empty or unreadable directory. */
    public static final DataSummary NONE = new DataSummary(0, 0, 0, 0, 0, new RevisionTimes.Span(0, 0, 0));
}
