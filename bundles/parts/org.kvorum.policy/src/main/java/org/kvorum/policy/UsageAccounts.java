// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.Usage;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.KeyGroup;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Ticker;

/**
 * Counts the permitted requests of all clients by user and by prefix, and rejects those that exceed a limit. A request
 * counts for every limited prefix whose keys it touches. If there is none, it counts for the {@link KeyGroup} of its
 * first key. Thread-safe; never blocks.
 */
final class UsageAccounts {
    /** A read of more keys, or of more bytes, is a large one. */
    private static final int LARGE_READ_KEYS = 1000;

    private static final long LARGE_READ_BYTES = 1 << 20;

    /**
     * Unauthenticated clients share this many accounts, by their address. So one of them cannot use up the logins of
     * all.
     */
    private static final int ANONYMOUS_ACCOUNTS = 1024;

    private final AuthView auth;
    private final LeaseView lessor;
    private final KvStore store;
    private final Ticker ticker;
    private final AccountBook<String> users;
    private final AccountBook<Integer> anonymous;
    private final AccountBook<Bytes> prefixes;
    private volatile Limits limits = Limits.NONE;

    /** The parts of limits that a running request holds. Not thread-safe. */
    static final class Hold implements RequestPolicy.Completion {
        private final List<Consumer<@Nullable Object>> releases = new ArrayList<>(1);

        /** Releases them. There is no result if the request has failed. */
        @Override
        public void end(@Nullable Object result, @Nullable Throwable unused) {
            releases.forEach(release -> release.accept(result));
        }
    }

    /**
     * Creates the accounts without limits.
     *
     * @param showsNames whether the metrics have series by user and by prefix
     */
    UsageAccounts(AuthView auth, LeaseView lessor, KvStore store, Ticker ticker, Metrics metrics, boolean showsNames) {
        this.auth = auth;
        this.lessor = lessor;
        this.store = store;
        this.ticker = ticker;
        var refusals = metrics.counter("kvorum_limit_refusals_total", "Total number of requests that exceeded a limit.")
                .with();
        var named = showsNames ? metrics : Metrics.none();
        this.users = new AccountBook<>(AccountBook.USER, UnaryOperator.identity(), name -> name, named, refusals);
        this.anonymous =
                new AccountBook<>(AccountBook.USER, UnaryOperator.identity(), number -> "", Metrics.none(), refusals);
        this.prefixes = new AccountBook<>("prefix", Bytes::compact, Bytes::toStringUtf8, named, refusals);
    }

    /** Changes the limits. Open watches and running requests still count. */
    void limit(Limits next) {
        limits = next;
        users.limit(next::ofUser);
        anonymous.limit(number -> next.ofUser(""));
        prefixes.limit(next::ofPrefix);
    }

    List<Usage> usage() {
        return Stream.concat(users.usage(), prefixes.usage()).toList();
    }

    /** Returns the name of a caller, or its host if it has none. */
    static String client(Caller caller) {
        var call = caller.call();
        var name = caller.clientName();
        return name.isEmpty() && call != null ? call.remoteHost() : name;
    }

    Account of(Caller caller) {
        return auth.checkUser(caller) != null
                ? anonymous.of(Math.floorMod(client(caller).hashCode(), ANONYMOUS_ACCOUNTS))
                : users.of(caller.clientName());
    }

    /**
     * Counts a request.
     *
     * @return what it holds until it ends; {@code null} for nothing
     * @throws RequestException if it exceeds a limit
     */
    @Nullable
    Hold charge(AdmissionRequest request, Caller caller) {
        if (caller.kind() == Caller.Kind.PROCESS) {
            return null;
        }
        // A backup reads all keys, but must not fail for the limits of a prefix.
        var touches = request.method().access() == MethodAccess.ROOT ? List.<KeyAccess>of() : request.touches();
        var group = touches.isEmpty()
                ? Bytes.EMPTY
                : KeyGroup.of(touches.get(0).keys().key());
        var current = limits;
        var receipt = receipt(request, caller, group);
        long size = 0;
        for (int i = 0; i < touches.size(); i++) {
            size += size(touches.get(i));
        }
        var limited = current.prefixes().isEmpty() ? List.<Bytes>of() : current.touched(touches);
        for (int i = 0; i < limited.size(); i++) {
            charge(prefixes.of(limited.get(i)), request.method(), receipt, caller, size);
        }
        if (limited.isEmpty()
                && !touches.isEmpty()
                && touches.get(0).lease() == 0
                && receipt.prefixes().isEmpty()) {
            charge(prefixes.of(group), request.method(), receipt, caller, size);
        }
        receipt.user.bytes(size, Receipt.isShown(caller));
        return current.isEmpty() ? null : hold(request, touches, caller, receipt, current);
    }

