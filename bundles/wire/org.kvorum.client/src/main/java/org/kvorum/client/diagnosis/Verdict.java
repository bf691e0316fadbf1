// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.diagnosis;

/** The state of a cluster in one word. */
public enum Verdict {
    /** Nothing is wrong. */
    HEALTHY,
    /** It serves requests, but something is wrong. */
    DEGRADED,
    /** It cannot take writes, although a majority may run. */
    UNAVAILABLE,
    /** No member knows a leader, and fewer than a majority of the voters answer. */
    MAJORITY_LOST,
    /** No endpoint has told who the members are. */
    UNKNOWN
}
