// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * A request to read keys. It is linearizable by default: it sees every write that was acknowledged before it started.
 *
 * @param keys the key or key range
 * @param limit the maximum number of entries; 0 for all
 * @param revision the revision to read at; 0 for the current one
 * @param sortBy the sort key; used only with an order
 * @param order the order of the entries
 * @param serializable whether to read the member's local state: faster, needs no quorum, may be stale
 * @param content which parts of the entries to return
 * @param maxCreateRevision excludes keys that were created after this revision; 0 for no limit
 */
public record Get(
        KeyRange keys,
        long limit,
        long revision,
        SortBy sortBy,
        Order order,
        boolean serializable,
        Content content,
        long maxCreateRevision)
        implements Op {
    /** The field by which entries are sorted. */
    public enum SortBy {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /** How entries are sorted. */
    public enum Order {
        /** By ascending key. */
        NATURAL,
        ASCENDING,
        DESCENDING
    }

    /** The parts of the entries to return. */
    public enum Content {
        ALL,
        /** Entries without values. */
        KEYS,
        /** No entries, only their number. */
        COUNT
    }

    public Get {
        if (limit < 0 || revision < 0) {
            throw new IllegalArgumentException(
                    "limit " + limit + " and revision " + revision + " must not be negative");
        }
    }

    /** Returns a request to read a key range. */
    public static Get of(KeyRange keys) {
        return new Get(keys, 0, 0, SortBy.KEY, Order.NATURAL, false, Content.ALL, 0);
    }

    /** Returns a request to read one key. */
    public static Get key(String key) {
        return of(KeyRange.single(Bytes.utf8(key)));
    }

    /** Returns a request to read all keys with the prefix; an empty prefix reads all keys. */
    public static Get prefix(String prefix) {
        return of(KeyRange.prefix(Bytes.utf8(prefix)));
    }

    /** Returns a request to read the keys from {@code from} (inclusive) to {@code to} (exclusive). */
    public static Get range(String from, String to) {
        return of(new KeyRange(Bytes.utf8(from), Bytes.utf8(to)));
    }

    /** Returns a copy of this request with a maximum number of entries. */
    public Get limit(long entries) {
        return new Get(keys, entries, revision, sortBy, order, serializable, content, maxCreateRevision);
    }

    /** Returns a copy of this request that reads at a past revision. */
    public Get at(long wantedRevision) {
        return new Get(keys, limit, wantedRevision, sortBy, order, serializable, content, maxCreateRevision);
    }

    /** Returns a copy of this request that sorts the entries. */
    public Get sorted(SortBy by, Order wantedOrder) {
        return new Get(keys, limit, revision, by, wantedOrder, serializable, content, maxCreateRevision);
    }

    /** Returns a serializable copy of this request: it reads the member's local state, which may be stale. */
    public Get local() {
        return new Get(keys, limit, revision, sortBy, order, true, content, maxCreateRevision);
    }

    /** Returns a copy of this request that excludes keys created after a revision. */
    public Get createdUpTo(long lastRevision) {
        return new Get(keys, limit, revision, sortBy, order, serializable, content, lastRevision);
    }

    /**
     * Returns the request for the next page: the remaining keys, at the same revision. Empty after the last page. The
     * limit of this request is the page size.
     *
     * @param page the result of this request
     * @throws IllegalStateException if this request is not sorted by ascending key
     */
    public Optional<Get> nextPage(GetResult page) {
        if (sortBy != SortBy.KEY || order == Order.DESCENDING) {
            throw new IllegalStateException("pages must be sorted by ascending key");
        }
        if (!page.more() || page.entries().isEmpty()) {
            return Optional.empty();
        }
        var last = page.entries().getLast().key();
        var rest = new KeyRange(last.concat(Bytes.of((byte) 0)), keys.rangeEnd());
        return Optional.of(keys(rest).at(revision == 0 ? page.revision() : revision));
    }

    /** Returns a copy of this request that reads other keys. */
    public Get keys(KeyRange others) {
        return new Get(others, limit, revision, sortBy, order, serializable, content, maxCreateRevision);
    }

    /** Returns a copy of this request that omits the values. */
    public Get keysOnly() {
        return new Get(keys, limit, revision, sortBy, order, serializable, Content.KEYS, maxCreateRevision);
    }

    /** Returns a copy of this request that returns only the number of keys. */
    public Get countOnly() {
        return new Get(keys, limit, revision, sortBy, order, serializable, Content.COUNT, maxCreateRevision);
    }
}
