// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes;

/**
 * A key range in the form of etcd's requests.
 *
 * @param key the first key
 * @param rangeEnd empty for a single key, one zero byte for all keys from {@code key} on, otherwise the first key after
 *     the range
 */
public record KeyRange(Bytes key, Bytes rangeEnd) {
    private static final Bytes OPEN = Bytes.of((byte) 0);

    /** Returns the range of one key. */
    public static KeyRange single(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** Returns the range of all keys with the prefix. */
    public static KeyRange prefix(Bytes prefix) {
        var end = prefix.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return new KeyRange(prefix, Bytes.wrap(end, 0, i + 1));
            }
        }
        return new KeyRange(prefix.isEmpty() ? OPEN : prefix, OPEN);
    }

    /** Returns whether the range is one key. */
    public boolean isSingle() {
        return rangeEnd.isEmpty();
    }

    /** Returns whether the range has no upper end. */
    public boolean isOpen() {
        return rangeEnd.equals(OPEN);
    }

    /** Returns whether the range cannot contain any key. */
    public boolean isEmpty() {
        return !isSingle() && !isOpen() && key.compareTo(rangeEnd) >= 0;
    }

    /** Returns whether the range contains the key. */
    public boolean contains(Bytes candidate) {
        if (isSingle()) {
            return candidate.equals(key);
        }
        return candidate.compareTo(key) >= 0 && (isOpen() || candidate.compareTo(rangeEnd) < 0);
    }

    /** Returns whether both ranges contain the same key. */
    public boolean overlaps(KeyRange other) {
        return (contains(other.key) && !other.isEmpty()) || (other.contains(key) && !isEmpty());
    }

    /** Returns whether this range contains the beginning of the other one, and all its keys. */
    public boolean covers(KeyRange other) {
        return contains(other.key)
                && (other.isSingle()
                        || isOpen()
                        || (!isSingle() && !other.isOpen() && other.rangeEnd.compareTo(rangeEnd) <= 0));
    }
}
