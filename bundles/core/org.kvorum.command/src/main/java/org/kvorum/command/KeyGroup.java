// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import org.kvorum.bytes.Bytes;

/**
 * A coarse division of the keys, for statistics and for queues: keys whose paths begin with the same two names form a
 * group. So {@code /registry/pods/a} belongs to {@code /registry/pods/}, {@code conf/limit} to {@code conf/}, and a key
 * without a slash to the group with the empty name.
 */
public final class KeyGroup {
    private static final int NAMES = 2;

    /** The name of a group is kept in statistics, so only a slash within these bytes counts. */
    private static final int NAME_BYTES_MAX = 128;

    private KeyGroup() {}

    /** Returns the name of the group, which is a prefix of the key and shares its memory. */
    public static Bytes of(Bytes key) {
        int end = 0;
        int names = 0;
        for (int i = 1; i < Math.min(key.length(), NAME_BYTES_MAX) && names < NAMES; i++) {
            if (key.at(i) == '/') {
                names++;
                end = i + 1;
            }
        }
        return key.slice(0, end);
    }
}
