// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.ClusterHistory;
import org.kvorum.client.rpc.Messages;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.concurrent.Futures;

/** The service {@code etcdserverpb.Lease}. */
final class RemoteLeases extends AbstractLeases {

    private static final Duration REVOCATION_HEDGING_DELAY = Duration.ofMillis(500);

    /** etcd's limit. */
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final UnaryInvoker calls;
    private final ClusterHistory history;

    RemoteLeases(UnaryInvoker calls, ClientRuntime runtime) {
        super(runtime);
        this.calls = calls;
        this.history = runtime.history();
    }

    @Override
    public CompletableFuture<LeaseState> grant(Duration ttl) {
        return calls.forApplication(grantHeld(ttl));
    }

    @Override
    protected CompletableFuture<LeaseState> grantHeld(Duration ttl) {
        return calls.call(
                ApiMethod.LEASE_GRANT,
                new LeaseGrantRequest(seconds(ttl), 0).encode(),
                calls.options(),
                false,
                response -> {
                    var granted = duration(3, response);
                    if (granted.toSeconds() <= 0 || granted.toSeconds() > TTL_SECONDS_MAX) {
                        throw new KvorumException(
                                StatusCode.INTERNAL, "the server has granted a TTL of " + granted.toSeconds() + " s");
                    }
                    return new LeaseState(WireReader.findNumber(2, response), granted, granted, List.of());
                });
    }

    @Override
    public CompletableFuture<Duration> renew(long id) {
        return calls.forApplication(renew(id, calls.options()));
    }

    @Override
    protected CompletableFuture<Duration> renewHeld(LeaseState lease, Duration timeout) {
        return renew(
                lease.id(), LeaseKeeper.renewalOptions(lease.granted(), timeout).with(CallOptions.REQUIRE_LEADER));
    }

    private CompletableFuture<Duration> renew(long id, CallOptions options) {
        return calls.call(ApiMethod.LEASE_KEEP_ALIVE, withId(id).toBytes(), options, false, response -> {
            requireFound(WireReader.findNumber(3, response) > 0);
            return duration(3, response);
        });
    }

    @Override
    public CompletableFuture<Void> revoke(long id) {
        return calls.forApplication(revoke(id, calls.options()));
    }

    @Override
    protected CompletableFuture<Void> revokeHeld(long id) {
        return revoke(id, calls.options().hedged(REVOCATION_HEDGING_DELAY));
    }

    /** The response does not say whether keys were deleted. If its revision was known before, there were none. */
    private CompletableFuture<Void> revoke(long id, CallOptions options) {
        long known = history.position().revision();
        var call = calls.write(
                ApiMethod.LEASE_REVOKE,
                withId(id).toBytes(),
                options,
                Messages::revision,
                revision -> revision > known ? revision : 0);
        return Futures.map(call, Futures.toVoid());
    }

    @Override
    public CompletableFuture<LeaseState> state(long id, boolean keys) {
        return calls.request(ApiMethod.LEASE_TIME_TO_LIVE, withId(id).bool(2, keys), response -> {
            requireFound(WireReader.findNumber(3, response) >= 0);
            return new LeaseState(id, duration(4, response), duration(3, response), WireReader.findAll(5, response));
        });
    }

    @Override
    public CompletableFuture<List<Long>> all() {
        return calls.request(
                ApiMethod.LEASE_LEASES,
                new WireWriter(0),
                response -> WireReader.findAll(2, response).stream()
                        .map(lease -> WireReader.findNumber(1, lease))
                        .toList());
    }

    private static WireWriter withId(long id) {
        return new WireWriter(16).varint(1, id);
    }

    private static Duration duration(int field, Bytes response) {
        return Duration.ofSeconds(WireReader.findNumber(field, response));
    }

    private static void requireFound(boolean found) {
        if (!found) {
            throw new KvorumException(ErrorCode.LEASE_NOT_FOUND);
        }
    }
}
