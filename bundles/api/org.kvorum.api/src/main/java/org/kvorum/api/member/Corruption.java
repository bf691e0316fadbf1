// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The reason why a member cannot run on its data.
 *
 * @param finding what was found and where, for operators; without a remedy
 * @param intact whether no check of a file has failed: files are missing, or do not fit each other or the cluster
 */
public record Corruption(Part part, String finding, boolean intact) {
    /** Creates the finding of a failed checksum for the store and the log, and one about intact files otherwise. */
    public Corruption(Part part, String finding) {
        this(part, finding, part != Part.STORE && part != Part.LOG);
    }

    /** The parts of a member's data. */
    public enum Part {
        /** The applied state. The member still knows its votes and the entries that it has acknowledged. */
        STORE,
        /** The WAL, with the votes. The member must never vote under its id again. */
        LOG,
        /** The member ID was removed from the cluster. The files may be intact. */
        MEMBERSHIP,
        /** The committed log contradicts that of the leader. Only an operator can choose between the two. */
        HISTORY,
        /** The WAL lacks entries that this member ID has acknowledged. It may be older, or of another history. */
        ROLLBACK,
        /** The data is that of another member than the one that its own member list has at this address. */
        IDENTITY,
        /** The member has run a cluster of its own, while a quorum of another history listed it. */
        SECOND_CLUSTER;

        /** Returns whether only other members can show this, so that the next start knows it only from a record. */
        public boolean isRecorded() {
            return this == HISTORY || this == ROLLBACK || this == SECOND_CLUSTER;
        }
    }
}
