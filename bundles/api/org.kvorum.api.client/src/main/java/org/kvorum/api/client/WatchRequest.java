// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * A request to watch keys.
 *
 * @param keys the key ranges, at least one
 * @param startRevision the first revision to report; 0 for changes after this call
 * @param puts whether to report puts
 * @param deletes whether to report deletes
 * @param previous whether to report the entries before the changes
 */
public record WatchRequest(List<KeyRange> keys, long startRevision, boolean puts, boolean deletes, boolean previous) {
    public WatchRequest {
        keys = List.copyOf(keys);
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("a watch requires a key or a range");
        }
        if (startRevision < 0) {
            throw new IllegalArgumentException("start revision " + startRevision + " must not be negative");
        }
    }

    /** Returns a request to watch key ranges. */
    public static WatchRequest of(KeyRange... keys) {
        return new WatchRequest(List.of(keys), 0, true, true, false);
    }

    /** Returns a request to watch one key. */
    public static WatchRequest key(String key) {
        return of(KeyRange.single(Bytes.utf8(key)));
    }

    /** Returns a request to watch all keys with the prefix; an empty prefix watches all keys. */
    public static WatchRequest prefix(String prefix) {
        return of(KeyRange.prefix(Bytes.utf8(prefix)));
    }

    /** Returns a copy of this request that watches additional keys. */
    public WatchRequest and(KeyRange more) {
        var all = new ArrayList<>(keys);
        all.add(more);
        return new WatchRequest(all, startRevision, puts, deletes, previous);
    }

    /** Returns a copy of this request that starts at a revision, which may be in the past. */
    public WatchRequest from(long revision) {
        return new WatchRequest(keys, revision, puts, deletes, previous);
    }

    /** Returns a copy of this request that reports only puts. */
    public WatchRequest putsOnly() {
        requireReported(puts);
        return new WatchRequest(keys, startRevision, true, false, previous);
    }

    /** Returns a copy of this request that reports only deletes. */
    public WatchRequest deletesOnly() {
        requireReported(deletes);
        return new WatchRequest(keys, startRevision, false, true, previous);
    }

    private static void requireReported(boolean reported) {
        if (!reported) {
            throw new IllegalStateException("putsOnly and deletesOnly exclude each other; to watch both, call neither");
        }
    }

    /** Returns a copy of this request that also reports the previous entries. */
    public WatchRequest withPrevious() {
        return new WatchRequest(keys, startRevision, puts, deletes, true);
    }
}
