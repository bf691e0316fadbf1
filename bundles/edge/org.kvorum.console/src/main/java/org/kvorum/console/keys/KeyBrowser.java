// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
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

    /**
     * Returns one page of the level {@code prefix}. It begins at {@code after}, the {@code next} of the one before; or
     * it is the page {@code before} a key. Its field {@code from} is missing if it is the first one.
     */
    public CompletableFuture<Json> list(Query query) {
        var prefix = query.bytes("prefix");
        var after = query.bytes("after");
        var before = query.bytes("before");
        var level = VisibleKeys.of(member, query, prefix);
        return level.read(member, query, store -> {
            var from = before.isEmpty() ? after : startBefore(store, level, prefix.length(), before);
            return page(store, level, prefix.length(), from);
        });
    }

    /** Returns the entry of {@code key}, without its value; an empty object if there is none. */
    public CompletableFuture<Json> one(Query query) {
        var key = query.bytes("key");
        var visible = VisibleKeys.of(member, query, key);
        if (key.isEmpty() || !visible.covers(KeyRange.single(key))) {
            return RequestException.failed(ErrorCode.PERMISSION_DENIED);
        }
        return visible.read(member, query, store -> leaf(store, key).orElseGet(Json::new));
    }

    /** Returns where the page begins that ends before a key. The index cannot be read backwards. */
    private Bytes startBefore(KeyIndex store, VisibleKeys level, int prefixLength, Bytes end) {
        var starts = new ArrayDeque<Bytes>();
        var rest = new ArrayDeque<>(List.of(level));
        while (!rest.isEmpty()) {
            rest.remove().visit(store, key -> {
                if (end.compareTo(key) <= 0) {
                    return false;
                }
                starts.add(key);
                if (ENTRIES_MAX < starts.size()) {
                    starts.remove();
                }
                int length = groupLength(key, prefixLength);
                if (length != 0) {
                    rest.add(level.from(KeyRange.prefix(key.slice(0, length)).rangeEnd()));
                }
                return length == 0;
            });
        }
        return starts.isEmpty() ? Bytes.EMPTY : starts.element();
    }

    private Json page(KeyIndex store, VisibleKeys level, int prefixLength, Bytes after) {

        var entries = new ArrayList<Object>();
        var key = level.from(after).first(store);
        var start = key.map(first -> Objects.requireNonNullElse(group(store, level, first, prefixLength), first))
                .orElse(after);
        var from =
                level.first(store).filter(first -> first.compareTo(start) < 0).map(_ -> start);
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
        return sums(store, level)
                .put("entries", entries)
                .put("from", from.map(Base64Text::encode))
                .put("next", key.map(Base64Text::encode));
    }

    /**
     * Returns the part of the key up to the next separator; {@code null} if the key is an entry of this level. A
     * separator at the beginning belongs to the first name. So does one at the end, unless more keys begin alike.
     */
    private @Nullable Bytes group(KeyIndex store, VisibleKeys level, Bytes key, int from) {
        int length = groupLength(key, from);
        boolean alone = length == key.length() && level.below(key).usage(store).keys() <= 1;
        return length == 0 || alone ? null : key.slice(0, length);
    }

    /** Returns the length of a key up to and with its next separator; 0 if it has none. */
    private static int groupLength(Bytes key, int from) {
        for (int i = from + 1; i < key.length(); i++) {
            if (key.at(i) == SEPARATOR) {
                return i + 1;
            }
        }
        return 0;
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
