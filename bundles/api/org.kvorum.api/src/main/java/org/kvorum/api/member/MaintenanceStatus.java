// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The state that peers need to coordinate maintenance tasks with a running member.
 *
 * @param defragmentation how far its automatic defragmentation is
 * @param hasSpace whether it has the alarm {@code NOSPACE}, but enough space again
 */
public record MaintenanceStatus(Defragmentation defragmentation, boolean hasSpace) {
    /** The maintenance of a member that does not run. */
    public static final MaintenanceStatus NONE = new MaintenanceStatus(Defragmentation.NONE, false);

    /** The steps of an automatic defragmentation. */
    public enum Defragmentation {
        /** None is due. */
        NONE,
        /** The member waits for its turn. */
        WAITING,
        /** The member defragments, or begins as soon as it has seen that no other one does. */
        ACTIVE
    }
}
