// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

/** The state of a cluster in one word. */
public enum Verdict {
    /** Nothing is wrong. */
    HEALTHY,
    /** It serves requests, but something is wrong. */
    DEGRADED,
    /** It cannot accept writes, although a quorum may run. */
    UNAVAILABLE,
    /** No member knows a leader, and fewer than a quorum of the voters respond. */
    QUORUM_LOST,
    /** No endpoint has returned the member list. */
    UNKNOWN
}
