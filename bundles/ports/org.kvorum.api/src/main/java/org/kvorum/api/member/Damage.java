// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The data that a member has lost.
 *
 * @param finding the damage and its place, for operators
 */
public record Damage(Part part, String finding) {
    /** The parts of a member's data. */
    public enum Part {
        /** The applied state. The member still knows its votes and the entries that it has acknowledged. */
        STORE,
        /** The log, with the votes. The member must never vote under its id again. */
        LOG
    }
}
