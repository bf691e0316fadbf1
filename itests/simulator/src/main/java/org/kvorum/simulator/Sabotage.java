// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.server.start.MemberParts;

/** Inserts a fault between a member and its parts or its clients, to test whether the checks detect it. */
public interface Sabotage {
    /** Changes nothing. */
    Sabotage NONE = new Sabotage() {};

    /**
     * Changes the parts of a member that is about to start.
     *
     * @param parts the normal parts
     * @param machine the machine's name; the same for all incarnations of the member
     */
    default MemberParts on(MemberParts parts, String machine) {
        return parts;
    }

    /** Changes the repair of a member that is about to start. */
    default MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
        return repairs;
    }

    /** Changes the backup of a member that is about to start. */
    default BackupFactory on(BackupFactory backups) {
        return backups;
    }

    /** Changes a member that has just started, as its clients see it. */
    default KvorumMember on(KvorumMember member) {
        return member;
    }
}
