// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.OptionalLong;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;

/** The flags of both restore commands that raise the revision. */
final class BumpFlags {
    static final Flag BUMP_REVISION = Flag.of(
            "bump-revision", Kind.COUNT, "0", "amount to add to the revision (default: far above the old cluster's)");

    static final Flag MARK_COMPACTED =
            Flag.of("mark-compacted", Kind.SWITCH, "true", "mark the history as compacted after a revision bump");

    private BumpFlags() {}

    /** Returns the amount; empty if the command is to choose it. */
    static OptionalLong given(Values flags) {
        var given =
                flags.isGiven("bump-revision") ? OptionalLong.of(flags.number("bump-revision")) : OptionalLong.empty();
        if (flags.isGiven("mark-compacted") && flags.is("mark-compacted") == given.equals(OptionalLong.of(0))) {
            throw CommandFailure.badArguments("the history is marked as compacted unless --bump-revision is 0");
        }
        return given;
    }

    /** Returns whether etcdutl would do the same with these flags, so that it may restore the other members. */
    static boolean areThoseOfEtcdutl(Values flags) {
        return given(flags).stream().anyMatch(amount -> amount == 0 || flags.isGiven("mark-compacted"));
    }
}
