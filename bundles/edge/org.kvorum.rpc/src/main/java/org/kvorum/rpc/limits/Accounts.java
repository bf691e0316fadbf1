// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.limits;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Ticker;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.member.Member;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyGroup;
import org.kvorum.command.KeyRange;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;

/**
 * Counts the requests of all clients by user and by prefix, and refuses those that exceed a limit. A prefix is a limited one, otherwise the {@link KeyGroup} of the
 * key. Thread-safe; never blocks.
 */
public final class Accounts {

    private static final String LEASE_GRANT = "etcdserverpb.Lease/LeaseGrant";

    /** A read of more keys, or of more bytes, is a large one. */
    private static final int LARGE_READ_KEYS = 1000;

    private static final long LARGE_READ_BYTES = 1 << 20;

    private final Member member;
    private final Ticker ticker;
    private final AccountBook<String> users;
    private final AccountBook<Bytes> prefixes;
    private volatile Limits limits = Limits.NONE;

    /** Creates the accounts without limits. */
    public Accounts(Member member, Metrics metrics, Ticker ticker) {
        this.member = member;
        this.ticker = ticker;
        this.users = new AccountBook<>("user", "of the user", UnaryOperator.identity(), name -> name, metrics);
        this.prefixes =
                new AccountBook<>("prefix", "for keys with the prefix", Bytes::compact, Bytes::toStringUtf8, metrics);
    }

    /** Changes the limits. Open watches and running large reads still count. */
    public void limit(Limits next) {
        limits = next;
        users.limit(next::ofUser);
        prefixes.limit(next::ofPrefix);
    }

    /**
     * Counts a request. If it exceeds a limit, answers it with an error.
     *
     * @return the reply that must be used instead of the given one; {@code null} if the request was refused
     */
    public @Nullable UnaryReply admit(String method, RpcContext context, Bytes request, UnaryReply reply) {
        if (context.caller().kind() == Caller.Kind.PROCESS) {
            return reply;
        }
        var user = users.of(context.clientName());
        var prefix = prefixOf(RequestKeys.any(method, request));
        var refusal = user.request(ticker.nanos(), request.length());
        if (refusal == null && prefix != null) {
            refusal = prefix.request(ticker.nanos(), request.length());
        }
        if (refusal == null && method.equals(LEASE_GRANT)) {
            refusal = user.checkLeases(id -> member.leases().lookup(id).isPresent());
        }
        if (refusal == null && !limits.prefixes().isEmpty()) {
            refusal = checkStored(RequestKeys.puts(method, request));
        }
        LargeRead largeRead = null;
        if (refusal == null && method.equals(RequestKeys.RANGE) && limitsLargeReads(user, prefix)) {
            largeRead = isLarge(RangeRequest.decode(request)) ? new LargeRead() : null;
            refusal = largeRead == null ? null : largeRead.begin(user, prefix);
        }
        if (refusal != null) {
            user.refused();
            if (prefix != null) {
                prefix.refused();
            }
            reply.fail(new RpcException(StatusCode.RESOURCE_EXHAUSTED, refusal));
            return null;
        }
        return new CountedReply(reply, user, prefix, largeRead, method.equals(LEASE_GRANT));
    }

    /** Returns the count of the watches of one stream. */
    public StreamWatches watches(RpcContext context) {
        return new StreamWatches(users.of(context.clientName()));
    }

    private @Nullable Account prefixOf(Bytes key) {
        if (key.isEmpty()) {
            return null;
        }
        var limited = limits.prefixes().isEmpty() ? null : limits.limitedPrefix(key);
        return prefixes.of(limited == null ? KeyGroup.of(key) : limited);
    }

    private @Nullable String checkStored(List<List<PutRequest>> alternatives) {
        for (var puts : alternatives) {
            var added = new HashMap<Bytes, KeyUsage>();
            var counted = new HashSet<Bytes>();
            for (var put : puts) {
                var prefix = limits.limitedPrefix(put.key());
                if (prefix != null && limits.ofPrefix(prefix).isStored()) {
                    added.merge(
                            prefix,
                            growth(put, counted),
                            (one, other) -> new KeyUsage(one.keys() + other.keys(), one.bytes() + other.bytes()));
                }
            }
            var refusal = checkAdded(added);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private KeyUsage growth(PutRequest put, Set<Bytes> counted) {
        var there = member.store().usage(KeyRange.single(put.key()));
        long keys = counted.add(put.key()) && there.keys() == 0 ? 1 : 0;
        long bytes = put.ignoreValue() ? 0 : put.key().length() + put.value().length() - there.bytes();
        return new KeyUsage(keys, bytes);
    }

    private @Nullable String checkAdded(Map<Bytes, KeyUsage> added) {
        for (var entry : added.entrySet()) {
            var there = member.store().usage(KeyRange.prefix(entry.getKey()));
            var refusal = prefixes.of(entry.getKey()).checkStored(there, entry.getValue());
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private static boolean limitsLargeReads(Account user, @Nullable Account prefix) {
        return user.limit().largeReads() > 0
                || (prefix != null && prefix.limit().largeReads() > 0);
    }

    private boolean isLarge(RangeRequest request) {
        var store = member.store();
        long keys = store.estimateKeys(request);
        if (keys > LARGE_READ_KEYS) {
            return true;
        }
        if (request.countOnly() || request.keysOnly()) {
            return false;
        }
        var there = store.usage(request.range());
        return there.bytes() / Math.max(1, there.keys()) * keys > LARGE_READ_BYTES;
    }
}
