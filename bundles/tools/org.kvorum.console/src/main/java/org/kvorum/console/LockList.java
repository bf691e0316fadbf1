// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.Touch;

/**
 * Finds locks and elections. Their clients create a key with the name of the lock, a slash and the id of their lease;
 * the oldest key is the holder, the others wait.
 */
final class LockList {
    /** More leases than this are not searched. */
    private static final int LEASES_MAX = 20_000;

    private static final int LOCKS_MAX = 500;
    private static final int VALUE_BYTES_MAX = 256;

    private final Member member;

    LockList(Member member) {
        this.member = member;
    }

    /** The keys are known only after the search, so they pass the admission then. */
    CompletableFuture<JsonElement> list(Method method, Caller caller) {
        return member.offload(() -> find(caller)).thenCompose(locks -> {
            var keys = locks.values().stream()
                    .flatMap(List::stream)
                    .map(pair -> Touch.read(KeyRange.single(pair.key())))
                    .toList();
            return member.admit(new Request(method, keys, () -> ""), caller, () -> withTimes(locks));
        });
    }

    private Map<Bytes, List<KeyValue>> find(Caller caller) {
        var locks = new TreeMap<Bytes, List<KeyValue>>();
        for (long lease :
                member.leases().lessor().leases().stream().limit(LEASES_MAX).toList()) {
            var end = Bytes.utf8("/" + Long.toHexString(lease));
            for (var key : member.leases()
                    .lessor()
                    .lookup(lease)
                    .map(found -> found.keys())
                    .orElse(List.of())) {
                int length = key.length() - end.length();
                if (length >= 0
                        && key.slice(length, key.length()).equals(end)
                        && member.users().auth().checkRead(caller, KeyRange.single(key)) == null
                        && member.keys().store().range(RangeRequest.of(key, Bytes.EMPTY))
                                instanceof RangeResult.Rows rows
                        && !rows.kvs().isEmpty()) {
                    locks.computeIfAbsent(key.slice(0, length), name -> new ArrayList<>())
                            .add(KeyValue.decode(rows.kvs().get(0)));
                }
            }
        }
        locks.values().forEach(keys -> keys.sort(Comparator.comparingLong(KeyValue::createRevision)));
        return locks;
    }

    /** Adds the remaining time of each holder's lease, which only the leader knows. */
    private CompletableFuture<JsonElement> withTimes(Map<Bytes, List<KeyValue>> locks) {
        var list = new JsonArray();
        var times = new ArrayList<CompletableFuture<?>>();
        locks.entrySet().stream().limit(LOCKS_MAX).forEach(lock -> {
            var shown = new JsonObject();
            shown.addProperty("name", Base64Text.encode(lock.getKey()));
            var keys = new JsonArray();
            lock.getValue().forEach(key -> keys.add(key(key)));
            shown.add("keys", keys);
            list.add(shown);
            long holder = lock.getValue().get(0).lease();
            times.add(member.leases()
                    .leaseTimeToLive(holder, false, Caller.process())
                    .handle((lease, failure) -> {
                        if (lease != null) {
                            synchronized (shown) {
                                shown.addProperty("remaining", lease.remainingSeconds());
                                shown.addProperty("ttl", lease.grantedTtlSeconds());
                            }
                        }
                        return shown;
                    }));
        });
        return CompletableFuture.allOf(times.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> list);
    }

    private static JsonObject key(KeyValue pair) {
        var shown = new JsonObject();
        shown.addProperty("lease", Long.toHexString(pair.lease()));
        shown.addProperty("revision", pair.createRevision());
        if (pair.value().length() <= VALUE_BYTES_MAX) {
            shown.addProperty("value", Base64Text.encode(pair.value()));
        }
        return shown;
    }
}