    private static long size(KeyAccess touch) {
        return (long) touch.keys().key().length()
                + touch.keys().rangeEnd().length()
                + (touch.operation() instanceof PutRequest put ? put.value().length() : 0);
    }

    /** Charges the user, once for each call or message. A call that has begun is not stopped halfway for a rate. */
    private Receipt receipt(AdmissionRequest request, Caller caller, Bytes group) {
        var call = caller.call();
        var user = of(caller);
        if (call != null && call.receipt() instanceof Receipt known && known.user == user) {
            if (call.hasManyMessages()) {
                user.call(ticker, request.method(), Receipt.isShown(caller));
            }
            return known;
        }
        user.call(ticker, request.method(), Receipt.isShown(caller));
        if (call == null) {
            return new Receipt(user, caller, group);
        }
        // A stream lasts long, and must not keep its first request in memory.
        var receipt = new Receipt(user, caller, call.hasManyMessages() ? Bytes.EMPTY : group);
        var before = call.receipt();
        if (before != null) {
            before.release();
        }
        call.receipt(receipt);
        return receipt;
    }

    private void charge(Account prefix, ApiMethod method, Receipt receipt, Caller caller, long size) {
        if (!receipt.prefixes().contains(prefix)) {
            prefix.call(ticker, method, Receipt.isShown(caller));
            // The responses of such a stream belong to different keys.
            if (caller.call() == null || !caller.call().hasManyMessages()) {
                receipt.add(prefix);
            }
        }
        prefix.bytes(size, Receipt.isShown(caller));
    }

    private @Nullable Hold hold(
            AdmissionRequest request, List<KeyAccess> touches, Caller caller, Receipt receipt, Limits current) {
        var hold = new Hold();
        try {
            if (request.method().equals(ApiMethod.LEASE_GRANT)
                    && 0 < receipt.user.limit().leases()) {
                receipt.user.beginGrant(lessor::exists);
                hold.releases.add(result ->
                        receipt.user.endGrant(result instanceof ApplyResult.LeaseGranted granted ? granted.id() : 0));
            }
            growth(touches, current).forEach((prefix, added) -> {
                var account = prefixes.of(prefix);
                account.beginWrite(() -> store.usage(KeyRange.prefix(prefix)), added);
                hold.releases.add(result -> account.endWrite(added));
            });
            holdLargeRead(touches, caller, receipt, hold);
        } catch (RuntimeException e) {
            hold.end(null, e);
            throw e;
        }
        return hold.releases.isEmpty() ? null : hold;
    }

    /**
     * Returns the most that the puts can add to each prefix with a limit for it. Nothing is subtracted, because any
     * branch may be the one that runs.
     */
    private Map<Bytes, KeyUsage> growth(List<KeyAccess> touches, Limits current) {
        if (current.prefixes().isEmpty()) {
            return Map.of();
        }
        var sizes = new HashMap<Bytes, Long>();
        for (var touch : touches) {
            if (touch.operation() instanceof PutRequest put && !put.ignoreValue()) {
                sizes.merge(put.key(), size(touch), Math::max);
            }
        }
        var growth = new LinkedHashMap<Bytes, KeyUsage>();
        sizes.forEach((key, size) -> {
            var prefix = current.limitedPrefix(key);
            if (prefix != null && current.ofPrefix(prefix).isStored()) {
                var there = store.usage(KeyRange.single(key));
                growth.merge(
                        prefix,
                        new KeyUsage(1 - there.keys(), Math.max(0, size - there.bytes())),
                        (one, other) -> new KeyUsage(one.keys() + other.keys(), one.bytes() + other.bytes()));
            }
        });
        return Collections.unmodifiableMap(growth);
    }

    /** A large read counts until its call ends, because the pairs are read while they are sent. */
    private void holdLargeRead(List<KeyAccess> touches, Caller caller, Receipt receipt, Hold hold) {
        var limited = Stream.concat(Stream.of(receipt.user), receipt.prefixes().stream())
                .filter(account -> 0 < account.limit().largeReads())
                .toList();
        if (!limited.isEmpty() && isLarge(touches)) {
            var call = caller.call();
            hold.releases.add(result -> {
                if (result == null || call == null || call.hasEnded() || call.hasManyMessages()) {
                    receipt.release();
                }
            });
            limited.forEach(receipt::readLarge);
        }
    }

    private boolean isLarge(List<KeyAccess> touches) {
        long keys = 0;
        long bytes = 0;
        for (var touch : touches) {
            if (touch.operation() instanceof RangeRequest range) {
                long read = store.estimateKeys(range);
                keys += read;
                if (!range.countOnly() && !range.keysOnly()) {
                    var there = store.usage(range.range());
                    bytes += there.bytes() / Math.max(1, there.keys()) * read;
                }
                if (LARGE_READ_KEYS < keys || LARGE_READ_BYTES < bytes) {
                    return true;
                }
            }
        }
        return false;
    }
}
