// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.AbstractLeases;
import org.kvorum.command.LeaseGrantRequest;

/** The service {@code etcdserverpb.Lease}. */
final class RemoteLeases extends AbstractLeases {
    private final UnaryInvoker calls;

    RemoteLeases(UnaryInvoker calls, Scheduler scheduler) {
        super(scheduler);
        this.calls = calls;
    }

    @Override
    public CompletableFuture<LeaseState> grant(Duration ttl) {
        return calls.call(
                ApiMethod.LEASE_GRANT, new LeaseGrantRequest(seconds(ttl), 0).encode(), calls.options(), response -> {
                    var granted = duration(3, response);
                    return new LeaseState(WireReader.findNumber(2, response), granted, granted, List.of());
                });
    }

    @Override
    public CompletableFuture<Duration> renew(long id) {
        return renew(id, calls.options().timeout());
    }

    @Override
    protected CompletableFuture<Duration> renew(long id, Duration timeout) {
        var options = CallOptions.within(timeout).with(CallOptions.REQUIRE_LEADER);
        return calls.call(ApiMethod.LEASE_KEEP_ALIVE, withId(id).toBytes(), options, response -> {
            requireFound(WireReader.findNumber(3, response) > 0);
            return duration(3, response);
        });
    }

    @Override
    public CompletableFuture<Void> revoke(long id) {
        return calls.call(ApiMethod.LEASE_REVOKE, withId(id).toBytes(), calls.options(), response -> null);
    }

    @Override
    public CompletableFuture<LeaseState> state(long id, boolean keys) {
        return calls.call(
                ApiMethod.LEASE_TIME_TO_LIVE, withId(id).bool(2, keys).toBytes(), calls.options(), response -> {
                    requireFound(WireReader.findNumber(3, response) >= 0);
                    return new LeaseState(
                            id, duration(4, response), duration(3, response), Messages.repeated(5, response));
                });
    }

    @Override
    public CompletableFuture<List<Long>> all() {
        return calls.call(
                ApiMethod.LEASE_LEASES,
                Bytes.EMPTY,
                calls.options(),
                response -> Messages.repeated(2, response).stream()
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
