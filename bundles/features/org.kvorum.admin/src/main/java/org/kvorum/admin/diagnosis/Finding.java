// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

/**
 * Something that is wrong, or worth knowing.
 *
 * @param severity how urgent it is
 * @param topic what it is about
 * @param where the name of a member, or an endpoint; empty for the whole cluster
 * @param problem complete sentences
 * @param advice what to do, in complete sentences
 */
public record Finding(Severity severity, Topic topic, String where, String problem, String advice) {
    /** How urgent a finding is; the most urgent comes first. */
    public enum Severity {
        /** Requests fail, or data is in danger. */
        CRITICAL,
        /** The cluster is weaker or slower than it should be, or soon will be. */
        WARNING,
        /** Nothing is wrong now. */
        NOTE
    }

    /** The subject of a finding. */
    public enum Topic {
        /** The quorum, and the leader. */
        QUORUM,
        /** A member that does not work. */
        MEMBER,
        /** The member list: its size, its learners, and servers that are not in it. */
        MEMBERSHIP,
        /** Corrupt or differing data. */
        DATA,
        /** A repair that runs, or could not. */
        REPAIR,
        /** A member that is behind. */
        LAG,
        /** A lack of CPU time, and pauses of the JVM. */
        CPU,
        /** The speed of a disk. */
        DISK,
        /** The connections between members. */
        NETWORK,
        /** The clocks of the members. */
        CLOCK,
        /** A certificate that expires soon. */
        CERTIFICATE,
        /** The versions of the members. */
        VERSION,
        /** The space for data. */
        SPACE,
        /** The continuous backup. */
        BACKUP,
        /** A check could not be made. */
        ACCESS
    }
}
