// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/** The keys from {@code begin} up to, but without, {@code end}; {@code null} for no end. */
record KeyInterval(Bytes begin, @Nullable Bytes end) {
    static final Bytes ZERO = Bytes.of((byte) 0);

    static KeyInterval of(KeyRange range) {
        if (range.isOpen()) {
            return new KeyInterval(range.key(), null);
        }
        // There is no key between k and k0.
        return new KeyInterval(range.key(), range.isSingle() ? range.key().concat(ZERO) : range.rangeEnd());
    }

    KeyRange range() {
        return new KeyRange(begin, end == null ? ZERO : end);
    }

    boolean reaches(@Nullable Bytes other) {
        return end == null || (other != null && other.compareTo(end) <= 0);
    }

    boolean endsAfter(Bytes key) {
        return end == null || key.compareTo(end) < 0;
    }
}
