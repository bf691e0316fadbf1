// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;

/**
 * The counts of calls and bytes for one user or one key prefix. A member counts them from its start.
 *
 * @param ofUser whether the name is that of a user; otherwise it is a prefix
 * @param name the user or the prefix; {@code (others)} stands for all beyond the first hundred
 * @param requests the number of calls
 * @param bytes the size of the keys and values in requests, and of the responses
 * @param refusals the number of calls that exceeded a limit
 */
public record Usage(boolean ofUser, String name, long requests, long bytes, long refusals) {
    /** Returns these counts minus those of the same name in an earlier list. */
    public Usage since(List<Usage> earlier) {
        return earlier.stream()
                .filter(old -> old.ofUser == ofUser && old.name.equals(name))
                .findFirst()
                .map(old ->
                        new Usage(ofUser, name, requests - old.requests, bytes - old.bytes, refusals - old.refusals))
                .orElse(this);
    }
}
