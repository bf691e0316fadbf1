// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.rpc.WatchSource;

/** A server that ignores progress requests, like etcd's gRPC proxy. */
final class MergedWatchTest implements WatchSource, RequestStream, ResumingWatch.Listener {
    private final List<ResponseStream> streams = new ArrayList<>();
    private final List<Long> reported = new ArrayList<>();

    @Test
    void eachStallIsLoggedOnceAndLosesNothing() {
        var time = new VirtualTime();
        var warnings = new ArrayList<String>();
        var log = Logger.getLogger("org.kvorum.client");
        log.setFilter(record -> !warnings.add(record.getMessage()));
        try {
            var request = WatchRequest.prefix("a").and(KeyRange.prefix(Bytes.utf8("c")));
            var watch = new MergedWatch(this, request, new SerialExecutor(time), new ClientRuntime(time), this);
            streams.forEach(stream -> stream.send(response(1).bool(3, true).toBytes()));
            for (int stall = 0; stall < 2; stall++) {
                long revision = 2L + stall;
                var entry = new WireWriter(16).bytes(1, Bytes.utf8("a")).varint(3, revision);
                var event = new WireWriter(16).bytes(2, entry.toBytes());
                streams.get(0)
                        .send(response(revision).bytes(11, event.toBytes()).toBytes());
                time.runUntil(100L * stall + 20);
                assertThat(warnings).hasSize(stall);
                time.runUntil(100L * stall + 100);
                assertThat(warnings).hasSize(stall + 1).last().asString().contains("progress requests");
                streams.get(1).send(response(revision).toBytes());
            }
            assertThat(reported).containsExactly(2L, 3L);
            watch.close();
        } finally {
            log.setFilter(null);
        }
    }

    private static WireWriter response(long revision) {
        return new WireWriter(32).bytes(1, new WireWriter(8).varint(3, revision).toBytes());
    }

    @Override
    public RequestStream open(ResponseStream responses) {
        streams.add(responses);
        return this;
    }

    @Override
    public boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen) {
        return false;
    }

    @Override
    public void next(Bytes request) {}

    @Override
    public void halfClosed() {}

    @Override
    public void cancelled() {}

    @Override
    public void received(WatchResponse response) {
        response.events().forEach(event -> reported.add(event.entry().modRevision()));
    }

    @Override
    public void ended(KvorumException reason) {
        throw reason;
    }
}
