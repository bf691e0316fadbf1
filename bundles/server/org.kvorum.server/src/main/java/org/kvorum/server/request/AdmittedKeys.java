// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RangeRequest;

/** Limits a store to the ranges that a request was admitted to read. The ranges should not overlap. */
final class AdmittedKeys implements KeyIndex {
    private final KvStore store;
    private final NavigableMap<Bytes, KeyRange> admitted = new TreeMap<>();

    AdmittedKeys(KvStore store, List<KeyAccess> accesses) {
        this.store = store;
        for (var access : accesses) {
            if (access.kind() == KeyAccess.Kind.READ && access.lease() == 0) {
                admitted.put(access.keys().key(), access.keys());
            }
        }
    }

    @Override
    public RangeResult range(RangeRequest request) {
        require(request.range());
        return store.range(request);
    }

    @Override
    public KeyUsage usage(KeyRange range) {
        return store.usage(require(range));
    }

    @Override
    public boolean visitKeys(KeyRange range, Predicate<Bytes> visitor) {
        return store.visitKeys(require(range), visitor);
    }

    private KeyRange require(KeyRange range) {
        var nearest = admitted.floorEntry(range.key());
        if (nearest == null || !nearest.getValue().covers(range)) {
            throw new IllegalArgumentException("the request was not admitted to read " + range);
        }
        return range;
    }
}
