// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The reason why a member cannot run on its data.
 *
 * @param finding what was found and where, for operators; without a remedy
 */
public record Corruption(Part part, String finding) {
    /** The parts of a member's data. */
    public enum Part {
        /** The applied state. The member still knows its votes and the entries that it has acknowledged. */
        STORE,
        /** The WAL, with the votes. The member must never vote under its id again. */
        LOG,
        /** The member ID was removed from the cluster. The files may be intact. */
        MEMBERSHIP,
        /** The committed log contradicts that of the leader. Only an operator can choose between the two. */
        HISTORY
    }
}
