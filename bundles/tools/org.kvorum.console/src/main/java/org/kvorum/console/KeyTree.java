// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.Permission;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.command.Touch;

/**
 * Shows the keys as a tree, with a slash between the levels. Jumps from one entry of a level to the next one, and takes
 * the number of keys below it from the index, so that a level with a million keys below it costs as much as one with
 * ten.
 */
final class KeyTree {
    private static final int ENTRIES_MAX = 100;
    private static final byte SEPARATOR = '/';
    private static final Bytes NUL = Bytes.of((byte) 0);

    private final Member member;

    KeyTree(Member member) {
        this.member = member;
    }

    /**
     * Returns one page of a level.
     *
     * @param prefix the level: all its keys begin with this
     * @param after where the previous page ended; empty for the first page
     * @throws Refusal if that is not in this level
     */
    CompletableFuture<JsonElement> list(Method method, Bytes prefix, Bytes after, Caller caller) {
        // the permission is checked for the prefix only
        if (!after.isEmpty() && !after.startsWith(prefix)) {
            throw new Refusal(Refusal.BAD_REQUEST, "The page begins outside of its level.");
        }
        var whole = KeyRange.prefix(prefix);
        var refusal = member.users().auth().checkRead(caller, whole);
        boolean partly = refusal == ErrorCode.PERMISSION_DENIED;
        var ranges = partly ? permitted(prefix, caller) : List.of(whole);
        var request = new Request(method, ranges.stream().map(Touch::read).toList(), () -> RequestText.of(whole));
        return member.admit(request, caller, () -> member.offload(() -> partly ? part(ranges) : level(prefix, after)));
    }

    private JsonObject level(Bytes prefix, Bytes after) {
        var entries = new JsonArray();
        var whole = KeyRange.prefix(prefix);
        var next = after.isEmpty() ? whole.key() : after;
        while (entries.size() < ENTRIES_MAX) {
            var pair = first(next, whole.rangeEnd());
            if (pair == null) {
                return page(entries, whole, null);
            }
            var group = group(pair.key(), prefix.length());
            if (group == null) {
                entries.add(leaf(pair));
                next = pair.key().concat(NUL);
            } else {
                var below = KeyRange.prefix(group);
                entries.add(branch(group, below));
                if (below.isOpen()) {
                    return page(entries, whole, null);
                }
                next = below.rangeEnd();
            }
        }
        return page(entries, whole, first(next, whole.rangeEnd()) == null ? null : next);
    }

    /**
     * Returns the part of the key up to the next separator, {@code null} if there is none. A separator at the beginning
     * belongs to the first name.
     */
    private static @Nullable Bytes group(Bytes key, int from) {
        for (int i = from + 1; i < key.length() - 1; i++) {
            if (key.at(i) == SEPARATOR) {
                return key.slice(0, i + 1);
            }
        }
        return null;
    }

    private @Nullable KeyValue first(Bytes from, Bytes end) {
        return pairs(from, end, 1).findFirst().orElse(null);
    }

    /** Returns the first pairs of a range, without their values. */
    private Stream<KeyValue> pairs(Bytes from, Bytes end, int max) {
        var request = new RangeRequest(from, end, max, 0, 0, 0, true, true, false, 0, 0, 0, 0);
        return member.keys().store().range(request) instanceof RangeResult.Rows rows
                ? rows.kvs().stream().map(KeyValue::decode)
                : Stream.empty();
    }

    private static JsonObject leaf(KeyValue pair) {
        var entry = new JsonObject();
        entry.addProperty("key", Base64Text.encode(pair.key()));
        entry.addProperty("revision", pair.modRevision());
        if (pair.lease() != 0) {
            entry.addProperty("lease", Long.toHexString(pair.lease()));
        }
        return entry;
    }

    private JsonObject branch(Bytes prefix, KeyRange below) {
        var usage = member.keys().store().usage(below);
        var entry = new JsonObject();
        entry.addProperty("prefix", Base64Text.encode(prefix));
        entry.addProperty("keys", usage.keys());
        entry.addProperty("bytes", usage.bytes());
        return entry;
    }

    private JsonObject page(JsonArray entries, KeyRange whole, @Nullable Bytes next) {
        var usage = member.keys().store().usage(whole);
        var page = new JsonObject();
        page.add("entries", entries);
        page.addProperty("keys", usage.keys());
        page.addProperty("bytes", usage.bytes());
        if (next != null) {
            page.addProperty("next", Base64Text.encode(next));
        }
        return page;
    }

    /** Returns the ranges below the prefix that the user may read, when that is not all of it. */
    private List<KeyRange> permitted(Bytes prefix, Caller caller) {
        var auth = member.users().auth();
        return auth.rolesOf(caller.username()).orElse(List.of()).stream()
                .flatMap(role -> auth.permissionsOf(role).stream().flatMap(List::stream))
                .filter(permission ->
                        permission.type() == Permission.READ || permission.type() == Permission.READ_WRITE)
                .map(Permission::keys)
                .filter(keys -> keys.key().startsWith(prefix))
                .distinct()
                .toList();
    }

    private JsonObject part(List<KeyRange> ranges) {
        var entries = new JsonArray();
        ranges.stream().flatMap(this::readable).forEach(entries::add);
        var page = new JsonObject();
        page.add("entries", entries);
        page.addProperty("partly", true);
        return page;
    }

    private Stream<JsonObject> readable(KeyRange keys) {
        return keys.equals(KeyRange.prefix(keys.key()))
                ? Stream.of(branch(keys.key(), keys))
                : pairs(keys.key(), keys.rangeEnd(), ENTRIES_MAX).map(KeyTree::leaf);
    }
}
