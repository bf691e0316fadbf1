// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

/**
 * A header or a trailer.
 *
 * @param name the name, in lower case
 * @param value the value
 */
public record HeaderField(String name, String value) {
    private static final int OVERHEAD_BYTES = 32;

    /** Returns the size as it counts for the HTTP/2 limits. */
    public int bytes() {
        return name.length() + value.length() + OVERHEAD_BYTES;
    }
}
