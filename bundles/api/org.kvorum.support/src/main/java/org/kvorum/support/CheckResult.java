// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

/**
 * The result of a safety check: yes, no, or unknown. A timeout, an I/O error or content that cannot be parsed gives
 * {@link Kind#UNKNOWN}. The caller then changes nothing, reports the reason, and checks again. There is no conversion
 * to {@code boolean}, so that a {@code switch} must handle all three. Immutable.
 *
 * @param kind which of the three results it is
 * @param reason why the check could not tell, for the operator; empty for yes and no
 */
public record CheckResult(Kind kind, String reason) {
    /** The condition was observed to hold. */
    public static final CheckResult YES = new CheckResult(Kind.YES, "");

    /** The condition was observed not to hold. */
    public static final CheckResult NO = new CheckResult(Kind.NO, "");

    /** The three results. */
    public enum Kind {
        YES,
        NO,
        UNKNOWN
    }

    /** Returns the result of a check that has completed. */
    public static CheckResult of(boolean holds) {
        return holds ? YES : NO;
    }

    /** Returns the result of a check that could not complete. */
    public static CheckResult unknown(String reason) {
        return new CheckResult(Kind.UNKNOWN, reason);
    }
}
