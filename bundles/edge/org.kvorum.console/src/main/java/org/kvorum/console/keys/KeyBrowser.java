// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.console.request.Base64Text;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;

/**
 * Shows the keys that a caller may read as a tree, with a slash between the levels. Jumps from one entry of a level to
 * the next one, and takes the number of keys below it from the index, so that a level with a million keys below it
 * costs as much as one with ten.
 */
public record KeyBrowser(KvorumMember member) {
    private static final int ENTRIES_MAX = 100;
    private static final byte SEPARATOR = '/';
    private static final Bytes NUL = Bytes.of((byte) 0);

    /** Returns one page of the level {@code prefix}. It begins at {@code after}, the {@code next} of the one before. */
    public CompletableFuture<Json> list(Query query) {
        var prefix = query.bytes("prefix");
        var after = query.bytes("after");
        var level = VisibleKeys.of(member, query, prefix);
        return level.read(member, query, store -> page(store, level, prefix.length(), after));
    }

    private Json page(KeyIndex store, VisibleKeys level, int prefixLength, Bytes after) {

        var entries = new ArrayList<Object>();
        var key = level.from(after).first(store);
        while (key.isPresent() && entries.size() < ENTRIES_MAX) {
            var group = group(store, level, key.get(), prefixLength);
            if (group == null) {
                leaf(store, key.get()).ifPresent(entries::add);
                key = level.from(key.get().concat(NUL)).first(store);
            } else {
                var below = level.below(group);
                entries.add(sums(store, below).put("prefix", Base64Text.encode(group)));
                key = level.from(below.asked().rangeEnd()).first(store);
            }
        }
        return sums(store, level).put("entries", entries).put("next", key.map(Base64Text::encode));
    }

    /**
     * Returns the part of the key up to the next separator; {@code null} if the key is an entry of this level. A
     * separator at the beginning belongs to the first name. So does one at the end, unless more keys begin alike.
     */
    private @Nullable Bytes group(KeyIndex store, VisibleKeys level, Bytes key, int from) {
        for (int i = from + 1; i < key.length(); i++) {
            if (key.at(i) == SEPARATOR) {
                boolean alone =
                        i == key.length() - 1 && level.below(key).usage(store).keys() <= 1;
                return alone ? null : key.slice(0, i + 1);
            }
        }
        return null;
    }

    /** Returns the entry of a key; empty if it was deleted meanwhile. */
    static Optional<Json> leaf(KeyIndex store, Bytes key) {
        var request = new RangeRequest(key, Bytes.EMPTY, 0, 0, 0, 0, true, true, false, 0, 0, 0, 0);
        if (!(store.range(request) instanceof RangeResult.Rows rows)
                || rows.kvs().isEmpty()) {
            return Optional.empty();
        }
        var pair = KeyValue.decode(rows.kvs().get(0));
        var entry = new Json().put("key", Base64Text.encode(key)).put("revision", pair.modRevision());
        if (pair.lease() != 0) {
            entry.put("lease", Long.toHexString(pair.lease()));
        }
        return Optional.of(entry);
    }

    private Json sums(KeyIndex store, VisibleKeys keys) {
        var usage = keys.usage(store);
        return new Json().put("keys", usage.keys()).put("bytes", usage.bytes()).putNonEmpty("partly", keys.partly());
    }
}
