// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.console.request.Base64Text;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;

/**
 * Shows leases with the keys that a caller may read. The list of a caller that may not read all keys has only the
 * leases with such a key.
 */
public record LeaseList(KvorumMember member) {
    private static final int LEASES_MAX = 100;
    private static final int KEYS_MAX = 200;

    /** Returns the leases whose ids follow {@code after}, which is the {@code next} of the page before. */
    public CompletableFuture<Json> list(Query query) {
        long after = query.id("after");
        var visible = VisibleKeys.of(member, query, Bytes.EMPTY);
        return visible.read(member, query, _ -> page(visible, after)).thenCompose(LeaseTimes::respond);
    }

    private LeaseTimes page(VisibleKeys visible, long after) {
        var lessor = member.leases().lessor();
        boolean partly = visible.partly();
        var ids = lessor.leases().stream()
                .filter(id -> !partly
                        || lessor.lookup(id, true).stream()
                                .anyMatch(lease -> !keys(lease, visible).isEmpty()))
                .toList();
        var following = ids.stream().filter(id -> Long.compareUnsigned(after, id) < 0);
        var first = least(following, Long::compareUnsigned, LEASES_MAX + 1);
        var page = new Json();
        var times = new LeaseTimes(member, page);
        var leases = new ArrayList<Object>();
        first.stream()
                .limit(LEASES_MAX)
                .flatMap(id -> lessor.lookup(id, true).stream())
                .forEach(lease -> {
                    var keys = keys(lease, visible);
                    var row = new Json().put("id", Long.toHexString(lease.id())).put("keys", keys.size());
                    keys.stream()
                            .min(Comparator.naturalOrder())
                            .ifPresent(key -> row.put("firstKey", Base64Text.encode(key)));
                    leases.add(row);
                    times.addTo(row, lease);
                });
        page.put("leases", leases);
        page.put("total", ids.size());
        page.put("partly", partly);
        if (LEASES_MAX < first.size()) {
            page.put("next", Long.toHexString(first.get(LEASES_MAX - 1)));
        }
        return times;
    }

    /** Returns the lease {@code id}. As in etcd, every user may request its times. */
    public CompletableFuture<Json> one(Query query) {
        long id = query.id("id");
        var visible = VisibleKeys.of(member, query, Bytes.EMPTY);
        return visible.read(member, query, _ -> details(visible, id)).thenCompose(LeaseTimes::respond);
    }

    private LeaseTimes details(VisibleKeys visible, long id) {
        var found = member.leases().lessor().lookup(id, true);
        var shown = new Json();
        var times = new LeaseTimes(member, shown);
        shown.put("exists", found.isPresent());
        shown.put("id", Long.toHexString(id));
        found.ifPresent(lease -> {
            var keys = keys(lease, visible);
            var first = new ArrayList<Object>();
            least(keys.stream(), Comparator.naturalOrder(), KEYS_MAX).forEach(key -> first.add(Base64Text.encode(key)));
            shown.put("keys", first);
            shown.put("count", keys.size());
            shown.put("partly", keys.size() < lease.keys().size());
            times.addTo(shown, lease);
        });
        return times;
    }

    private static List<Bytes> keys(Lessor.LeaseInfo lease, VisibleKeys visible) {
        return lease.keys().stream()
                .filter(key -> visible.covers(KeyRange.single(key)))
                .toList();
    }

    /** Returns the first elements in an order, without sorting a million others. */
    private static <T> List<T> least(Stream<T> all, Comparator<T> order, int count) {
        var least = new TreeSet<>(order);
        all.forEach(element -> {
            least.add(element);
            if (count < least.size()) {
                least.pollLast();
            }
        });
        return List.copyOf(least);
    }
}
