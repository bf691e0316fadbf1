// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.console.request.Base64Text;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;

/**
 * Finds locks and elections. Their clients create a key with the name of the lock, a slash and the id of their lease; a
 * client waits for all older keys below that name, also for those of other locks. A caller sees a lock if it may read
 * all keys below its name, because it could otherwise mistake a waiting client for the holder.
 */
public record LockList(KvorumMember member) {
    private static final int LOCKS_MAX = 500;

    /** No further lock is listed after this number of keys. */
    private static final int KEYS_MAX = 10_000;

    private static final int VALUE_BYTES_MAX = 256;

    private static final int ASCENDING = 1;
    private static final int BY_CREATION = 2;

    /** The names of the two queues of a read-write lock end with these. */
    private static final Bytes READERS = Bytes.utf8("/read");

    private static final Bytes WRITERS = Bytes.utf8("/write");

    /** The value of the keys of a read-write lock. Exclusive locks can have the same names. */
    private static final Optional<String> SHARED = Optional.of(Base64Text.encode(Bytes.utf8("read-write lock")));

    private record Client(Bytes key, long lease, long revision, Optional<String> value) {}

    /** Returns the first locks, by name. */
    public CompletableFuture<Json> list(Query query) {
        var visible = VisibleKeys.of(member, query, Bytes.EMPTY);
        return visible.read(member, query, store -> first(store, find(visible), visible.partly()))
                .thenCompose(LeaseTimes::respond);
    }

    /** Returns the keys of each lock. Looks at all leases, since any of them may be that of a holder. */
    private SortedMap<Bytes, List<Bytes>> find(VisibleKeys visible) {
        var lessor = member.leases().lessor();
        var locks = new TreeMap<Bytes, List<Bytes>>();
        for (long lease : lessor.leases()) {
            var end = Bytes.utf8("/" + Long.toString(lease, 16));
            for (var key :
                    lessor.lookup(lease, true).map(Lessor.LeaseInfo::keys).orElse(List.of())) {
                int length = key.length() - end.length();
                if (endsWith(key, end) && visible.covers(KeyRange.prefix(key.slice(0, length + 1)))) {
                    locks.computeIfAbsent(key.slice(0, length), name -> new ArrayList<>())
                            .add(key);
                }
            }
            // One more than is listed shows that the list is truncated.
            while (LOCKS_MAX + 1 < locks.size()) {
                locks.remove(locks.lastKey());
            }
        }
        return locks;
    }

    private LeaseTimes first(KeyIndex store, SortedMap<Bytes, List<Bytes>> locks, boolean partly) {
        var response = new Json();
        var times = new LeaseTimes(member, response);
        var list = new ArrayList<Object>();
        var rest = locks.entrySet().iterator();
        for (int count = 0, keys = 0; rest.hasNext() && count < LOCKS_MAX && keys < KEYS_MAX; count++) {
            var lock = rest.next();
            var queue = queue(store, lock.getValue());
            keys += queue.size();
            if (!queue.isEmpty()) {
                var shown = lock(lock.getKey(), queue, rival(store, lock.getKey(), queue, locks));
                list.add(shown);
                member.leases()
                        .lessor()
                        .lookup(queue.get(0).lease(), false)
                        .ifPresent(lease -> times.addTo(shown, lease));
            }
        }
        response.put("locks", list);
        response.put("partly", partly);
        response.put("more", rest.hasNext());
        return times;
    }

    private List<Client> queue(KeyIndex store, List<Bytes> keys) {
        return keys.stream()
                .flatMap(key -> client(store, key))
                .sorted(Comparator.comparingLong(Client::revision))
                .toList();
    }

    /** Returns the oldest key outside of a queue for which its clients wait, if they are younger. */
    private Optional<Client> rival(KeyIndex store, Bytes name, List<Client> queue, Map<Bytes, List<Bytes>> locks) {
        var opposite = renamed(name, READERS, WRITERS).or(() -> renamed(name, WRITERS, READERS));
        var rivals = new ArrayList<Bytes>(
                opposite.filter(_ -> isShared(queue)).map(locks::get).orElse(List.of()));
        var below = KeyRange.prefix(name.concat(Bytes.utf8("/")));
        long first = queue.getFirst().revision();
        if (queue.size() < store.usage(below).keys()) {
            var oldest = new RangeRequest(
                    below.key(), below.rangeEnd(), 1, 0, ASCENDING, BY_CREATION, true, true, false, 0, 0, 0, first - 1);
            if (store.range(oldest) instanceof RangeResult.Rows rows) {
                rows.kvs().forEach(pair -> rivals.add(KeyValue.decode(pair).key()));
            }
        }
        return queue(store, rivals).stream().findFirst();
    }

    private static boolean isShared(List<Client> queue) {
        return queue.getFirst().value().equals(SHARED);
    }

    private static Optional<Bytes> renamed(Bytes name, Bytes end, Bytes otherEnd) {
        return endsWith(name, end)
                ? Optional.of(name.slice(0, name.length() - end.length()).concat(otherEnd))
                : Optional.empty();
    }

    private static boolean endsWith(Bytes name, Bytes end) {
        return end.length() <= name.length()
                && name.slice(name.length() - end.length(), name.length()).equals(end);
    }

    /** Returns the client of a key; none if it has left meanwhile. */
    private Stream<Client> client(KeyIndex store, Bytes key) {
        if (!(store.range(RangeRequest.of(key, Bytes.EMPTY)) instanceof RangeResult.Rows rows)) {
            return Stream.empty();
        }
        return rows.kvs().stream()
                .map(KeyValue::decode)
                .map(pair -> new Client(
                        key,
                        pair.lease(),
                        pair.createRevision(),
                        Optional.of(pair.value())
                                .filter(value -> value.length() <= VALUE_BYTES_MAX)
                                .map(Base64Text::encode)));
    }

    private static Json lock(Bytes name, List<Client> queue, Optional<Client> rival) {
        var keys = queue.stream()
                .map(client -> new Json()
                        .put("key", Base64Text.encode(client.key()))
                        .put("lease", Long.toHexString(client.lease()))
                        .put("revision", client.revision())
                        .put("value", client.value()))
                .toList();
        long holders = queue.stream()
                .limit(endsWith(name, READERS) && isShared(queue) ? queue.size() : 1)
                .filter(client ->
                        rival.isEmpty() || client.revision() <= rival.get().revision())
                .count();
        return new Json()
                .put("name", Base64Text.encode(name))
                .put("keys", keys)
                .put("holders", holders)
                .put("waitsFor", rival.filter(_ -> holders == 0).map(other -> Base64Text.encode(other.key())));
    }
}
