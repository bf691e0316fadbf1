// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The counts of calls and bytes for one user or one key prefix. A member counts them while the name is among the
 * busiest.
 *
 * @param ofUser whether the name is that of a user; otherwise it is a prefix
 * @param name the user or the prefix; {@code (others)} stands for all but the busiest hundred
 * @param requests the number of calls
 * @param bytes the size of the keys and values in requests, and of the responses
 * @param refusals the number of calls that exceeded a limit
 */
public record Usage(boolean ofUser, String name, long requests, long bytes, long refusals) {
    /** Returns the counts of a list minus those of the same names in an earlier list. */
    public static Stream<Usage> between(List<Usage> earlier, List<Usage> later) {
        var known = new HashMap<List<?>, Usage>();
        earlier.forEach(old -> known.put(old.key(), old));
        return later.stream().map(now -> now.since(known.get(now.key())));
    }

    private List<?> key() {
        return List.of(ofUser, name);
    }

    /** A name that was evicted meanwhile has started from zero again. */
    private Usage since(@Nullable Usage old) {
        return old == null || requests < old.requests || bytes < old.bytes || refusals < old.refusals
                ? this
                : new Usage(ofUser, name, requests - old.requests, bytes - old.bytes, refusals - old.refusals);
    }
}
