// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

/**
 * The states of a {@link HashCheck}: how far the store of this member can be trusted. Only {@link Differs} must survive
 * a restart, and is recorded by the member; every start begins as {@link Unverified}.
 */
sealed interface HashCheckState {
    /** After this many comparisons without a result, a member is trusted: the others may be unable to respond. */
    int UNKNOWN_MAX = 3;

    /** No comparison has had a result since the start. */
    record Unverified(int unknown) implements HashCheckState {}

    /**
     * No mismatch is known.
     *
     * @param confirmed whether a quorum had its hash at the last comparison
     * @param unknown the number of comparisons without a result since the last one that had one
     */
    record Trusted(boolean confirmed, int unknown) implements HashCheckState {}

    /**
     * Another member differs, and no quorum has confirmed this one at that revision or later.
     *
     * @param triedRevision an older revision, of a member that is behind, at which the mismatch could not be resolved
     */
    record Disputed(long revision, long sinceNanos, long triedRevision) implements HashCheckState {}

    /** A quorum has other keys. Final. */
    record Differs() implements HashCheckState {}

    /** Returns the state after a comparison at a revision. Pure. */
    default HashCheckState after(HashCheck.Verdict verdict, long at, long nanos) {
        if (this instanceof Differs || verdict == HashCheck.Verdict.THIS_DIFFERS) {
            return new Differs();
        }
        if (this instanceof Disputed dispute && at < dispute.revision()) {
            return new Disputed(dispute.revision(), dispute.sinceNanos(), at);
        }
        if (verdict == HashCheck.Verdict.AGREED || verdict == HashCheck.Verdict.OTHERS_DIFFER) {
            return new Trusted(verdict == HashCheck.Verdict.AGREED, 0);
        }
        if (this instanceof Disputed) {
            return this;
        }
        if (verdict != HashCheck.Verdict.UNKNOWN) {
            return new Disputed(at, nanos, 0);
        }
        int count = Math.min(unknown() + 1, UNKNOWN_MAX);
        return this instanceof Unverified && count < UNKNOWN_MAX ? new Unverified(count) : new Trusted(false, count);
    }

    /** Returns the number of consecutive comparisons without a result. */
    default int unknown() {
        return 0;
    }
}
